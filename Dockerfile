# The images of `make image`, on any machine with Docker or Podman. docs/install.md explains them.
#
#   docker build -t konductor.io/konductor:dev .
#   docker build --target operator -t konductor.io/operator:dev .
#   docker build --target cli -t konductor.io/cli:dev .
ARG BASE=docker.io/library/debian:12
ARG MICROMAMBA=docker.io/mambaorg/micromamba:debian12

FROM ${MICROMAMBA} AS micromamba

FROM ${BASE} AS build
COPY --from=micromamba /bin/micromamba /usr/local/bin/micromamba
WORKDIR /src
COPY packaging/install-toolchain packaging/setup packaging/
RUN packaging/install-toolchain && packaging/setup --image
COPY . .
# How many compilers run at once. Default: one for each processor, as far as the memory allows.
ARG JOBS
RUN make build JOBS="${JOBS:-$(packaging/jobs)}" && packaging/image --layers /layers && rm -r build

# Plugins, shared libraries and CAs. There is no shell.
FROM scratch AS common
COPY --from=build /layers/common /
ENV PATH=/usr/bin:/bin
WORKDIR /
USER 65532:65532

FROM common AS operator
COPY --from=build /layers/konductor /
ENTRYPOINT ["/usr/bin/konductor"]

FROM common AS cli
COPY --from=build /layers/kondctl /
ENTRYPOINT ["/usr/bin/kondctl"]

# The last target is the default.
FROM common AS konductor
COPY --from=build /layers/konductor /
COPY --from=build /layers/kondctl /
COPY --from=build /layers/bundle /
CMD ["/usr/bin/konductor"]

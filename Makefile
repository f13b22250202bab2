# The front door. CMake presets do the building; `make help` lists what there is.
SHELL := /bin/sh packaging/toolchain bash
.DEFAULT_GOAL := help
JOBS ?= $(shell packaging/jobs)
ON_CLUSTER := $(filter test integration browser e2e short-chaos coverage frameworks ci,$(MAKECMDGOALS))

.PHONY: help setup build dev demo run-tests verify chaos soak fuzz bench setup-image setup-package image manifests package release publish docs format clean

help: ## this list
	@sed -n 's/^\([a-z0-9-]*\):.*## /\1\t/p' $(MAKEFILE_LIST) | expand -t 18

setup: ## install all that development needs (Debian packages, Go); the other targets install only what they need
	@packaging/setup --test --sanitizers --faults --lint --clang

build: ## release build: build/bin/konductor, build/bin/kondctl, build/lib/konductor/1/*.so
	@packaging/setup
	@cmake --preset release --log-level=WARNING >/dev/null
	@cmake --build --preset release -j $(JOBS)
	@packaging/release/install-tree build/release build

dev: ## development build with all tests, in build/dev; writes compile_commands.json
	@packaging/setup --unit
	@cmake --preset dev --log-level=WARNING >/dev/null
	@tests/run/compile-commands
	@cmake --build --preset dev -j $(JOBS)

demo: ## the main job, five at a time: as root thirty pods of a Job on a node, else forty processes (KEEP=1 leaves it up)
	@{ tests/cluster/cluster node-possible >/dev/null && packaging/setup --unit --node --no-go; } 2>/dev/null || packaging/setup --unit --cluster --no-go
	@tests/cluster/cluster estimate
	@tests/run/demo

# tests/run/table.py says what these targets run. All that are typed together are one run, with one sum at its end.
unit: run-tests ## unit tests and a short simulation; no root, no cluster. Here and below, T=REGEX picks tests by name
test: run-tests ## make unit, then the main tests of each feature on a real control plane
sdks: run-tests ## unit tests of the SDKs for Python and Go, with go vet and the race detector; no cluster
lint: run-tests ## format, layering, new scripts, the SDKs, clang-tidy on changed files (ALL=1: on all)
faults: run-tests ## the whole simulation, its deliberate faults, and the model of the grant protocol
integration: run-tests ## the other tests on a real control plane, and those of the test cluster itself
browser: run-tests ## one test of the dashboard in Chromium
e2e: run-tests ## real Pods on a node; needs root
short-chaos: run-tests ## two minutes of faults on a real API server, and how exactly claims expire
sanitizers: run-tests ## unit tests and a short simulation under the sanitizers for addresses and undefined behaviour
coverage: run-tests ## the lines and branches that make test reaches in each folder, and a page with each line
frameworks: run-tests ## the real Tekton, Argo Workflows, Kueue, Argo CD, Velero and other tools on a node; needs root, and builds or installs them once
ci: run-tests ## what .ci/run runs: test, sdks, lint, integration, browser, short-chaos, and as root e2e

.SILENT: # or make would print "Nothing to be done" for them after the sum
run-tests: export ONLY_TESTS := $(value T)
run-tests:
	@packaging/setup $(if $(ON_CLUSTER),--test,--unit)
	@$(if $(ON_CLUSTER),tests/cluster/cluster estimate)
	@tests/run/test --only "$$ONLY_TESTS" $(filter-out verify,$(MAKECMDGOALS))

verify: export ONLY_PARTS := $(value T)
verify: ## before a release: the long form of all tests, in named parts (T=REGEX picks some, LIST=1 lists them)
	@packaging/setup --unit
	@tests/run/verify $(if $(LIST),--list) "$$ONLY_PARTS"

fuzz: ## fuzz every parser of outside bytes: DURATION=10m for all together, ONLY=REGEX some of them
	@packaging/setup --clang
	@cmake --preset fuzz --log-level=WARNING >/dev/null
	@cmake --build --preset fuzz -j $(JOBS)
	@tests/run/pytest tests/fuzz --duration '$(or $(DURATION),1m)' -n '$(JOBS)' $(if $(ONLY),--only '$(ONLY)')

soak: ## random worlds of the simulation on all cores for DURATION=10m, or as long as one likes
	@packaging/setup --unit
	@tests/run/soak $(or $(DURATION),10m)

chaos: build ## faults on a real API server for DURATION=30m (SEED=N: the same faults again); TTL=1: how exactly claims expire
	@packaging/setup --cluster --faults
	@KONDUCTOR_BUILD=$${KONDUCTOR_BUILD:-$$PWD/build} $(if $(TTL),tests/chaos/ttl_accuracy --strict,\
	  tests/run/pytest tests/chaos --duration $(or $(DURATION),3m) $(if $(SEED),--seed $(SEED)))

bench: build ## figures against a floor of the same run (ONLY=scenario; DOCS=1 rewrites docs/reference/benchmarks.md)
	@packaging/setup --cluster
	@KONDUCTOR_BUILD=build tests/run/bench $(if $(ONLY),--only '$(ONLY)') $(if $(DOCS),--docs)

# These come before the build, so that a machine which cannot make images or packages is refused at once.
setup-image setup-package: setup-%:
	@packaging/setup --$*

image: setup-image build ## container images of the release build, without a shell: build/konductor-image.tar, with what is in them (SPDX)
	@packaging/image
	@packaging/release/spdx build/konductor-image.tar
	@cd build && sha256sum konductor-image.* >SHA256SUMS

manifests: ## build/install.yaml, everything for `kubectl apply --server-side`, and build/crds.yaml; REGISTRY=HOST/PATH of your image, GUARDS=warn, WITH=jobs,pods, WORKLOADS=LIST, HINTS=off
	@packaging/release/manifests build '$(REGISTRY)' '$(GUARDS)' '$(WITH)' '$(WORKLOADS)' '$(HINTS)'

package: setup-package $(if $(ARCH)$(PLUGIN),,build) ## Debian packages and RPMs of all parts, an archive that runs from any directory, and the wheel for Python, in build/packages; ARCH=arm64; PLUGIN=NAME: only that plugin
	$(if $(and $(ARCH),$(PLUGIN)),$(error PLUGIN builds only for this machine. make package ARCH=$(ARCH) builds all packages))
	@$(if $(ARCH),packaging/release/cross $(ARCH),packaging/release/package $(if $(PLUGIN),--plugin '$(PLUGIN)'))

release: setup-package manifests build ## dist/ with all that a page of releases needs; REGISTRY=HOST/PATH is where its images will be, DOWNLOADS=URL where its files will be; ARCH=arm64: for that too
	@packaging/release/package
	@$(if $(ARCH),packaging/release/cross $(ARCH))
	@packaging/release/dist $(or $(REGISTRY),konductor.io) '$(DOWNLOADS)' $(ARCH)

ifeq ($(filter publish,$(MAKECMDGOALS))$(REGISTRY),publish)
$(error publish needs a registry: make publish REGISTRY=registry.example.com/team)
endif
publish: release ## copy the images and charts of a release to REGISTRY=HOST/PATH
	@packaging/release/publish dist $(REGISTRY)

docs: ## the manual as a site with search, in build/site; fails at a broken link
	@packaging/setup --docs
	@/usr/bin/mkdocs build

format: ## clang-format in place
	@packaging/setup --lint
	@git ls-files -co --exclude-standard '*.cpp' '*.hpp' '*.h' '*.c' | xargs clang-format-22 -i

clean: ## remove what was built
	@rm -rf build dist compile_commands.json

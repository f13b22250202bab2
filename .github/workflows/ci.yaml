name: ci

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    name: ${{ matrix.targets }}
    runs-on: ubuntu-latest
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        targets: [test sdks lint, faults, integration, browser e2e short-chaos, sanitizers]
    container:
      image: mambaorg/micromamba:debian12
      # The tests start a Kubernetes node. Under cgroup v2 its Pods get no controllers below the container's own group.
      options: --user root --privileged --init --cgroupns=host
      volumes: [/tmp] # containerd cannot keep its overlays on the container's own overlay
    env:
      XDG_CACHE_HOME: /cache
      GOMODCACHE: /cache/go-modules
      CCACHE_MAXSIZE: 500M
    steps:
    - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git make zstd
    - uses: actions/checkout@v4
      with:
        fetch-depth: 0 # the lint asks which files the first release had
        persist-credentials: false
    - run: packaging/install-toolchain
    - name: Cache Kubernetes and the other tools
      uses: actions/cache@v4
      with:
        path: /cache/konductor
        key: tools-${{ matrix.targets }}-${{ hashFiles('packaging/setup', 'tests/**/go.mod', 'tests/**/*.go') }}
        restore-keys: tools-${{ matrix.targets }}-
    - name: Cache what Go compiles for the SDK
      if: contains(matrix.targets, 'sdks') || matrix.targets == 'integration'
      uses: actions/cache@v4
      with:
        path: /cache/go-*
        key: go-${{ hashFiles('packaging/setup', 'sdk/go/go.sum') }}
    - name: Cache compiled C++
      uses: actions/cache@v4
      with:
        path: /cache/ccache
        key: ccache-${{ matrix.targets }}-${{ github.sha }}
        restore-keys: ccache-${{ matrix.targets }}-
    # The workspace belongs to the runner's user, and root loads no plugin from below another user's directory.
    - run: cp -r . /src && /src/.ci/run ${{ matrix.targets }}
    - if: failure()
      uses: actions/upload-artifact@v4
      with:
        name: junit-${{ strategy.job-index }}
        path: /src/build/junit

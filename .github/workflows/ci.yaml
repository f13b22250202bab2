name: ci

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        command: [bash .ci/run, make verify T=address-sanitizer]
    container:
      image: debian:12
      options: --privileged --init # the tests start a Kubernetes node
      volumes: [/tmp] # containerd cannot keep its overlays on the container's own overlay
    steps:
    - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git make
    - uses: actions/checkout@v4
      with:
        fetch-depth: 0 # the lint asks which files the first release had
        persist-credentials: false
    - run: git config --global --add safe.directory "$PWD"
    - run: ${{ matrix.command }}

name: release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  release:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    container:
      image: mambaorg/micromamba:debian12
      options: --user root
    env:
      REGISTRY: ${{ vars.REGISTRY }} # HOST/PATH
    steps:
    - run: test -n "$REGISTRY" || { echo "set the repository's variable REGISTRY to HOST/PATH" >&2; exit 1; }
    - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git make
    - uses: actions/checkout@v4
      with:
        persist-credentials: false
    - run: git config --global --add safe.directory "$PWD"
    - run: packaging/install-toolchain
    - run: make release REGISTRY="$REGISTRY"
    - uses: actions/upload-artifact@v4
      with:
        name: konductor-${{ github.ref_name }}
        path: dist
    - name: Log in and publish
      env:
        REGISTRY_USER: ${{ secrets.REGISTRY_USER }}
        REGISTRY_PASSWORD: ${{ secrets.REGISTRY_PASSWORD }}
        REGISTRY_AUTH_FILE: /tmp/auth.json
      run: |
        printf %s "$REGISTRY_PASSWORD" | skopeo login --username "$REGISTRY_USER" --password-stdin "${REGISTRY%%/*}"
        make publish REGISTRY="$REGISTRY"

# Adds the plugin Lantern to all three programs. Copy this directory for [each of your plugins](docs/using-plugins.md), and list it after `jobs` and `pods`.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources: [manifests.yaml] # konductor manifests --plugin lantern > manifests.yaml
patches:
- target: {kind: Deployment, name: konductor|konductor-jobs|konductor-pods}
  path: pods.yaml
- target: {kind: Deployment, name: konductor|konductor-jobs|konductor-pods}
  patch: |
    - {op: add, path: /spec/template/spec/containers/0/command/-, value: --trust-plugin-dir=/mnt/konductor/plugins}

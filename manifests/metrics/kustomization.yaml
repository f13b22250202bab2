# Adds a PodMonitor for the Prometheus Operator, and lets the metrics name objects. List it after `jobs` and `pods`.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources: [pod-monitor.yaml]
patches:
- target: {kind: Deployment, name: konductor|konductor-jobs|konductor-pods}
  patch: |
    - {op: add, path: /spec/template/spec/containers/0/command/-, value: --metrics-objects=1000}

# Konductor's Pods get a node before those that wait for them. List this component after `jobs` and `pods`.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources: [priority-class.yaml]
patches:
- target: {kind: Deployment, labelSelector: app.kubernetes.io/part-of=konductor}
  patch: |
    - {op: add, path: /spec/template/spec/priorityClassName, value: konductor}

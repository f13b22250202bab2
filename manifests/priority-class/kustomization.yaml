# Gives Konductor's Pods a high priority. List it as the last component.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources: [priority-class.yaml]
patches:
- target: {kind: Deployment, labelSelector: app.kubernetes.io/part-of=konductor}
  patch: |
    - {op: add, path: /spec/template/spec/priorityClassName, value: konductor}

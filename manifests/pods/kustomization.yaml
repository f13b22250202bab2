# Opens the scheduling gates of Pods when they have what these gates ask for: docs/pods.md.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources: [role.yaml, deployment.yaml]

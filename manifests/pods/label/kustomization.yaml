# From Kubernetes 1.36 on: a policy turns the Pod label konductor.io/pod-gate into a scheduling gate: docs/impose.md.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources: [policies.yaml]

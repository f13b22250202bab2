# Adds policies that suspend each new workload with a label of Konductor. It needs Kubernetes 1.36.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources: [policies.yaml]

# Turns the Pod label `konductor.io/pod-gate` into a scheduling gate. It needs Kubernetes 1.36. List it after `pods`.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources: [policies.yaml]

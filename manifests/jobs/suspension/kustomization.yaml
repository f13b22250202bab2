# From Kubernetes 1.36 on: policies suspend new Jobs, and objects of the other types that are on. So their label is enough.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources: [policies.yaml]

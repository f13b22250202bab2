# Installs the guards. The base installation already includes it.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources: [guards.yaml]

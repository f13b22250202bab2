# Makes the guards warn instead of refusing. List it after the base installation.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches: [{path: guards.yaml}]

# Runs three replicas of the operator, so that two are left while a node is drained.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
replicas: [{name: konductor, count: 3}]

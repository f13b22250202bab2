# Lets Gates wait for Deployments and other workloads, Pods, Services and PVCs.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources: [binding.yaml]

# Runs `konductor jobs`. To let another type wait, list `jobs/workloads/TYPE` after it.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources: [role.yaml, deployment.yaml]

# Everything that a new cluster needs. The components ha, metrics, monitoring, no-hints, observe-workloads, priority-class and guards/warn change it.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [konductor.yaml, deploy/operator.yaml]
components: [guards/refuse]

# Reads [your own types](docs/configure.md#add-your-own-types) from the ConfigMap `konductor-workload-types`. List it after `jobs`.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
- target: {kind: Deployment, name: konductor-jobs}
  patch: |
    - {op: add, path: /spec/template/spec/containers/0/command/-, value: --workload-types=/etc/konductor/workloads/types.yaml}
- patch: |
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: konductor-jobs, namespace: konductor-system}
    spec:
      template:
        spec:
          containers:
          - name: konductor
            volumeMounts: [{name: workload-types, mountPath: /etc/konductor/workloads, readOnly: true}]
          volumes: [{name: workload-types, configMap: {name: konductor-workload-types}}]

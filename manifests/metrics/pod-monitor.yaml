# For the Prometheus Operator: scrapes all replicas of the operator, and of `konductor jobs` and `konductor pods` if you run them.
# Only the active operator has metrics of single objects.
# Add the labels by which your Prometheus selects PodMonitors.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: konductor
  namespace: konductor-system
  labels: {app.kubernetes.io/part-of: konductor}
spec:
  selector:
    matchExpressions:
    - {key: app.kubernetes.io/name, operator: In, values: [konductor, konductor-jobs, konductor-pods]}
  podMetricsEndpoints:
  - port: metrics
    honorLabels: true # the label `namespace` stays that of the object; else it would be that of the operator
    relabelings: # these two get their names as the label `job`. Without this they would have that of the operator
    - action: replace # the API server's default. Without it Argo CD shows drift
      sourceLabels: [__meta_kubernetes_pod_label_app_kubernetes_io_name]
      regex: (konductor-jobs|konductor-pods)
      targetLabel: job

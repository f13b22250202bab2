# Adds the PodMonitor, alerts and a Grafana dashboard. Use it instead of `metrics`.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
components: [../metrics]
resources: [alerts.yaml]
configMapGenerator:
- name: konductor-dashboard # Grafana's sidecar finds it by its label
  namespace: konductor-system
  files: [dashboard.json]
  options:
    disableNameSuffixHash: true
    labels: {grafana_dashboard: "1", app.kubernetes.io/part-of: konductor}

{{- if (.Values.metrics.dashboard).enabled }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: konductor-dashboard
  namespace: {{ quote .Release.Namespace }}
  labels: {{ include "konductor.labels" (list . .Values.metrics.dashboard.labels (dict "grafana_dashboard" "1")) }}
data:
  {{- /* Grafana's sidecar writes all dashboards to one directory, by these keys. */}}
  konductor.json: {{ .Files.Get "files/dashboard.yaml" | fromYaml | toJson | quote }}
{{- end }}

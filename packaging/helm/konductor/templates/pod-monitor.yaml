{{- if .Values.metrics.podMonitor.enabled }}
{{- $monitor := include "konductor.file" (list . "pod-monitor") | fromYaml }}
{{- $_ := mergeOverwrite $monitor.metadata.labels (.Values.metrics.podMonitor.labels | default dict) }}
{{- $_ := mergeOverwrite (first $monitor.spec.podMetricsEndpoints) (.Values.metrics.podMonitor.endpoint | default dict) }}
{{- toYaml $monitor }}
{{- end }}

{{- if (.Values.metrics.alerts).enabled }}
{{- $rules := include "konductor.file" (list . "alerts") | fromYaml }}
{{- $_ := mergeOverwrite $rules.metadata.labels (.Values.metrics.alerts.labels | default dict) }}
{{- toYaml $rules }}
{{- end }}

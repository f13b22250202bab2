{{- if .Values.pods }}
{{- /* The objects of manifests/pods. */ -}}
{{- include "konductor.file" (list . "pods-role") }}
{{- $flags := list }}
{{- with and (kindIs "map" .Values.pods) .Values.pods.laterGates }}
{{- $flags = list (printf "--later-gates=%s" (join "," .)) }}
{{- end }}
---
{{ include "konductor.deployment" (dict "chart" . "program" "pods" "flags" $flags) }}
{{- end }}

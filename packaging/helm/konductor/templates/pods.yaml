{{- if .Values.pods }}
{{- /* The objects of manifests/pods. The user name in the admission policy has the namespace too. */ -}}
{{ .Files.Get "files/pods-role.yaml" | replace "konductor-system" .Release.Namespace }}
---
{{ include "konductor.starter" (dict "chart" . "program" "pods") }}
{{- end }}

{{- if .Values.flowControl }}
{{- include "konductor.file" (list . "flow-control") }}
{{- end }}

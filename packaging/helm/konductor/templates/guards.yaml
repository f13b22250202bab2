{{- if has .Values.guards (list "refuse" "warn") }}
{{- include "konductor.file" (list . (printf "guards-%s" .Values.guards)) }}
{{- end }}

{{- $hints := not (has .Values.hints (list false "off")) }}
{{- range include "konductor.file" (list . "policies") | splitList "\n---\n" | compact }}
{{- if or $hints (not (regexMatch "(?m)^  name: konductor-[a-z]+-hints" .)) }}
---
{{ . }}
{{- end }}
{{- end }}

{{- $pods := kindIs "map" .Values.pods | ternary .Values.pods (dict) }}
{{- if and .Values.pods (dig "enabled" true $pods) }}
{{- /* The objects of manifests/pods. */ -}}
{{- include "konductor.file" (list . "pods-role") }}
{{- $flags := list }}
{{- with $pods.laterGates }}
{{- $flags = list (printf "--later-gates=%s" (join "," .)) }}
{{- end }}
---
{{ include "konductor.deployment" (dict "chart" . "program" "pods" "flags" $flags) }}
{{- $names := dict }}
{{- range $pods.rules }}
{{- if hasKey $names .name }}
{{- fail (printf "pods.rules has two rules with the name %s: rename one" .name) }}
{{- end }}
{{- $_ := set $names .name true }}
{{- include "konductor.rule" (list $ .) }}
{{- end }}
{{- if $pods.label }}
{{- include "konductor.inAdmissionVersion" (list . (include "konductor.file" (list . "pod-label"))) }}
{{- end }}
{{- else if or $pods.rules $pods.label }}
{{- fail "pods.rules and pods.label need `konductor pods`, which lets the Pods start: remove them, or set pods.enabled=true" }}
{{- end }}

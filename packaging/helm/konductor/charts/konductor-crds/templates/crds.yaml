{{- /* Not in the chart's crds/ directory: Helm never upgrades what is there. */ -}}
{{- $crds := .Files.Get "files/crds.yaml" }}
{{- if .Values.keep }}
{{- $crds = $crds | replace "\n  annotations:\n" "\n  annotations:\n    helm.sh/resource-policy: keep\n" }}
{{- end }}
{{- range $key, $value := omit (.Values.commonLabels | default dict) "app.kubernetes.io/part-of" }}
{{- $crds = $crds | replace "\n  labels:\n" (printf "\n  labels:\n    %q: %q\n" $key $value) }}
{{- end }}
{{- $crds }}

{{- $names := list }}
{{- range $index, $plugin := .Values.plugins }}
{{- if has (base .file) $names }}
{{- fail (printf "plugins[%d] brings %s a second time: remove one of the two entries" $index (base .file)) }}
{{- end }}
{{- $names = append $names (base .file) }}
{{- if and .replaces .manifests }}
{{- fail (printf "plugins[%d] has both replaces and manifests, but this chart has objects of the same names: apply its manifests with kubectl" $index) }}
{{- end }}
{{- range regexSplit "(?m)^---\\s*$" (.manifests | default "") -1 }}
{{- with fromYaml . }}
{{- if not (and .kind .metadata) }}
{{- fail (printf "plugins[%d].manifests must be the text that `konductor manifests --plugin NAME` prints: give it with --set-file" $index) }}
{{- end }}
{{- end }}
{{- end }}
{{- include "konductor.objects" (dict "chart" $ "text" (.manifests | default "") "crdsStay" $.Values.crds.keep) }}
{{- end }}

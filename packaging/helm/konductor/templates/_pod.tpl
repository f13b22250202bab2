{{- /* The settings that all Pods of the chart share. */ -}}

{{- define "konductor.image" -}}
{{- $image := .Values.image }}
{{- $registry := coalesce .Values.registry (.Values.global).imageRegistry $image.defaultRegistry | required "the image has no registry: set the value registry" }}
{{- if or (regexMatch "^sha[0-9]+:" $image.tag) (and $image.digest (contains "@" $image.tag)) }}
{{- fail "image.tag has a digest: give it only as image.digest" }}
{{- end }}
{{- trimSuffix "/" $registry }}/{{ $image.name }}:{{ $image.tag }}{{ with $image.digest }}@{{ . }}{{ end }}
{{- end }}

{{- /* No runAsUser by default: the image sets a numeric user, and OpenShift assigns one of its own. */ -}}
{{- define "konductor.podSettings" -}}
{{- $context := dict "runAsNonRoot" true "seccompProfile" (dict "type" "RuntimeDefault") }}
{{- range $key, $value := .Values.podSecurityContext }}
{{- $context = ternary (omit $context $key) (set $context $key $value) (kindIs "invalid" $value) }}
{{- end -}}
securityContext: {{ toJson $context }}
{{- $global := .Values.global | default dict }}
{{- if and $global.imageRegistry $global.imagePullSecrets (not .Values.registry) (not .Values.imagePullSecrets) }}
imagePullSecrets:
{{- range $global.imagePullSecrets }}
- {{ ternary . (dict "name" (toString .)) (kindIs "map" .) | toJson }}
{{- end }}
{{- end }}
{{- range $key := list "imagePullSecrets" "priorityClassName" "nodeSelector" "tolerations" "affinity" }}
{{- with index $.Values $key }}
{{ $key }}: {{ toJson . }}
{{- end }}
{{- end }}
{{- end }}

{{- /* The last lines of each container. securityContext is last, so that a caller can add to it. */ -}}
{{- define "konductor.containerSettings" -}}
imagePullPolicy: {{ .Values.image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError # `kubectl describe pod` shows why it failed
resources: {{ toJson .Values.resources }}
{{- with .Values.extraEnv }}
env: {{ toJson . }}
{{- end }}
securityContext:
  readOnlyRootFilesystem: true
  allowPrivilegeEscalation: false
  capabilities: {drop: [ALL]}
{{- end }}

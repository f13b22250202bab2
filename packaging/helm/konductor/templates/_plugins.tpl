{{- /* The parts of a Pod that bring in the value `plugins`. manifests/plugin-example has the same for kustomize. */ -}}

{{- /* The volume that an entry is copied to. */ -}}
{{- define "konductor.pluginVolume" -}}
{{ if .replaces }}replacements{{ else }}plugins{{ end }}
{{- end }}

{{- /* The volumes that have a plugin, with blanks between them. */ -}}
{{- define "konductor.pluginVolumeNames" -}}
{{- $names := list }}
{{- range .Values.plugins }}{{ $names = append $names (include "konductor.pluginVolume" .) }}{{ end }}
{{- $names | uniq | join " " }}
{{- end }}

{{- /* Others can write to an emptyDir, so it needs trust. Of two plugins with one kind, that of the earlier directory is loaded. */ -}}
{{- define "konductor.pluginFlags" -}}
{{- range include "konductor.pluginVolumeNames" . | splitList " " | compact }}
{{- if eq . "replacements" }}
- --plugin-dir=/mnt/konductor/replacements
- --plugin-dir=/usr/lib/konductor/1
{{- end }}
- --trust-plugin-dir=/mnt/konductor/{{ . }}
{{- end }}
{{- end }}

{{- define "konductor.pluginMounts" -}}
{{- range include "konductor.pluginVolumeNames" . | splitList " " | compact }}
- {name: {{ . }}, mountPath: /mnt/konductor/{{ . }}, readOnly: true}
{{- end }}
{{- end }}

{{- define "konductor.pluginVolumes" -}}
{{- if .Values.plugins }}
{{- range include "konductor.pluginVolumeNames" . | printf "stage %s" | splitList " " }}
- {name: {{ . }}, emptyDir: {}}
{{- end }}
{{- end }}
{{- end }}

{{- /* The image of a plugin may have no program, not even cp. So Konductor's own program runs there. */ -}}
{{- define "konductor.pluginContainers" -}}
{{- if .Values.plugins }}
{{- /* Such an image may name no user either. OpenShift gives each Pod a user, and refuses any other. */}}
{{- $podHasUser := or (not (empty (.Values.podSecurityContext).runAsUser)) (.Capabilities.APIVersions.Has "security.openshift.io/v1") }}
initContainers:
- name: stage
  image: {{ include "konductor.image" . }}
  command: [konductor, stage, self, /mnt/konductor/stage]
  volumeMounts: [{name: stage, mountPath: /mnt/konductor/stage}]
  {{- include "konductor.containerSettings" . | nindent 2 }}
{{- range $index, $plugin := .Values.plugins }}
{{- $volume := include "konductor.pluginVolume" . }}
- name: plugin-{{ $index }}
  image: {{ quote .image }}
  command: [/mnt/konductor/stage/ld.so, --library-path, /mnt/konductor/stage, /mnt/konductor/stage/konductor, stage, copy]
  args: [{{ quote .file }}, {{ printf "/mnt/konductor/%s/%s" $volume (base .file) | quote }}]
  volumeMounts:
  - {name: stage, mountPath: /mnt/konductor/stage, readOnly: true}
  - {name: {{ $volume }}, mountPath: /mnt/konductor/{{ $volume }}}
  {{- include "konductor.containerSettings" $ | nindent 2 }}
  {{- with dig "runAsUser" (ternary 0 65532 $podHasUser) $plugin }}
    runAsUser: {{ int . }}
  {{- end }}
{{- end }}
- name: check-plugins
  image: {{ include "konductor.image" . }}
  command: [konductor, stage, check]
  args:
  {{- include "konductor.pluginFlags" . | indent 2 }}
  volumeMounts:
  {{- include "konductor.pluginMounts" . | indent 2 }}
  {{- include "konductor.containerSettings" . | nindent 2 }}
{{- end }}
{{- end }}

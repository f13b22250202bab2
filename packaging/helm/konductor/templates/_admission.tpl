{{- /* Prints the version of MutatingAdmissionPolicy to use, or nothing if the cluster serves none. It takes the chart. */ -}}
{{- define "konductor.admissionVersionIfAny" -}}
{{- $served := "" }}
{{- range list "v1beta1" "v1" }}
{{- if $.Capabilities.APIVersions.Has (printf "admissionregistration.k8s.io/%s/MutatingAdmissionPolicy" .) }}
{{- $served = . }}
{{- end }}
{{- end }}
{{- .Values.admissionVersion | default $served }}
{{- end }}

{{- /* Prints v1 or v1beta1, or fails. It takes the chart. */ -}}
{{- define "konductor.admissionVersion" -}}
{{- include "konductor.admissionVersionIfAny" . | required (print
  "pods.rules and pods.label need MutatingAdmissionPolicy, which this cluster does not serve. It is on from Kubernetes 1.36. "
  "For older clusters see docs/impose.md#before-kubernetes-136. `helm template` asks no cluster: add --set admissionVersion=v1") }}
{{- end }}

{{- /* Gives the mutating policies and bindings that version. It takes a list: the chart, and objects as toYaml prints them. */ -}}
{{- define "konductor.inAdmissionVersion" -}}
{{- $head := "\napiVersion: admissionregistration.k8s.io/%s\nkind: MutatingAdmissionPolicy" }}
{{- last . | replace (printf $head "v1") (printf $head (include "konductor.admissionVersion" (first .))) }}
{{- end }}

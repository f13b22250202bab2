{{- if .Values.jobs }}
{{- /* The objects of manifests/jobs. */ -}}
{{ .Files.Get "files/jobs-role.yaml" }}
{{- if .Capabilities.APIVersions.Has "admissionregistration.k8s.io/v1/MutatingAdmissionPolicy" }}
{{- .Files.Get "files/jobs-suspension.yaml" }}
{{- end }}
{{- $workloads := list }}
{{- range .Values.workloads }}
{{- $workloads = append $workloads (lower .) | uniq }}
{{- end }}
{{- range $workloads }}
{{- $objects := $.Files.Get (printf "files/workloads/%s.yaml" .) }}
{{- if not $objects }}
{{- $known := list }}
{{- range $path, $_ := $.Files.Glob "files/workloads/*.yaml" }}
{{- $known = append $known (base $path | trimSuffix ".yaml") }}
{{- end }}
{{- fail (printf "workloads cannot turn on %q: its types are %s. Job and JobSet are always on" . (join ", " $known)) }}
{{- end }}
{{ $objects }}
{{- end }}
{{- with .Values.workloadTypes }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: konductor-workload-types
  namespace: {{ $.Release.Namespace }}
  labels: {app.kubernetes.io/part-of: konductor}
data:
  types.yaml: {{ quote . }}
{{- end }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: konductor-jobs
  namespace: {{ .Release.Namespace }}
  labels: {app.kubernetes.io/part-of: konductor}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: konductor-jobs
  labels: {app.kubernetes.io/part-of: konductor}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: konductor-jobs}
subjects:
- {kind: ServiceAccount, name: konductor-jobs, namespace: {{ .Release.Namespace }}}
---
# Gets the rules of each type that is turned on beside Job and JobSet.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: konductor-jobs-workloads
  labels: {app.kubernetes.io/part-of: konductor}
aggregationRule:
  clusterRoleSelectors:
  - matchLabels: {sync.konductor.io/aggregate-to-jobs-workloads: "true"}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: konductor-jobs-workloads
  labels: {app.kubernetes.io/part-of: konductor}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: konductor-jobs-workloads}
subjects:
- {kind: ServiceAccount, name: konductor-jobs, namespace: {{ .Release.Namespace }}}
---
{{ include "konductor.starter" (dict "chart" . "program" "jobs" "workloads" $workloads "types" .Values.workloadTypes) }}
{{- end }}

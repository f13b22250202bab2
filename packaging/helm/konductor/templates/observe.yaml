{{- /* `helm upgrade --reuse-values` of an older release has no value observe. */ -}}
{{- if (.Values.observe).workloads }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: konductor-observes-workloads
  labels: {{ include "konductor.labels" (list $) }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: konductor-wait}
subjects:
- {kind: ServiceAccount, name: konductor, namespace: {{ quote .Release.Namespace }}}
{{- end }}
{{- with (.Values.observe).clusterTypes }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: konductor-observes-cluster-types
  labels: {{ include "konductor.labels" (list $ (dict "sync.konductor.io/aggregate-to-observer" "true")) }}
rules:
{{- range . }}
{{- $type := splitn "." 2 . }}
- {apiGroups: [{{ $type._1 | default "" | quote }}], resources: [{{ $type._0 | quote }}], verbs: [get, list, watch]}
{{- end }}
{{- end }}

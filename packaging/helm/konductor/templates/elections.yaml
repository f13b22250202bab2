{{- /* `helm upgrade --reuse-values` of an older release lacks the value, and gets the Role. */ -}}
{{- if ne (toString .Values.readableElections) "false" }}
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: konductor-elections
  namespace: {{ quote .Release.Namespace }}
  labels: {{ include "konductor.labels" (list $) }}
rules:
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  resourceNames: [konductor, konductor-jobs, konductor-pods]
  verbs: [get, list, watch] # list and watch only with a field selector on one of these names
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: konductor-elections
  namespace: {{ quote .Release.Namespace }}
  labels: {{ include "konductor.labels" (list $) }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: konductor-elections}
subjects:
- {apiGroup: rbac.authorization.k8s.io, kind: Group, name: "system:authenticated"}
{{- end }}

{{- /*
The objects of manifests/deploy/operator.yaml. Their names and the selector do not depend on the release's name,
so that Helm can adopt an installation made by kubectl, and two releases cannot stand in one cluster.
*/ -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: konductor
  namespace: {{ quote .Release.Namespace }}
  labels: {{ include "konductor.labels" (list $) }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: konductor-operator
  labels: {{ include "konductor.labels" (list $) }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: konductor-operator}
subjects:
- {kind: ServiceAccount, name: konductor, namespace: {{ quote .Release.Namespace }}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: konductor-observer
  labels: {{ include "konductor.labels" (list $) }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: konductor-observer}
subjects:
- {kind: ServiceAccount, name: konductor, namespace: {{ quote .Release.Namespace }}}
---
{{- $flags := list }}
{{- with (.Values.observe).clusterTypes }}
{{- $flags = list (printf "--observe-cluster-types=%s" (join "," .)) }}
{{- end }}
{{ include "konductor.deployment" (dict "chart" . "flags" $flags) }}
{{- if and .Values.podDisruptionBudget (gt (int .Values.replicas) 1) }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: konductor
  namespace: {{ quote .Release.Namespace }}
  labels: {{ include "konductor.labels" (list $) }}
spec:
  minAvailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {app.kubernetes.io/name: konductor}
{{- end }}

{{- /*
`helm test`: a Pod acquires a permit and releases it. All three objects are hooks, because Helm installs a custom resource only if its
CRD exists before the chart. They have one name, because `helm test --logs` of Helm 3 takes each hook's name for that of a Pod.
*/ -}}
apiVersion: sync.konductor.io/v1
kind: Semaphore
metadata:
  name: konductor-test
  namespace: {{ quote .Release.Namespace }}
  labels: {{ include "konductor.labels" (list $) }}
  annotations:
    helm.sh/hook: test
    helm.sh/hook-weight: "-1"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  permits: 1
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: konductor-test
  namespace: {{ quote .Release.Namespace }}
  labels: {{ include "konductor.labels" (list $) }}
  annotations:
    helm.sh/hook: test
    helm.sh/hook-weight: "-1"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: konductor-user}
subjects:
- {kind: ServiceAccount, name: default, namespace: {{ quote .Release.Namespace }}}
---
apiVersion: v1
kind: Pod
metadata:
  name: konductor-test
  namespace: {{ quote .Release.Namespace }}
  labels: {{ include "konductor.labels" (list . (dict "app.kubernetes.io/name" "konductor-test") .Values.podLabels) }}
  {{- /* It stays until the next test, for its log. */}}
  annotations: {{ merge (dict "helm.sh/hook" "test" "helm.sh/hook-delete-policy" "before-hook-creation") .Values.podAnnotations | toJson }}
spec:
  restartPolicy: Never
  automountServiceAccountToken: true
  {{- include "konductor.podSettings" . | nindent 2 }}
  containers: # without extraContainers, with which the Pod would never end
  - name: kondctl
    image: {{ include "konductor.image" . }}
    command: [kondctl, semaphore, run, konductor-test, --wait, --timeout=2m, --, kondctl, version]
    {{- with .Values.extraVolumeMounts }}
    volumeMounts: {{ toJson . }}
    {{- end }}
    {{- include "konductor.containerSettings" . | nindent 4 }}
  {{- with .Values.extraVolumes }}
  volumes: {{ toJson . }}
  {{- end }}

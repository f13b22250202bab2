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
apiVersion: apps/v1
kind: Deployment
metadata:
  name: konductor-jobs
  namespace: {{ .Release.Namespace }}
  labels: {app.kubernetes.io/name: konductor-jobs, app.kubernetes.io/part-of: konductor}
spec:
  replicas: {{ .Values.replicas }}
  selector:
    matchLabels: {app.kubernetes.io/name: konductor-jobs}
  template:
    metadata:
      labels:
        {{- merge (dict "app.kubernetes.io/name" "konductor-jobs" "app.kubernetes.io/part-of" "konductor") .Values.podLabels | toYaml | nindent 8 }}
      {{- $scraped := ternary (dict "prometheus.io/scrape" "true" "prometheus.io/port" "9472") (dict) .Values.metrics.annotations }}
      {{- /* `konductor jobs` reads the file only at its start, so a new text must replace the Pods. */}}
      {{- $read := dict }}
      {{- with .Values.workloadTypes }}
      {{- $read = dict "checksum/workload-types" (sha256sum .) }}
      {{- end }}
      {{- with merge $read .Values.podAnnotations $scraped }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      serviceAccountName: konductor-jobs
      {{- include "konductor.placement" . | nindent 6 }}
      topologySpreadConstraints: # on two nodes, if there are two
      - maxSkew: 1
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: ScheduleAnyway
        labelSelector: {matchLabels: {app.kubernetes.io/name: konductor-jobs}}
      securityContext: # no runAsUser: the image sets a numeric user, and OpenShift assigns one of its own
        runAsNonRoot: true
        seccompProfile: {type: RuntimeDefault}
      {{- include "konductor.pluginContainers" . | nindent 6 }}
      containers:
      - name: konductor
        image: {{ include "konductor.image" . }}
        imagePullPolicy: {{ .Values.image.pullPolicy }}
        command:
        - konductor
        - jobs
        - --leader-elect
        - --metrics-address=:9472
        {{- range $workloads }}
        - --workloads={{ . }}
        {{- end }}
        {{- if .Values.workloadTypes }}
        - --workload-types=/etc/konductor/workloads/types.yaml
        {{- end }}
        {{- with concat (include "konductor.pluginFlags" . | fromYamlArray) (.Values.args | default list) }}
        args:
          {{- toYaml . | nindent 10 }}
        {{- end }}
        terminationMessagePolicy: FallbackToLogsOnError # `kubectl describe pod` shows why konductor failed
        ports:
        - {name: metrics, containerPort: 9472}
        livenessProbe:
          httpGet: {path: /healthz, port: metrics}
        readinessProbe:
          httpGet: {path: /readyz, port: metrics}
          periodSeconds: 5
        resources:
          {{- toYaml .Values.resources | nindent 10 }}
        securityContext:
          readOnlyRootFilesystem: true
          allowPrivilegeEscalation: false
          capabilities: {drop: [ALL]}
      {{- if or .Values.plugins .Values.workloadTypes }}
        volumeMounts:
        {{- include "konductor.pluginMounts" . | indent 8 }}
        {{- if .Values.workloadTypes }}
        - {name: workload-types, mountPath: /etc/konductor/workloads, readOnly: true}
        {{- end }}
      volumes:
      {{- include "konductor.pluginVolumes" . | indent 6 }}
      {{- if .Values.workloadTypes }}
      - {name: workload-types, configMap: {name: konductor-workload-types}}
      {{- end }}
      {{- end }}
{{- end }}

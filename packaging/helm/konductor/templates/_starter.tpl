{{- /* The Deployment of `konductor jobs` or `konductor pods`. It takes a dict: chart, program, and for Jobs workloads and types. */ -}}
{{- define "konductor.starter" -}}
{{- $name := printf "konductor-%s" .program }}
{{- with .chart -}}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels: {app.kubernetes.io/name: {{ $name }}, app.kubernetes.io/part-of: konductor}
spec:
  replicas: {{ .Values.replicas }}
  selector:
    matchLabels: {app.kubernetes.io/name: {{ $name }}}
  template:
    metadata:
      labels:
        {{- merge (dict "app.kubernetes.io/name" $name "app.kubernetes.io/part-of" "konductor") .Values.podLabels | toYaml | nindent 8 }}
      {{- $scraped := ternary (dict "prometheus.io/scrape" "true" "prometheus.io/port" "9472") (dict) .Values.metrics.annotations }}
      {{- /* `konductor jobs` reads the file only at its start, so a new text must replace the Pods. */}}
      {{- $read := dict }}
      {{- with $.types }}
      {{- $read = dict "checksum/workload-types" (sha256sum .) }}
      {{- end }}
      {{- with merge $read .Values.podAnnotations $scraped }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      serviceAccountName: {{ $name }}
      {{- include "konductor.placement" . | nindent 6 }}
      topologySpreadConstraints: # on two nodes, if there are two
      - maxSkew: 1
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: ScheduleAnyway
        labelSelector: {matchLabels: {app.kubernetes.io/name: {{ $name }}}}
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
        - {{ $.program }}
        - --leader-elect
        - --metrics-address=:9472
        {{- range $.workloads }}
        - --workloads={{ . }}
        {{- end }}
        {{- if $.types }}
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
      {{- if or .Values.plugins $.types }}
        volumeMounts:
        {{- include "konductor.pluginMounts" . | indent 8 }}
        {{- if $.types }}
        - {name: workload-types, mountPath: /etc/konductor/workloads, readOnly: true}
        {{- end }}
      volumes:
      {{- include "konductor.pluginVolumes" . | indent 6 }}
      {{- if $.types }}
      - {name: workload-types, configMap: {name: konductor-workload-types}}
      {{- end }}
      {{- end }}
{{- end }}
{{- end }}

{{- /* The Deployment of one program. It takes a dict: chart, flags, program (none for the operator), and for Jobs types. */ -}}
{{- define "konductor.deployment" -}}
{{- $words := list "konductor" .program | compact }}
{{- $name := join "-" $words }}
{{- $selected := dict "app.kubernetes.io/name" $name }}
{{- with .chart }}
{{- $objects := .Values.metrics.objects }}
{{- if or (kindIs "invalid" $objects) (eq (toString $objects) "auto") }}
{{- $objects = 0 }}
{{- if or (.Values.metrics.podMonitor).enabled (.Values.metrics.alerts).enabled (.Values.metrics.dashboard).enabled }}
{{- $objects = 1000 }}
{{- end }}
{{- end }}
{{- $command := concat $words (list "--leader-elect" "--metrics-address=:9472" (printf "--metrics-objects=%d" (int $objects))) $.flags }}
{{- $scraped := ternary (dict "prometheus.io/scrape" "true" "prometheus.io/port" "9472") (dict) .Values.metrics.annotations }}
{{- $annotations := merge (dict) .Values.podAnnotations $scraped }}
{{- $mounts := concat (include "konductor.pluginMounts" . | fromYamlArray) (.Values.extraVolumeMounts | default list) }}
{{- $volumes := concat (include "konductor.pluginVolumes" . | fromYamlArray) (.Values.extraVolumes | default list) }}
{{- with $.types }}
{{- $command = append $command "--workload-types=/etc/konductor/workloads/types.yaml" }}
{{- $mounts = append $mounts (dict "name" "workload-types" "mountPath" "/etc/konductor/workloads" "readOnly" true) }}
{{- $volumes = append $volumes (dict "name" "workload-types" "configMap" (dict "name" "konductor-workload-types")) }}
{{- /* `konductor jobs` reads the file only at its start, so a new text must replace the Pods. */}}
{{- $_ := set $annotations "checksum/workload-types" (sha256sum .) }}
{{- end -}}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  namespace: {{ quote .Release.Namespace }}
  labels: {{ include "konductor.labels" (list . $selected) }}
spec:
  replicas: {{ .Values.replicas }}
  selector:
    matchLabels: {{ toJson $selected }}
  template:
    metadata:
      labels: {{ include "konductor.labels" (list . $selected .Values.podLabels) }}
      {{- with $annotations }}
      annotations: {{ toJson . }}
      {{- end }}
    spec:
      serviceAccountName: {{ $name }}
      {{- include "konductor.podSettings" . | nindent 6 }}
      topologySpreadConstraints:
      {{- range list "kubernetes.io/hostname" (empty $.program | ternary "topology.kubernetes.io/zone" "") | compact }}
      - maxSkew: 1
        topologyKey: {{ . }}
        whenUnsatisfiable: ScheduleAnyway
        labelSelector: {matchLabels: {{ toJson $selected }}}
      {{- end }}
      {{- include "konductor.pluginContainers" . | nindent 6 }}
      containers:
      - name: konductor
        image: {{ include "konductor.image" . }}
        command: {{ toJson $command }}
        {{- with concat (include "konductor.pluginFlags" . | fromYamlArray) (.Values.args | default list) }}
        args: {{ toJson . }}
        {{- end }}
        ports:
        - {name: metrics, containerPort: 9472}
        livenessProbe:
          httpGet: {path: /healthz, port: metrics}
        readinessProbe:
          httpGet: {path: /readyz, port: metrics}
          periodSeconds: 5
        {{- with $mounts }}
        volumeMounts: {{ toJson . }}
        {{- end }}
        {{- include "konductor.containerSettings" . | nindent 8 }}
      {{- range .Values.extraContainers }}
      - {{ toJson . }}
      {{- end }}
      {{- with $volumes }}
      volumes: {{ toJson . }}
      {{- end }}
{{- end }}
{{- end }}

{{- /*
The objects of manifests/deploy/operator.yaml. Their names and the selector do not depend on the release's name,
so that Helm can adopt an installation made by kubectl, and two releases cannot stand in one cluster.
*/ -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: konductor
  namespace: {{ .Release.Namespace }}
  labels: {app.kubernetes.io/part-of: konductor}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: konductor-operator
  labels: {app.kubernetes.io/part-of: konductor}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: konductor-operator}
subjects:
- {kind: ServiceAccount, name: konductor, namespace: {{ .Release.Namespace }}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: konductor-observer
  labels: {app.kubernetes.io/part-of: konductor}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: konductor-observer}
subjects:
- {kind: ServiceAccount, name: konductor, namespace: {{ .Release.Namespace }}}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: konductor
  namespace: {{ .Release.Namespace }}
  labels: {app.kubernetes.io/name: konductor, app.kubernetes.io/part-of: konductor}
spec:
  replicas: {{ .Values.replicas }}
  selector:
    matchLabels: {app.kubernetes.io/name: konductor}
  template:
    metadata:
      labels:
        {{- merge (dict "app.kubernetes.io/name" "konductor" "app.kubernetes.io/part-of" "konductor") .Values.podLabels | toYaml | nindent 8 }}
      {{- $scraped := ternary (dict "prometheus.io/scrape" "true" "prometheus.io/port" "9472") (dict) .Values.metrics.annotations }}
      {{- with merge (dict) .Values.podAnnotations $scraped }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      serviceAccountName: konductor
      {{- include "konductor.placement" . | nindent 6 }}
      topologySpreadConstraints: # on two nodes and in two zones, if there are two
      - maxSkew: 1
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: ScheduleAnyway
        labelSelector: {matchLabels: {app.kubernetes.io/name: konductor}}
      - maxSkew: 1
        topologyKey: topology.kubernetes.io/zone
        whenUnsatisfiable: ScheduleAnyway
        labelSelector: {matchLabels: {app.kubernetes.io/name: konductor}}
      securityContext: # no runAsUser: the image sets a numeric user, and OpenShift assigns one of its own
        runAsNonRoot: true
        seccompProfile: {type: RuntimeDefault}
      {{- include "konductor.pluginContainers" . | nindent 6 }}
      containers:
      - name: konductor
        image: {{ include "konductor.image" . }}
        imagePullPolicy: {{ .Values.image.pullPolicy }}
        command: [konductor, --leader-elect, "--metrics-address=:9472"{{ with (.Values.observe).clusterTypes }}, "--observe-cluster-types={{ join "," . }}"{{ end }}]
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
      {{- if .Values.plugins }}
        volumeMounts:
        {{- include "konductor.pluginMounts" . | indent 8 }}
      volumes:
      {{- include "konductor.pluginVolumes" . | indent 6 }}
      {{- end }}
{{- if and .Values.podDisruptionBudget (gt (int .Values.replicas) 1) }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: konductor
  namespace: {{ .Release.Namespace }}
  labels: {app.kubernetes.io/part-of: konductor}
spec:
  minAvailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {app.kubernetes.io/name: konductor}
{{- end }}

# Runs `konductor pods` beside the operator: two replicas, one active and one ready to take over.
# role.yaml has its service account, because the admission policy names it.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: konductor-pods
  namespace: konductor-system
  labels: {app.kubernetes.io/name: konductor-pods, app.kubernetes.io/part-of: konductor}
spec:
  replicas: 2
  selector:
    matchLabels: {app.kubernetes.io/name: konductor-pods}
  template:
    metadata:
      labels: {app.kubernetes.io/name: konductor-pods, app.kubernetes.io/part-of: konductor}
      annotations: {prometheus.io/scrape: "true", prometheus.io/port: "9472"}
    spec:
      serviceAccountName: konductor-pods
      topologySpreadConstraints: # on two nodes, if there are two
      - maxSkew: 1
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: ScheduleAnyway
        labelSelector: {matchLabels: {app.kubernetes.io/name: konductor-pods}}
      securityContext: # no runAsUser: the image sets a numeric user, and OpenShift assigns one of its own
        runAsNonRoot: true
        seccompProfile: {type: RuntimeDefault}
      containers:
      - name: konductor
        image: konductor.io/konductor:dev # the operator's image
        imagePullPolicy: IfNotPresent
        command: [konductor, pods, --leader-elect, "--metrics-address=:9472", --metrics-objects=0]
        terminationMessagePolicy: FallbackToLogsOnError # `kubectl describe pod` shows why konductor failed
        ports:
        - {name: metrics, containerPort: 9472}
        livenessProbe:
          httpGet: {path: /healthz, port: metrics}
        readinessProbe:
          httpGet: {path: /readyz, port: metrics}
          periodSeconds: 5
        resources:
          requests: {cpu: 50m, memory: 64Mi}
          limits: {memory: 512Mi}
        securityContext:
          readOnlyRootFilesystem: true
          allowPrivilegeEscalation: false
          capabilities: {drop: [ALL]}

# Runs `konductor jobs` beside the operator: two replicas, one active and one ready to take over.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: konductor-jobs
  namespace: konductor-system
  labels: {app.kubernetes.io/part-of: konductor}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: konductor-jobs
  labels: {app.kubernetes.io/part-of: konductor}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: konductor-jobs}
subjects:
- {kind: ServiceAccount, name: konductor-jobs, namespace: konductor-system}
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
- {kind: ServiceAccount, name: konductor-jobs, namespace: konductor-system}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: konductor-jobs
  namespace: konductor-system
  labels: {app.kubernetes.io/name: konductor-jobs, app.kubernetes.io/part-of: konductor}
spec:
  replicas: 2
  selector:
    matchLabels: {app.kubernetes.io/name: konductor-jobs}
  template:
    metadata:
      labels: {app.kubernetes.io/name: konductor-jobs, app.kubernetes.io/part-of: konductor}
      annotations: {prometheus.io/scrape: "true", prometheus.io/port: "9472"}
    spec:
      serviceAccountName: konductor-jobs
      topologySpreadConstraints: # on two nodes, if there are two
      - maxSkew: 1
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: ScheduleAnyway
        labelSelector: {matchLabels: {app.kubernetes.io/name: konductor-jobs}}
      securityContext: # no runAsUser: the image sets a numeric user, and OpenShift assigns one of its own
        runAsNonRoot: true
        seccompProfile: {type: RuntimeDefault}
      containers:
      - name: konductor
        image: konductor.io/konductor:dev # the operator's image
        imagePullPolicy: IfNotPresent
        command: [konductor, jobs, --leader-elect, "--metrics-address=:9472", --metrics-objects=0]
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

# Runs the operator in a cluster: two replicas, one active and one ready to take over.
# Needs the CRDs and roles of manifests/konductor.yaml. docs/install.md has all steps.
apiVersion: v1
kind: Namespace
metadata:
  name: konductor-system
  labels: {app.kubernetes.io/part-of: konductor}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: konductor
  namespace: konductor-system
  labels: {app.kubernetes.io/part-of: konductor}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: konductor-operator
  labels: {app.kubernetes.io/part-of: konductor}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: konductor-operator}
subjects:
- {kind: ServiceAccount, name: konductor, namespace: konductor-system}
---
# Lets the operator read the types that you add: docs/operate.md, "Let the operator read more types".
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: konductor-observer
  labels: {app.kubernetes.io/part-of: konductor}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: konductor-observer}
subjects:
- {kind: ServiceAccount, name: konductor, namespace: konductor-system}
---
# Lets each user's kondctl say whether an operator, `konductor jobs` and `konductor pods` lead. Nothing else needs it.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: konductor-elections
  namespace: konductor-system
  labels: {app.kubernetes.io/part-of: konductor}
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
  namespace: konductor-system
  labels: {app.kubernetes.io/part-of: konductor}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: konductor-elections}
subjects:
- {apiGroup: rbac.authorization.k8s.io, kind: Group, name: "system:authenticated"}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: konductor
  namespace: konductor-system
  labels: {app.kubernetes.io/name: konductor, app.kubernetes.io/part-of: konductor}
spec:
  replicas: 2
  selector:
    matchLabels: {app.kubernetes.io/name: konductor}
  template:
    metadata:
      labels: {app.kubernetes.io/name: konductor, app.kubernetes.io/part-of: konductor}
      annotations: {prometheus.io/scrape: "true", prometheus.io/port: "9472"}
    spec:
      serviceAccountName: konductor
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
      containers:
      - name: konductor
        image: konductor.io/konductor:dev # made by `make image`; change it if your image has another name
        imagePullPolicy: IfNotPresent
        command: [konductor, --leader-elect, "--metrics-address=:9472", --metrics-objects=0]
        terminationMessagePolicy: FallbackToLogsOnError # `kubectl describe pod` shows why konductor failed
        ports:
        - {name: metrics, containerPort: 9472}
        livenessProbe:
          httpGet: {path: /healthz, port: metrics}
        readinessProbe:
          httpGet: {path: /readyz, port: metrics}
          periodSeconds: 5
        resources: # 10,000 claims need less than 100 MB
          requests: {cpu: 50m, memory: 64Mi}
          limits: {memory: 512Mi}
        securityContext:
          readOnlyRootFilesystem: true
          allowPrivilegeEscalation: false
          capabilities: {drop: [ALL]}
---
# A node drain evicts one ready replica at a time. Replicas that are not ready never block a drain.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: konductor
  namespace: konductor-system
  labels: {app.kubernetes.io/part-of: konductor}
spec:
  minAvailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {app.kubernetes.io/name: konductor}

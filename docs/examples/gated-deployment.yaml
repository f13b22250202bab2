# Seven replicas wait for a migration, and then start five at a time. Needs `konductor pods`: docs/pods.md.
apiVersion: sync.konductor.io/v1
kind: Semaphore
metadata:
  name: web-starts
spec:
  permits: 5
---
apiVersion: sync.konductor.io/v1
kind: Gate
metadata:
  name: migrated-v1 # each release has its own Gate, so that its pods wait for its own migration
spec:
  conditions:
    - job: migrate-v1
---
apiVersion: batch/v1
kind: Job
metadata:
  name: migrate-v1
spec:
  template:
    spec:
      restartPolicy: Never
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532 # busybox names no user of its own. On OpenShift leave this line out
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: main
          image: busybox:1.36
          command: ["sh", "-c", "date +%s; sleep 3; date +%s"]
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: ["ALL"]}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  replicas: 7
  selector:
    matchLabels: {app: web}
  strategy:
    rollingUpdate: {maxUnavailable: 0} # all old replicas serve while the migration runs
  template:
    metadata:
      labels: {app: web}
      annotations:
        sync.konductor.io/until: Ready
        sync.konductor.io/ready-timeout: 5m
    spec:
      schedulingGates:
        - name: gate.sync.konductor.io/migrated-v1
        - name: semaphore.sync.konductor.io/web-starts
      terminationGracePeriodSeconds: 1
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532 # busybox names no user of its own. On OpenShift leave this line out
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: main
          image: busybox:1.36
          command: ["sh", "-c", "date +%s; sleep 3; date +%s; exec httpd -f -p 8080 -h /tmp"] # a slow start, and then a server
          readinessProbe:
            tcpSocket: {port: 8080}
            periodSeconds: 1
          volumeMounts: [{name: tmp, mountPath: /tmp}]
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: ["ALL"]}
      volumes: [{name: tmp, emptyDir: {}}]

# Three Jobs take turns: docs/quick-start.md.
apiVersion: sync.konductor.io/v1
kind: Semaphore
metadata:
  name: database
spec:
  permits: 1
---
apiVersion: batch/v1
kind: Job
metadata:
  name: export-1
  labels: {sync.konductor.io/semaphore: database}
spec:
  suspend: true # `konductor jobs` starts it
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
          command: ["sh", "-c", "date; sleep 20; date"]
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: ["ALL"]}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: export-2
  labels: {sync.konductor.io/semaphore: database}
spec:
  suspend: true # `konductor jobs` starts it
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
          command: ["sh", "-c", "date; sleep 20; date"]
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: ["ALL"]}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: export-3
  labels: {sync.konductor.io/semaphore: database}
spec:
  suspend: true # `konductor jobs` starts it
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
          command: ["sh", "-c", "date; sleep 20; date"]
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: ["ALL"]}

# load, then three transforms, two at a time, then report. Needs `konductor jobs`. docs/pipelines.md explains it.
# busybox names no user of its own. On OpenShift leave each runAsUser out.
apiVersion: sync.konductor.io/v1
kind: Semaphore
metadata:
  name: transforms
spec:
  permits: 2
---
apiVersion: batch/v1
kind: Job
metadata:
  name: load
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      securityContext: {runAsNonRoot: true, runAsUser: 65532, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: main
          image: busybox:1.36
          command: ["sh", "-c", "date; sleep 2; date"]
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: ["ALL"]}}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: transform-eu
  labels: {sync.konductor.io/semaphore: transforms}
  annotations: {sync.konductor.io/after: job/load@2h}
spec:
  suspend: true
  template:
    spec:
      restartPolicy: Never
      securityContext: {runAsNonRoot: true, runAsUser: 65532, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: main
          image: busybox:1.36
          command: ["sh", "-c", "date; sleep 2; date"]
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: ["ALL"]}}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: transform-us
  labels: {sync.konductor.io/semaphore: transforms}
  annotations: {sync.konductor.io/after: job/load@2h}
spec:
  suspend: true
  template:
    spec:
      restartPolicy: Never
      securityContext: {runAsNonRoot: true, runAsUser: 65532, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: main
          image: busybox:1.36
          command: ["sh", "-c", "date; sleep 2; date"]
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: ["ALL"]}}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: transform-asia
  labels: {sync.konductor.io/semaphore: transforms}
  annotations: {sync.konductor.io/after: job/load@2h}
spec:
  suspend: true
  template:
    spec:
      restartPolicy: Never
      securityContext: {runAsNonRoot: true, runAsUser: 65532, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: main
          image: busybox:1.36
          command: ["sh", "-c", "date; sleep 2; date"]
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: ["ALL"]}}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: report
  labels: {sync.konductor.io/wait: "true"}
  annotations:
    sync.konductor.io/after: job/transform-eu@2h, job/transform-us@2h, job/transform-asia@2h
    sync.konductor.io/timeout: 6h
spec:
  suspend: true
  template:
    spec:
      restartPolicy: Never
      securityContext: {runAsNonRoot: true, runAsUser: 65532, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: main
          image: busybox:1.36
          command: ["sh", "-c", "date; sleep 2; date"]
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: ["ALL"]}}

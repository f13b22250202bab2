# Six pods, and two of them work at a time. Each pod waits in an init container until it has a permit.
apiVersion: sync.konductor.io/v1
kind: Semaphore
metadata:
  name: api-quota
spec:
  permits: 2
---
apiVersion: batch/v1
kind: Job
metadata:
  name: first
spec:
  completions: 6
  parallelism: 6
  template:
    spec:
      restartPolicy: Never
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532 # busybox names no user of its own. On OpenShift leave this line out
        seccompProfile: {type: RuntimeDefault}
      initContainers:
        - name: acquire
          image: konductor.io/konductor:dev
          command: ["kondctl", "semaphore", "acquire", "api-quota", "--wait"]
          terminationMessagePolicy: FallbackToLogsOnError # `kubectl describe pod` shows why kondctl failed
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: ["ALL"]}
      containers:
        - name: main
          image: busybox:1.36
          command: ["sh", "-c", "date; sleep 5; date"]
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: ["ALL"]}

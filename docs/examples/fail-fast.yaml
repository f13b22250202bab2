# Two pods at a time, and no pod waits. If no permit is free, the init container exits with 3 and the pod fails.
# The Job creates the next pod after its back-off of 10 s to 10 min. Use this where waiting pods would block resources that others need.
apiVersion: sync.konductor.io/v1
kind: Semaphore
metadata:
  name: fail-fast
spec:
  permits: 2
---
apiVersion: batch/v1
kind: Job
metadata:
  name: fail-fast
spec:
  completions: 4
  parallelism: 4
  backoffLimit: 0 # counts real failures only, not ignored ones
  podFailurePolicy:
    rules:
      - action: Ignore
        onExitCodes: # containerName may be an init container; if main exits with 3, that stays a failure
          containerName: acquire
          operator: In
          values: [3]
  template:
    spec:
      restartPolicy: Never # podFailurePolicy requires it
      securityContext:
        runAsNonRoot: true
        seccompProfile: {type: RuntimeDefault}
      initContainers:
        - name: acquire
          image: konductor.io/konductor:dev
          command: ["kondctl", "semaphore", "acquire", "fail-fast"] # no --wait
          terminationMessagePolicy: FallbackToLogsOnError # `kubectl describe pod` shows why kondctl failed
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: ["ALL"]}
      containers:
        - name: main
          image: example.com/work:1 # your image
          command: ["sh", "-c", "/bin/date +%s%N; sleep 2; /bin/date +%s%N"] # start and end of the work
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: ["ALL"]}

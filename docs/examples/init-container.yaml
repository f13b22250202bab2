# Two pods at a time, for work of any length. Each pod waits in an init container. Its permit is free when the pod has ended.
apiVersion: sync.konductor.io/v1
kind: Semaphore
metadata:
  name: init-container
spec:
  permits: 2
---
apiVersion: batch/v1
kind: Job
metadata:
  name: init-container
spec:
  completions: 6
  parallelism: 6
  template:
    spec:
      restartPolicy: Never # OnFailure works too: a restarted container keeps the pod's permit
      securityContext:
        runAsNonRoot: true
        seccompProfile: {type: RuntimeDefault}
      initContainers:
        - name: acquire
          image: konductor.io/konductor:dev
          command: ["kondctl", "semaphore", "acquire", "init-container", "--wait"]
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

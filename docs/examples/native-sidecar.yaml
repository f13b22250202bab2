# Two pods at a time, for work of any length. A native sidecar (Kubernetes 1.29) waits for the permit, then lets main start.
# It renews the permit while main runs. The permit is free when the pod has ended.
apiVersion: sync.konductor.io/v1
kind: Semaphore
metadata:
  name: native-sidecar
spec:
  permits: 2
  ttl: 10m
---
apiVersion: batch/v1
kind: Job
metadata:
  name: native-sidecar
spec:
  completions: 6
  parallelism: 6
  template:
    spec:
      # Not OnFailure: if main was stopped because the permit was lost, it would start again without one.
      restartPolicy: Never
      # How long main may take to end, also when its liveness probe fails: with restartPolicy Never the probe's own grace period is not used.
      terminationGracePeriodSeconds: 5
      securityContext:
        runAsNonRoot: true
        seccompProfile: {type: RuntimeDefault}
      initContainers:
        - name: hold
          image: konductor.io/konductor:dev
          restartPolicy: Always # makes it a sidecar
          command: ["kondctl", "semaphore", "hold", "native-sidecar", "--wait", "--ttl=60s", "--stop-grace=15s", "--probe-address=:8085"]
          terminationMessagePolicy: FallbackToLogsOnError # `kubectl describe pod` shows why kondctl failed
          startupProbe: # main starts once the permit is held; 3600 x 1 s must cover the wait
            httpGet: {path: /readyz, port: 8085}
            periodSeconds: 1
            failureThreshold: 3600
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: ["ALL"]}
      containers:
        - name: main
          image: example.com/work:1 # your image
          command: ["sh", "-c", "/bin/date +%s%N; sleep 2; /bin/date +%s%N"] # start and end of the work
          livenessProbe: # asks the sidecar (containers of a pod share an address); stops main if the permit is lost
            httpGet: {path: /readyz, port: 8085}
            periodSeconds: 1
            timeoutSeconds: 1
            failureThreshold: 3 # 3 x (1 s + 1 s), plus the 5 s above, is less than --stop-grace
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: ["ALL"]}

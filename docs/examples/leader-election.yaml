# One of three replicas leads, and the others take over when it ends. An ordinary sidecar takes part in the election. Main asks it before
# each piece of work whether this pod leads. All replicas are ready at any time, so rolling updates work as usual.
apiVersion: sync.konductor.io/v1
kind: Lease
metadata:
  name: leader-election
spec:
  ttl: 30s
  gracePeriod: 5s # a leader that hands over answers 503 at once, and releases the lease after this time
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: leader-election
spec:
  replicas: 3
  selector:
    matchLabels: {app: leader-election}
  template:
    metadata:
      labels: {app: leader-election}
    spec:
      terminationGracePeriodSeconds: 15 # 1.5 times this must be less than the TTL: nothing renews while the pod ends
      securityContext:
        runAsNonRoot: true
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: elect
          image: konductor.io/konductor:dev
          # --stop-grace says that main stops when /readyz fails. So the lease can expire if this node is lost.
          command: ["kondctl", "lease", "hold", "leader-election", "--wait", "--stop-grace=5s", "--probe-address=127.0.0.1:8085"]
          terminationMessagePolicy: FallbackToLogsOnError # `kubectl describe pod` shows why kondctl failed
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: ["ALL"]}
        - name: main
          image: example.com/work:1 # your image
          # A piece of work must be shorter than --stop-grace and gracePeriod: the sidecar answers 503 that long before another pod can lead.
          # A sidecar that is frozen or was killed does not answer, and then this pod does not lead.
          command:
            - sh
            - -c
            - |
              trap exit TERM
              leads() { printf 'GET /readyz HTTP/1.0\r\n\r\n' | nc -w 1 127.0.0.1 8085 | grep -q ' 200 '; }
              while :; do
                if leads; then /bin/date +%s%N; fi # your work
                sleep 0.1
              done
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: ["ALL"]}

# Two of three replicas work, and the third stands by. An ordinary sidecar holds the permit. Main starts its work when the sidecar says
# that it holds, and is stopped if the permit is lost. For services only: a Job never completes while an ordinary sidecar runs.
apiVersion: sync.konductor.io/v1
kind: Semaphore
metadata:
  name: sidecar
spec:
  permits: 2
  ttl: 10m
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: sidecar
spec:
  replicas: 3
  strategy:
    type: Recreate # a new pod gets no permit, and is not ready, until an old pod has ended
  selector:
    matchLabels: {app: sidecar}
  template:
    metadata:
      labels: {app: sidecar}
    spec:
      terminationGracePeriodSeconds: 20 # 1.5 times this must be less than the TTL: nothing renews while the pod ends
      securityContext:
        runAsNonRoot: true
        seccompProfile: {type: RuntimeDefault}
      volumes:
        - name: started
          emptyDir: {medium: Memory, sizeLimit: 1Mi}
      containers:
        - name: hold
          image: konductor.io/konductor:dev
          # --stop-grace says that main stops when /readyz fails. So the permit can expire if this node is lost.
          command: ["kondctl", "semaphore", "hold", "sidecar", "--wait", "--ttl=60s", "--stop-grace=15s", "--probe-address=:8085"]
          terminationMessagePolicy: FallbackToLogsOnError # `kubectl describe pod` shows why kondctl failed
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: ["ALL"]}
        - name: main
          image: example.com/work:1 # your image
          # Main and the sidecar start at the same time, and main may restart alone, so main itself asks the sidecar for its /readyz.
          # A ready file is not enough here: a sidecar that was killed or is frozen leaves it behind.
          command:
            - sh
            - -c
            - |
              trap exit TERM
              rm -f /run/started/yes
              held() { printf 'GET /readyz HTTP/1.0\r\n\r\n' | nc -w 1 127.0.0.1 8085 | grep -q ' 200 '; }
              until held; do sleep 0.2; done
              touch /run/started/yes || exit 1 # without this file the liveness probe never starts
              while /bin/date +%s%N; do sleep 0.1; done
          volumeMounts:
            - {name: started, mountPath: /run/started}
          startupProbe: # delays the liveness probe until main works; after an hour of waiting main restarts and waits again
            exec: {command: ["test", "-e", "/run/started/yes"]}
            periodSeconds: 1
            timeoutSeconds: 10 # exec probes are slow on a busy node
            failureThreshold: 3600
          livenessProbe: # asks the sidecar (containers of a pod share an address); stops main if the permit is lost
            httpGet: {path: /readyz, port: 8085}
            periodSeconds: 1
            timeoutSeconds: 1
            failureThreshold: 3
            terminationGracePeriodSeconds: 5 # 3 x (1 s + 1 s) + 5 s is less than --stop-grace
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: ["ALL"]}

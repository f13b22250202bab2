# A Job waits for a permit: docs/quick-start.md.
apiVersion: batch/v1
kind: Job
metadata:
  name: nightly
  labels: {sync.konductor.io/semaphore: licences}
spec:
  suspend: true # `konductor jobs` starts it
  template:
    spec:
      restartPolicy: Never
      securityContext:
        runAsNonRoot: true
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: main
          image: example.com/work:1 # the demo loads this image into its node
          imagePullPolicy: Never
          command: [echo, the Job runs]
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: ["ALL"]}

# Four indexes, and two of them run at a time. The others have no node while they wait. Needs `konductor pods`: docs/jobs.md.
apiVersion: sync.konductor.io/v1
kind: Semaphore
metadata:
  name: shard-imports
spec:
  permits: 2
---
apiVersion: batch/v1
kind: Job
metadata:
  name: import-shards
spec:
  completionMode: Indexed
  completions: 4
  parallelism: 4
  template:
    spec:
      schedulingGates: [{name: semaphore.sync.konductor.io/shard-imports}]
      restartPolicy: Never
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532 # busybox names no user of its own. On OpenShift leave this line out
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: main
          image: busybox:1.36
          command: ["sh", "-c", "echo index $JOB_COMPLETION_INDEX has token $TOKEN; date +%s; sleep 3; date +%s"]
          env:
            - name: TOKEN
              valueFrom: {fieldRef: {fieldPath: "metadata.annotations['sync.konductor.io/token']"}}
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: ["ALL"]}

# Opens when the Deployment db is rolled out and its claim data is bound. Fails if the rollout does, or after 10 minutes.
# An administrator lets the operator read Deployments and PersistentVolumeClaims: see docs/kinds/gate.md.
apiVersion: sync.konductor.io/v1
kind: Gate
metadata:
  name: database-ready
spec:
  timeout: 10m
  conditions:
  - object: {apiVersion: apps/v1, kind: Deployment, name: db}
    state: Ready
  - for: pvc/data=Bound

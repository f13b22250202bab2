apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata:
  name: konductor
  labels: {app.kubernetes.io/part-of: konductor}
value: 1000000000 # the highest that Kubernetes allows outside of its own classes
description: For Konductor's own Pods. Without them no waiting workload starts.

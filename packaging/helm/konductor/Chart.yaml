apiVersion: v2
name: konductor
description: Semaphores, locks, rate limits, pools, barriers and gates for Kubernetes workloads
keywords: [semaphore, barrier, lease, gate, lock, mutex, once, pool, rate-limit, time-window, concurrency, jobs]
version: 0.8.0
appVersion: 0.8.0
kubeVersion: ">=1.31.0-0"
dependencies:
- name: konductor-crds # in charts/
  alias: crds # the name of its values
  version: 0.8.0
  condition: crds.enabled

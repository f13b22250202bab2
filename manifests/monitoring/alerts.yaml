# For the Prometheus Operator. Without it, copy what is below `spec:` to a rule file of Prometheus.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: konductor
  namespace: konductor-system
  labels: {app.kubernetes.io/part-of: konductor}
spec:
  groups:
  - name: konductor
    rules:
    - alert: KonductorNoLeader
      expr: sum(konductor_leading) != 1 or absent(konductor_leading)
      for: 1m
      labels: {severity: critical}
      annotations:
        summary: Not exactly one operator is active. Without one nothing is granted, and nothing expires.
    - alert: KonductorFull
      # Averages, because a place is free for a moment between two holders.
      expr: |-
        max by (kind, namespace, name) (avg_over_time(konductor_object_in_use[5m]))
          > 0.9 * max by (kind, namespace, name) (konductor_object_limit)
        and max by (kind, namespace, name) (avg_over_time(konductor_object_waiting[5m])) > 0
      for: 1h
      labels: {severity: warning}
      annotations:
        summary: '{{ $labels.kind }} {{ $labels.namespace }}/{{ $labels.name }} has been full for an hour, and claims wait.'
    - alert: KonductorLongWait
      expr: max by (kind, namespace, name) (konductor_object_oldest_wait_seconds) > 3600 # change it to what is long for you
      labels: {severity: warning}
      annotations:
        summary: 'A claim has waited for {{ $labels.kind }} {{ $labels.namespace }}/{{ $labels.name }} for {{ humanizeDuration $value }}.'
    - alert: KonductorHolderNotRenewed
      expr: sum by (kind, namespace, name) (increase(konductor_object_unrenewed_total[15m])) > 0
      labels: {severity: warning}
      annotations:
        summary: 'A claim on {{ $labels.kind }} {{ $labels.namespace }}/{{ $labels.name }} expired although its Pod was running. The Pod has an Event.'
    - alert: KonductorJobsNoLeader
      # `konductor jobs` is optional. So this fires only if Prometheus has scraped it within the last day.
      expr: |-
        sum(konductor_jobs_leading) != 1
        or absent(konductor_jobs_leading) and on () present_over_time(konductor_jobs_leading[1d])
      for: 1m
      labels: {severity: critical}
      annotations:
        summary: Not exactly one replica of `konductor jobs` is active. Without one no suspended Job starts, and Jobs that end keep their places.
    - alert: KonductorPodsNoLeader
      # `konductor pods` is optional. So this fires only if Prometheus has scraped it within the last day.
      expr: |-
        sum(konductor_pods_leading) != 1
        or absent(konductor_pods_leading) and on () present_over_time(konductor_pods_leading[1d])
      for: 1m
      labels: {severity: critical}
      annotations:
        summary: Not exactly one replica of `konductor pods` is active. Without one no scheduling gate of Konductor opens.
    - alert: KonductorPodsNotReady
      expr: min(konductor_pods_synced) == 0
      for: 5m
      labels: {severity: warning}
      annotations:
        summary: A replica of `konductor pods` is not ready. Its admission policy may be gone, or it lacks a right. Its /readyz says why.
    - alert: KonductorControllerSilent
      expr: max by (kind) (konductor_unattended_claims) > 0 # the operator counts a claim after ten minutes without a renewal
      labels: {severity: warning}
      annotations:
        summary: '{{ $value }} claims on objects of kind {{ $labels.kind }} keep their places, but their controller is silent. For Jobs this is `konductor jobs`.'

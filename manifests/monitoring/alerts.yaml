# For the Prometheus Operator. Without it, copy what is below `spec:` to a rule file of Prometheus.
#
# One cause is one alert. So rules look at ALERTS of rules above them: keep them in one group, and in this order.
# Only a leader has the series of objects. max_over_time(…[1m]) keeps an alert firing while another replica takes over.
# One Prometheus may have several clusters, and may scrape a Pod twice. So each rule keeps the label `cluster`, and takes maxima.
# Google's managed Prometheus refuses a pattern for the name of a metric.
#
# docs/reference/alerts.md is generated from this file. It quotes each summary, and the comment directly above each rule.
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
    # The programs

    - alert: KonductorEtcdRestored
      # All three programs have this metric. They then neither lead nor are ready.
      expr: max by (cluster) (max_over_time(konductor_etcd_restored[1m])) == 1
      labels: {severity: critical}
      annotations:
        summary: etcd was restored from a backup, so Konductor grants and starts nothing. Work that etcd has forgotten may still run.
        description: When that work has ended, remove the annotation sync.konductor.io/restored from the Leases of the leader elections.
        runbook: docs/troubleshooting.md#etcd-was-restored
    # The alert also fires if Prometheus scrapes no operator.
    - alert: KonductorNoLeader
      # Leaders are counted within each scrape job. A cluster that is no longer scraped is remembered for a day.
      expr: |-
        max by (cluster) (present_over_time(konductor_leading[1d]))
        unless max by (cluster) (sum by (cluster, job) (max by (cluster, job, instance, pod) (konductor_leading))) == 1
        unless on (cluster) ALERTS{alertname="KonductorEtcdRestored"}
        or on () absent(konductor_leading)
      for: 1m
      labels: {severity: critical}
      annotations:
        summary: Not exactly one operator is active. Without one nothing is granted, and nothing expires.
        runbook: docs/troubleshooting.md#no-operator-is-active
    # The alert fires only if Prometheus has scraped this controller within the last day.
    # If you uninstall the controller, silence the alert for a day.
    - alert: KonductorJobsNoLeader
      expr: |-
        max by (cluster) (present_over_time(konductor_jobs_leading[1d]))
        unless max by (cluster) (sum by (cluster, job) (max by (cluster, job, instance, pod) (konductor_jobs_leading))) == 1
        unless on (cluster) ALERTS{alertname="KonductorEtcdRestored"}
      for: 1m
      labels: {severity: critical}
      annotations:
        summary: Not exactly one replica of `konductor jobs` is active. Without one no suspended Job starts, and finished Jobs keep their claims.
        runbook: docs/troubleshooting.md#konductor-jobs-or-konductor-pods-is-not-running
    # As with `KonductorJobsNoLeader`, silence the alert for a day if you uninstall the controller.
    - alert: KonductorPodsNoLeader
      expr: |-
        max by (cluster) (present_over_time(konductor_pods_leading[1d]))
        unless max by (cluster) (sum by (cluster, job) (max by (cluster, job, instance, pod) (konductor_pods_leading))) == 1
        unless on (cluster) ALERTS{alertname="KonductorEtcdRestored"}
      for: 1m
      labels: {severity: critical}
      annotations:
        summary: Not exactly one replica of `konductor pods` is active. Without one no scheduling gate of Konductor opens.
        runbook: docs/troubleshooting.md#konductor-jobs-or-konductor-pods-is-not-running
    - alert: KonductorCannotWrite
      # One lost right stops many objects. The alert names one of them, and stays with it.
      expr: |-
        max by (cluster, kind, namespace, name) (max_over_time(konductor_object_blocked{cause="CannotWrite"}[1m]))
          and on (cluster, kind, namespace, name) ALERTS{alertname="KonductorCannotWrite"}
        or on (cluster) topk by (cluster) (1, max by (cluster, kind, namespace, name) (max_over_time(konductor_object_blocked{cause="CannotWrite"}[1m])))
      for: 2m
      labels: {severity: critical}
      annotations:
        summary: 'The API server refuses the operator''s writes, so {{ $labels.kind }} {{ $labels.namespace }}/{{ $labels.name }} does not serve. The operator''s log says why.'
        description: >-
          Objects that are affected:
          {{ with printf "sum(max by (kind, namespace, name) (konductor_object_blocked{cause='CannotWrite', cluster=%q}))" $labels.cluster | query -}}
          {{ . | first | value }}{{ end }}.
        runbook: docs/troubleshooting.md#the-operator-may-not-write
    - alert: KonductorOperatorNotReady
      expr: |-
        min by (cluster) (konductor_synced) == 0
        unless on (cluster) ALERTS{alertname=~"KonductorEtcdRestored|KonductorNoLeader|KonductorCannotWrite", alertstate="firing"}
      for: 5m
      labels: {severity: warning}
      annotations:
        summary: A replica of the operator is not ready. It may lack a permission or a CRD. Its /readyz says why.
        runbook: docs/troubleshooting.md#read-readyz
    - alert: KonductorJobsNotReady
      expr: |-
        min by (cluster) (konductor_jobs_synced) == 0
        unless on (cluster) ALERTS{alertname=~"KonductorEtcdRestored|KonductorJobsNoLeader", alertstate="firing"}
      for: 5m
      labels: {severity: warning}
      annotations:
        summary: A replica of `konductor jobs` is not ready. It may lack a permission. Its /readyz says why.
        runbook: docs/troubleshooting.md#read-readyz
    - alert: KonductorPodsNotReady
      expr: |-
        min by (cluster) (konductor_pods_synced) == 0
        unless on (cluster) ALERTS{alertname=~"KonductorEtcdRestored|KonductorPodsNoLeader", alertstate="firing"}
      for: 5m
      labels: {severity: warning}
      annotations:
        summary: A replica of `konductor pods` is not ready. Its admission policy may be gone, or it lacks a permission. Its /readyz says why.
        runbook: docs/troubleshooting.md#read-readyz

    # Waits that do not end until somebody acts

    # The operator reports this after ten minutes without a renewal.
    - alert: KonductorControllerSilent
      # Some kinds have only the count of unattended claims.
      expr: |-
        (
          max by (cluster, kind, namespace, name) (max_over_time(konductor_object_blocked{cause="ControllerSilent"}[1m]))
          or on (cluster, kind) max by (cluster, kind) (konductor_unattended_claims) > 0
        )
        unless on (cluster) ALERTS{alertname=~"KonductorEtcdRestored|KonductorJobsNoLeader", alertstate="firing"}
      for: 1m
      labels: {severity: warning}
      annotations:
        summary: 'Claims on {{ $labels.kind }} {{ $labels.namespace }}/{{ $labels.name }} stay held, but their controller no longer renews them. For Jobs this is `konductor jobs`.'
        runbook: docs/troubleshooting.md#konductor-jobs-or-konductor-pods-is-not-running
    - alert: KonductorHolderUnreachable
      expr: max by (cluster, kind, namespace, name) (max_over_time(konductor_object_blocked{cause="HolderUnreachable"}[1m]))
      for: 2m
      labels: {severity: warning}
      annotations:
        summary: 'A holder of {{ $labels.kind }} {{ $labels.namespace }}/{{ $labels.name }} is on a node that may be lost. Its claim does not expire.'
        description: 'kondctl why {{ toLower $labels.kind }}/{{ $labels.name }} -n {{ $labels.namespace }}'
        runbook: docs/troubleshooting.md#a-holder-is-on-a-lost-node
    - alert: KonductorObjectMissing
      expr: |-
        max by (cluster, kind, namespace, name) (
          max_over_time(konductor_object_blocked{cause="NotFound"}[1m])
          or max_over_time(konductor_jobs_blocked{cause="NotFound"}[1m])
          or max_over_time(konductor_pods_blocked{cause="NotFound"}[1m])
        )
      for: 5m
      labels: {severity: warning}
      annotations:
        summary: 'Work waits for {{ $labels.kind }} {{ $labels.namespace }}/{{ $labels.name }}, which does not exist. It was deleted, or its name is misspelled.'
        description: 'kondctl status --waiting -n {{ $labels.namespace }}'
        runbook: docs/troubleshooting.md#an-object-is-deleted-or-misspelled
    - alert: KonductorObjectNotReady
      # The reasons in the list come from the installation, and stop many objects. Each gets one alert, which names one object.
      expr: |-
        max by (cluster, kind, namespace, name, reason) (max_over_time(konductor_object_blocked{cause="NotReady",
          reason!~"PluginQuarantined|PluginUnavailable|LedgerNotStored|StatusRefused|NamespaceUnknown|GrantsWithheld|TokensExhausted|DecisionStalled|GrantNotPublished"}[1m]))
        or max by (cluster, kind, namespace, name, reason) (max_over_time(konductor_object_blocked{cause="NotReady"}[1m]))
          and on (cluster, kind, namespace, name, reason) ALERTS{alertname="KonductorObjectNotReady"}
        or on (cluster, reason) topk by (cluster, reason) (1, max by (cluster, kind, namespace, name, reason) (max_over_time(konductor_object_blocked{cause="NotReady"}[1m])))
      for: 5m
      labels: {severity: warning}
      annotations:
        summary: '{{ $labels.kind }} {{ $labels.namespace }}/{{ $labels.name }} is not ready: {{ $labels.reason }}.'
        description: 'kondctl why {{ toLower $labels.kind }}/{{ $labels.name }} -n {{ $labels.namespace }}'
        runbook: docs/troubleshooting.md#an-object-is-not-ready
    # The alert finds only cycles of `after` among Jobs or among Pods. `kondctl why` also finds other cycles.
    - alert: KonductorDeadlock
      expr: |-
        max by (cluster, kind, namespace, name) (
          max_over_time(konductor_jobs_blocked{cause="Deadlock"}[1m])
          or max_over_time(konductor_pods_blocked{cause="Deadlock"}[1m])
        )
      for: 5m
      labels: {severity: warning}
      annotations:
        summary: '{{ $labels.kind }} {{ $labels.namespace }}/{{ $labels.name }} waits for itself by `after`. No member of this cycle can start.'
        description: 'kondctl why {{ toLower $labels.kind }}/{{ $labels.name }} -n {{ $labels.namespace }}'
        runbook: docs/troubleshooting.md#jobs-wait-for-each-other
    - alert: KonductorDependencyFailed
      expr: |-
        max by (cluster, kind, namespace, name) (
          max_over_time(konductor_jobs_blocked{cause="Failed"}[1m])
          or max_over_time(konductor_pods_blocked{cause="Failed"}[1m])
        )
      for: 5m
      labels: {severity: warning}
      annotations:
        summary: 'Jobs or Pods wait in vain: {{ $labels.kind }} {{ $labels.namespace }}/{{ $labels.name }} has failed, or depends on something that has.'
        description: 'kondctl why {{ toLower $labels.kind }}/{{ $labels.name }} -n {{ $labels.namespace }}'
        runbook: docs/troubleshooting.md#a-job-waits-behind-a-failed-gate
    - alert: KonductorStartRefused
      expr: |-
        max by (cluster, kind, namespace, name, message) (
          max_over_time(konductor_jobs_blocked{reason="StartRefused"}[1m])
          or max_over_time(konductor_pods_blocked{reason="StartRefused"}[1m])
        )
      for: 5m
      labels: {severity: warning}
      annotations:
        summary: '{{ $labels.kind }} {{ $labels.namespace }}/{{ $labels.name }} cannot start: {{ $labels.message }}'
        description: 'kondctl why {{ toLower $labels.kind }}/{{ $labels.name }} -n {{ $labels.namespace }}'
        runbook: docs/troubleshooting.md#the-api-server-refuses-the-start
    # The controller reports this after ten minutes.
    - alert: KonductorHolderNotStarted
      expr: |-
        max by (cluster, kind, namespace, name, reason) (
          label_replace(max_over_time(konductor_jobs_not_started_seconds[1m]), "kind", "Job", "", "")
          or label_replace(max_over_time(konductor_pods_not_started_seconds[1m]), "kind", "Pod", "", "")
        )
      for: 1m
      labels: {severity: warning}
      annotations:
        summary: '{{ $labels.kind }} {{ $labels.namespace }}/{{ $labels.name }} holds a claim, but none of its containers has started: {{ $labels.reason }}'
        description: 'kondctl why {{ toLower $labels.kind }}/{{ $labels.name }} -n {{ $labels.namespace }}'
        runbook: docs/troubleshooting.md#a-holder-never-starts
    - alert: KonductorWorkloadStuck
      expr: |-
        max by (cluster, kind, namespace, name, reason) (
          max_over_time(konductor_jobs_blocked{cause="Other", reason!="StartRefused"}[1m])
          or max_over_time(konductor_pods_blocked{cause="Other", reason!="StartRefused"}[1m])
        )
        unless on (cluster, kind, namespace, name) max_over_time(konductor_object_blocked{cause=~"CannotWrite|NotReady"}[1m])
        unless on (cluster, reason) (
          (max_over_time(konductor_jobs_blocked{reason="NoOperator"}[1m]) or max_over_time(konductor_pods_blocked{reason="NoOperator"}[1m]))
          and on (cluster) ALERTS{alertname=~"KonductorEtcdRestored|KonductorNoLeader|KonductorCannotWrite|KonductorOperatorNotReady"}
        )
      for: 5m
      labels: {severity: warning}
      annotations:
        summary: 'Jobs or Pods cannot start because of {{ $labels.kind }} {{ $labels.namespace }}/{{ $labels.name }}: {{ $labels.reason }}.'
        description: 'kondctl status --waiting -n {{ $labels.namespace }}'
        runbook: docs/troubleshooting.md#a-job-does-not-start
    - alert: KonductorHolderNotRenewed
      expr: |-
        max by (cluster, kind, namespace, name) (increase(konductor_object_unrenewed_total[15m])) > 0
        or max by (cluster, kind, namespace, name) (max_over_time(konductor_object_holder_expired[1m]))
      labels: {severity: warning}
      annotations:
        summary: 'A claim on {{ $labels.kind }} {{ $labels.namespace }}/{{ $labels.name }} expired although its Pod was running. The Pod has an Event.'
        description: 'kondctl why {{ toLower $labels.kind }}/{{ $labels.name }} -n {{ $labels.namespace }}'
        runbook: docs/troubleshooting.md#a-claim-expired-while-its-pod-was-running

    # Failures and pauses

    # The operator reports this after three failures in a row, and for a Once after one failure.
    - alert: KonductorHoldersFailing
      # A retry that succeeds within a few minutes needs nobody. If the failures pause the object, the next alert replaces this one.
      expr: |-
        max by (cluster, kind, namespace, name) (max_over_time(konductor_object_blocked{cause="HoldersFailing"}[1m]))
        unless on (cluster, kind, namespace, name) konductor_object_blocked{cause="Paused"}
      for: 5m
      labels: {severity: warning}
      annotations:
        summary: 'The last holders of {{ $labels.kind }} {{ $labels.namespace }}/{{ $labels.name }} have all failed.'
        description: 'kondctl why {{ toLower $labels.kind }}/{{ $labels.name }} -n {{ $labels.namespace }}'
        runbook: docs/troubleshooting.md#holders-keep-failing
    - alert: KonductorPausedAfterFailures
      expr: max by (cluster, kind, namespace, name) (max_over_time(konductor_object_blocked{cause="Paused", reason="PausedAfterFailures"}[1m]))
      labels: {severity: warning}
      annotations:
        summary: '{{ $labels.kind }} {{ $labels.namespace }}/{{ $labels.name }} has paused itself, because its last holders have failed. It grants nothing until somebody resumes it.'
        description: 'kondctl why {{ toLower $labels.kind }}/{{ $labels.name }} -n {{ $labels.namespace }}'
        runbook: docs/troubleshooting.md#a-semaphore-or-lease-is-paused
    # The alert is a reminder, so send the severity `info` to a ticket or a chat, and not to a pager.
    - alert: KonductorLongPause
      expr: max by (cluster, kind, namespace, name) (max_over_time(konductor_object_blocked{cause="Paused", reason="PausedByUser"}[1m]))
      for: 1d
      labels: {severity: info}
      annotations:
        summary: 'A user paused {{ $labels.kind }} {{ $labels.namespace }}/{{ $labels.name }} more than a day ago, and it still grants nothing.'
        description: 'kondctl why {{ toLower $labels.kind }}/{{ $labels.name }} -n {{ $labels.namespace }}'
        runbook: docs/troubleshooting.md#a-semaphore-or-lease-is-paused

    # Long waits. These alerts do not begin while another one explains the wait. If they fire already, they go on until
    # the wait ends, also if the object is deleted. Holders that fail explain no wait, because the object still grants.

    # More than 90% of the capacity is in use, and either nothing was granted for five minutes or a claim has waited for 15 minutes.
    - alert: KonductorFull
      # Averages, because a place is free for a moment between two holders. A queue is healthy while it moves and its waits are short.
      expr: |-
        (
          max by (cluster, kind, namespace, name) (avg_over_time(konductor_object_utilization[5m])) > 0.9
            and on (cluster, kind) konductor_kind_info{mode="granted"}
          or max by (cluster, kind, namespace, name) (avg_over_time(konductor_object_in_use[5m]))
            > 0.9 * max by (cluster, kind, namespace, name) (konductor_object_limit)
        )
        and max by (cluster, kind, namespace, name) (avg_over_time(konductor_object_waiting[5m])) > 0
        unless (
          max by (cluster, kind, namespace, name) (increase(konductor_object_grants_total[5m])) > 0
          and max by (cluster, kind, namespace, name) (max_over_time(konductor_object_oldest_wait_seconds[5m])) < 900
        )
        unless on (cluster, kind, namespace, name) (
          max_over_time(konductor_object_blocked{cause!="HoldersFailing"}[1m]) or ALERTS{alertname="KonductorLongWait", alertstate="firing"}
        )
        or max by (cluster, kind, namespace, name) (ALERTS{alertname="KonductorFull", alertstate="firing"})
          and on (cluster, kind, namespace, name) max_over_time(konductor_object_blocked{cause!="HoldersFailing"}[1m])
          and on (cluster, kind, namespace, name) max_over_time(konductor_object_waiting[1m]) > 0
      for: 1h
      labels: {severity: warning}
      annotations:
        summary: '{{ $labels.kind }} {{ $labels.namespace }}/{{ $labels.name }} has been full for an hour, and claims wait.'
        description: 'kondctl why {{ toLower $labels.kind }}/{{ $labels.name }} -n {{ $labels.namespace }}'
        runbook: docs/troubleshooting.md#claims-wait-for-a-long-time
    # The threshold is one hour. To choose another time, change 3600 in the rule.
    - alert: KonductorLongWait
      # The offset finds a KonductorFull that fires, or is about to. After a pause, the queue gets an hour to catch up.
      expr: |-
        max by (cluster, kind, namespace, name) (max_over_time(konductor_object_oldest_wait_seconds[1m])) > 3600
        unless on (cluster, kind) konductor_kind_info{mode="observed"}
        unless on (cluster, kind, namespace, name) (
          (
            max_over_time(konductor_object_blocked{cause!="HoldersFailing"}[1m])
            or max_over_time(konductor_object_blocked{cause="Paused"}[1h])
            or max_over_time(konductor_jobs_blocked[1m])
            or max_over_time(konductor_pods_blocked[1m])
            or ALERTS{alertname="KonductorFull", alertstate="firing"}
            or ALERTS{alertname="KonductorFull"} and ALERTS{alertname="KonductorFull"} offset 50m
          )
          unless on (cluster, kind, namespace, name) ALERTS{alertname="KonductorLongWait", alertstate="firing"}
        )
        or max by (cluster, kind, namespace, name) (ALERTS{alertname="KonductorLongWait", alertstate="firing"})
          and on (cluster, kind, namespace, name) (konductor_jobs_blocked{cause="NotFound"} or konductor_pods_blocked{cause="NotFound"})
      labels: {severity: warning}
      annotations:
        summary: 'A claim on {{ $labels.kind }} {{ $labels.namespace }}/{{ $labels.name }} has waited {{ if gt $value 1.0 }}{{ humanizeDuration $value }}{{ else }}too long{{ end }}.'
        description: 'kondctl why {{ toLower $labels.kind }}/{{ $labels.name }} -n {{ $labels.namespace }}'
        runbook: docs/troubleshooting.md#claims-wait-for-a-long-time
    # The alert covers Gates, and Jobs or Pods with `after`. The threshold is one day. To choose another time, change 86400 in the rule.
    - alert: KonductorLongClosed
      expr: |-
        max by (cluster, kind, namespace, name) (
          max_over_time(konductor_object_oldest_wait_seconds[1m]) and on (cluster, kind) konductor_kind_info{mode="observed"}
          or max_over_time(konductor_jobs_dependency_wait_seconds[1m])
          or max_over_time(konductor_pods_dependency_wait_seconds[1m])
        ) > 86400
        unless on (cluster, kind, namespace, name) (
          max_over_time(konductor_object_blocked[1m])
          unless on (cluster, kind, namespace, name) ALERTS{alertname="KonductorLongClosed", alertstate="firing"}
        )
        or max by (cluster, kind, namespace, name) (ALERTS{alertname="KonductorLongClosed", alertstate="firing"})
          and on (cluster, kind, namespace, name) (konductor_jobs_blocked{cause="NotFound"} or konductor_pods_blocked{cause="NotFound"})
      labels: {severity: warning}
      annotations:
        summary: '{{ $labels.kind }} {{ $labels.namespace }}/{{ $labels.name }} has waited {{ if gt $value 1.0 }}{{ humanizeDuration $value }}{{ else }}too long{{ end }} for its conditions.'
        description: 'kondctl why {{ toLower $labels.kind }}/{{ $labels.name }} -n {{ $labels.namespace }}'
        runbook: docs/troubleshooting.md#a-gate-does-not-open

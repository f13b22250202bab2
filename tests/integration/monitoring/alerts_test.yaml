# For `promtool test rules`, beside rules.yaml: when each alert fires, and when it does not.
rule_files: [rules.yaml]
evaluation_interval: 1m
tests:
- name: nobody leads, and then nobody is scraped
  interval: 1m
  input_series:
  - {series: 'konductor_leading{pod="a"}', values: '1+0x10 0+0x10 _x10'}
  - {series: 'konductor_leading{pod="b"}', values: '0+0x20 _x10'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="KonductorNoLeader", alertstate="firing"})', eval_time: 10m, exp_samples: []}
  - {expr: 'count(ALERTS{alertname="KonductorNoLeader", alertstate="firing"})', eval_time: 15m, exp_samples: [{value: 1}]}
  - {expr: 'count(ALERTS{alertname="KonductorNoLeader", alertstate="firing"})', eval_time: 30m, exp_samples: [{value: 1}]}

- name: two replicas lead
  interval: 1m
  input_series:
  - {series: 'konductor_leading{instance="a"}', values: '1+0x10'}
  - {series: 'konductor_leading{instance="b"}', values: '0+0x5 1+0x5'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="KonductorNoLeader", alertstate="firing"})', eval_time: 5m, exp_samples: []}
  - {expr: 'count(ALERTS{alertname="KonductorNoLeader", alertstate="firing"})', eval_time: 8m, exp_samples: [{value: 1}]}

- name: one is full and claims wait; one is full and nobody waits; one has room; one is paused
  interval: 1m
  input_series:
  - {series: 'konductor_object_in_use{kind="S", namespace="n", name="full"}', values: '5+0x50 4 5+0x50'}
  - {series: 'konductor_object_limit{kind="S", namespace="n", name="full"}', values: '5+0x101'}
  - {series: 'konductor_object_waiting{kind="S", namespace="n", name="full"}', values: '2+0x101'}
  - {series: 'konductor_object_in_use{kind="S", namespace="n", name="enough"}', values: '5+0x101'}
  - {series: 'konductor_object_limit{kind="S", namespace="n", name="enough"}', values: '5+0x101'}
  - {series: 'konductor_object_waiting{kind="S", namespace="n", name="enough"}', values: '0+0x101'}
  - {series: 'konductor_object_in_use{kind="S", namespace="n", name="room"}', values: '3+0x101'}
  - {series: 'konductor_object_limit{kind="S", namespace="n", name="room"}', values: '5+0x101'}
  - {series: 'konductor_object_waiting{kind="S", namespace="n", name="room"}', values: '1+0x101'}
  - {series: 'konductor_object_in_use{kind="S", namespace="n", name="paused"}', values: '0+0x101'}
  - {series: 'konductor_object_limit{kind="S", namespace="n", name="paused"}', values: '0+0x101'}
  - {series: 'konductor_object_waiting{kind="S", namespace="n", name="paused"}', values: '9+0x101'}
  promql_expr_test:
  - {expr: 'count by (name) (ALERTS{alertname="KonductorFull", alertstate="firing"})', eval_time: 55m, exp_samples: []}
  - expr: count by (name) (ALERTS{alertname="KonductorFull", alertstate="firing"})
    eval_time: 65m
    exp_samples: [{labels: '{name="full"}', value: 1}]

- name: claims of one object wait for long, those of another do not
  interval: 1m
  input_series:
  - {series: 'konductor_object_oldest_wait_seconds{kind="S", namespace="n", name="long"}', values: '0+60x70'}
  - {series: 'konductor_object_oldest_wait_seconds{kind="S", namespace="n", name="short"}', values: '0+60x50 0+60x20'}
  promql_expr_test:
  - {expr: 'count by (name) (ALERTS{alertname="KonductorLongWait", alertstate="firing"})', eval_time: 60m, exp_samples: []}
  - expr: count by (name) (ALERTS{alertname="KonductorLongWait", alertstate="firing"})
    eval_time: 62m
    exp_samples: [{labels: '{name="long"}', value: 1}]

- name: a holder was not renewed, and another operator takes over later
  interval: 1m
  input_series:
  - {series: 'konductor_object_unrenewed_total{pod="a", kind="S", namespace="n", name="q"}', values: '7+0x10 8+0x20'}
  - {series: 'konductor_object_unrenewed_total{pod="b", kind="S", namespace="n", name="q"}', values: '_x31 0+0x20'}
  promql_expr_test:
  - {expr: 'count by (name) (ALERTS{alertname="KonductorHolderNotRenewed", alertstate="firing"})', eval_time: 10m, exp_samples: []}
  - expr: count by (name) (ALERTS{alertname="KonductorHolderNotRenewed", alertstate="firing"})
    eval_time: 12m
    exp_samples: [{labels: '{name="q"}', value: 1}]
  - {expr: 'count by (name) (ALERTS{alertname="KonductorHolderNotRenewed", alertstate="firing"})', eval_time: 40m, exp_samples: []}

- name: a Pod runs for an hour after its claim has expired, and another operator takes over meanwhile
  interval: 1m
  input_series:
  - {series: 'konductor_object_unrenewed_total{pod="a", kind="S", namespace="n", name="q"}', values: '0 1+0x28 stale'}
  - {series: 'konductor_object_holder_expired{pod="a", kind="S", namespace="n", name="q"}', values: '_ 1+0x28 stale'}
  - {series: 'konductor_object_holder_expired{pod="b", kind="S", namespace="n", name="q"}', values: '_x30 1+0x30 stale'}
  promql_expr_test:
  - expr: count by (name) (ALERTS{alertname="KonductorHolderNotRenewed", alertstate="firing"})
    eval_time: 30m
    exp_samples: [{labels: '{name="q"}', value: 1}]
  - expr: count by (name) (ALERTS{alertname="KonductorHolderNotRenewed", alertstate="firing"})
    eval_time: 60m
    exp_samples: [{labels: '{name="q"}', value: 1}]
  - {expr: 'count by (name) (ALERTS{alertname="KonductorHolderNotRenewed", alertstate="firing"})', eval_time: 63m, exp_samples: []}

- name: one replica of `konductor pods` takes three minutes to start, and later stops being ready
  interval: 1m
  input_series:
  - {series: 'konductor_pods_synced{pod="a"}', values: '0+0x3 1+0x6 0+0x10'}
  - {series: 'konductor_pods_synced{pod="b"}', values: '1+0x21'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="KonductorPodsNotReady", alertstate="firing"})', eval_time: 3m, exp_samples: []}
  - {expr: 'count(ALERTS{alertname="KonductorPodsNotReady", alertstate="firing"})', eval_time: 20m, exp_samples: [{value: 1}]}

- name: controllers are silent for ten minutes, and then renew again; those of another kind always renew
  interval: 1m
  input_series:
  - {series: 'konductor_unattended_claims{pod="a", kind="S"}', values: '0+0x10 3+0x10 0+0x10'}
  - {series: 'konductor_unattended_claims{pod="b", kind="S"}', values: '0+0x31'}
  - {series: 'konductor_unattended_claims{pod="a", kind="L"}', values: '0+0x31'}
  promql_expr_test:
  - {expr: 'count by (kind) (ALERTS{alertname="KonductorControllerSilent", alertstate="firing"})', eval_time: 10m, exp_samples: []}
  - expr: count by (kind) (ALERTS{alertname="KonductorControllerSilent", alertstate="firing"})
    eval_time: 12m
    exp_samples: [{labels: '{kind="S"}', value: 1}]
  - {expr: 'count by (kind) (ALERTS{alertname="KonductorControllerSilent", alertstate="firing"})', eval_time: 25m, exp_samples: []}

# The next tests look at all alerts that fire, so they also show that one cause is one alert.
- name: the leader may not write one object and later three, is not ready, and a Job gets no answer
  interval: 1m
  input_series:
  - &leader {series: 'konductor_leading{pod="a"}', values: '1+0x120'}
  - {series: 'konductor_synced{pod="a"}', values: '0+0x80 1+0x10'}
  - {series: 'konductor_object_blocked{kind="S", namespace="n", name="q", cause="CannotWrite"}', values: '1+0x80'}
  - {series: 'konductor_object_blocked{kind="S", namespace="n", name="a", cause="CannotWrite"}', values: '_x5 1+0x75'}
  - {series: 'konductor_object_blocked{kind="P", namespace="m", name="z", cause="CannotWrite"}', values: '_x6 1+0x74'}
  - {series: 'konductor_object_oldest_wait_seconds{kind="S", namespace="n", name="q"}', values: '0+60x80 0+0x10'}
  - {series: 'konductor_jobs_blocked{kind="Job", namespace="n", name="j", cause="Other", reason="NoOperator"}', values: '1+0x80'}
  promql_expr_test:
  - {expr: &firing 'count by (alertname, name) (ALERTS{alertstate="firing"})', eval_time: 1m, exp_samples: []}
  - {expr: *firing, eval_time: 3m, exp_samples: [{labels: '{alertname="KonductorCannotWrite", name="q"}', value: 1}]}
  - {expr: *firing, eval_time: 75m, exp_samples: [{labels: '{alertname="KonductorCannotWrite", name="q"}', value: 1}]}
  - {expr: *firing, eval_time: 85m, exp_samples: []}
  alert_rule_test:
  - alertname: KonductorCannotWrite
    eval_time: 10m
    exp_alerts:
    - exp_labels: {severity: critical, kind: S, namespace: "n", name: q}
      exp_annotations:
        summary: The API server refuses the operator's writes, so S n/q does not serve. The operator's log says why.
        description: 'Objects that are affected: 3.'
        runbook: docs/troubleshooting.md#the-operator-may-not-write

- name: etcd is restored, so all programs stop until somebody lets them resume
  interval: 1m
  input_series:
  - {series: 'konductor_etcd_restored{pod="a"}', values: &restored '0+0x2 1+0x10 0+0x5'}
  - {series: 'konductor_etcd_restored{pod="b"}', values: *restored}
  - {series: 'konductor_leading{pod="a"}', values: &stopped '1+0x2 0+0x10 1+0x5'}
  - {series: 'konductor_synced{pod="a"}', values: *stopped}
  - {series: 'konductor_jobs_leading{pod="b"}', values: *stopped}
  - {series: 'konductor_jobs_synced{pod="b"}', values: *stopped}
  - {series: 'konductor_pods_leading{pod="c"}', values: *stopped}
  - {series: 'konductor_pods_synced{pod="c"}', values: *stopped}
  promql_expr_test:
  - {expr: *firing, eval_time: 2m, exp_samples: []}
  - {expr: *firing, eval_time: 3m, exp_samples: [{labels: '{alertname="KonductorEtcdRestored"}', value: 1}]}
  - {expr: *firing, eval_time: 12m, exp_samples: [{labels: '{alertname="KonductorEtcdRestored"}', value: 1}]}
  - {expr: *firing, eval_time: 16m, exp_samples: []}

- name: a replica of the operator and one of `konductor jobs` are not ready
  interval: 1m
  input_series:
  - *leader
  - {series: 'konductor_synced{pod="b"}', values: '0+0x10'}
  - {series: 'konductor_jobs_synced{pod="c"}', values: '0+0x10'}
  promql_expr_test:
  - {expr: *firing, eval_time: 3m, exp_samples: []}
  - expr: *firing
    eval_time: 8m
    exp_samples: [{labels: '{alertname="KonductorOperatorNotReady"}', value: 1}, {labels: '{alertname="KonductorJobsNotReady"}', value: 1}]

- name: each cause has its alert, also while the leader changes; a broken plugin has one for all its objects
  interval: 1m
  input_series:
  - *leader
  - {series: 'konductor_object_blocked{pod="a", kind="S", namespace="n", name="lost", cause="HolderUnreachable"}', values: '1+0x8 stale'}
  - {series: 'konductor_object_blocked{pod="b", kind="S", namespace="n", name="lost", cause="HolderUnreachable"}', values: '_x10 1+0x5'}
  - {series: 'konductor_object_blocked{kind="S", namespace="n", name="typo", cause="NotFound"}', values: '1+0x15'}
  - {series: 'konductor_jobs_blocked{kind="S", namespace="n", name="typo", cause="NotFound"}', values: '4+0x15'}
  - {series: 'konductor_pods_blocked{kind="S", namespace="n", name="typo", cause="NotFound"}', values: '9+0x15'}
  - {series: 'konductor_object_blocked{kind="G", namespace="n", name="bad", cause="NotReady", reason="InvalidSpec"}', values: '1+0x15'}
  - {series: 'konductor_object_blocked{kind="G", namespace="n", name="worse", cause="NotReady", reason="InvalidSpec"}', values: '1+0x15'}
  - {series: 'konductor_jobs_blocked{kind="G", namespace="n", name="bad", cause="Other", reason="InvalidSpec"}', values: '1+0x15'}
  - {series: 'konductor_object_blocked{kind="L", namespace="n", name="one", cause="NotReady", reason="PluginQuarantined"}', values: '1+0x15'}
  - {series: 'konductor_object_blocked{kind="L", namespace="n", name="also", cause="NotReady", reason="PluginQuarantined"}', values: '_ 1+0x14'}
  - {series: 'konductor_pods_blocked{kind="Pod", namespace="n", name="egg", cause="Deadlock"}', values: '2+0x15'}
  - {series: 'konductor_jobs_blocked{kind="G", namespace="n", name="failed", cause="Failed"}', values: '5+0x15'}
  - {series: 'konductor_jobs_blocked{kind="Job", namespace="n", name="wrong", cause="Other", reason="InvalidRequest"}', values: '1+0x15'}
  - {series: 'konductor_pods_blocked{kind="Pod", namespace="n", name="web", cause="Other", reason="StartRefused", message="denied"}', values: '3+0x15'}
  - {series: 'konductor_jobs_not_started_seconds{namespace="n", name="image", reason="ImagePullBackOff"}', values: '_ 600+60x14'}
  - {series: 'konductor_pods_not_started_seconds{namespace="n", name="huge", reason="Unschedulable"}', values: '_ 600+60x14'}
  alert_rule_test:
  - alertname: KonductorHolderNotStarted
    eval_time: 10m
    exp_alerts:
    - exp_labels: {severity: warning, kind: Job, namespace: "n", name: image, reason: ImagePullBackOff}
      exp_annotations:
        summary: 'Job n/image holds a claim, but none of its containers has started: ImagePullBackOff'
        description: kondctl why job/image -n n
        runbook: docs/troubleshooting.md#a-holder-never-starts
    - exp_labels: {severity: warning, kind: Pod, namespace: "n", name: huge, reason: Unschedulable}
      exp_annotations:
        summary: 'Pod n/huge holds a claim, but none of its containers has started: Unschedulable'
        description: kondctl why pod/huge -n n
        runbook: docs/troubleshooting.md#a-holder-never-starts
  - alertname: KonductorStartRefused
    eval_time: 10m
    exp_alerts:
    - exp_labels: {severity: warning, kind: Pod, namespace: "n", name: web, message: denied}
      exp_annotations:
        summary: 'Pod n/web cannot start: denied'
        description: kondctl why pod/web -n n
        runbook: docs/troubleshooting.md#the-api-server-refuses-the-start
  promql_expr_test:
  - {expr: *firing, eval_time: 1m, exp_samples: []}
  - expr: *firing
    eval_time: 10m
    exp_samples:
    - {labels: '{alertname="KonductorHolderUnreachable", name="lost"}', value: 1}
    - {labels: '{alertname="KonductorObjectMissing", name="typo"}', value: 1}
    - {labels: '{alertname="KonductorObjectNotReady", name="bad"}', value: 1}
    - {labels: '{alertname="KonductorObjectNotReady", name="worse"}', value: 1}
    - {labels: '{alertname="KonductorObjectNotReady", name="one"}', value: 1}
    - {labels: '{alertname="KonductorDeadlock", name="egg"}', value: 1}
    - {labels: '{alertname="KonductorDependencyFailed", name="failed"}', value: 1}
    - {labels: '{alertname="KonductorStartRefused", name="web"}', value: 1}
    - {labels: '{alertname="KonductorHolderNotStarted", name="image"}', value: 1}
    - {labels: '{alertname="KonductorHolderNotStarted", name="huge"}', value: 1}
    - {labels: '{alertname="KonductorWorkloadStuck", name="wrong"}', value: 1}
  - {expr: *firing, eval_time: 18m, exp_samples: []}

- name: a full object is deleted and created again; a full queue moves; a kind that counts is never full
  interval: 1m
  input_series:
  - *leader
  - {series: 'konductor_kind_info{kind="P", mode="granted"}', values: '1+0x120'}
  - {series: 'konductor_object_utilization{kind="P", namespace="n", name="q"}', values: '1+0x80 stale'}
  - {series: 'konductor_object_grants_total{kind="P", namespace="n", name="q"}', values: '0 1+0x79 stale'}
  - {series: 'konductor_object_waiting{kind="P", namespace="n", name="q"}', values: '1+0x100 0+0x20'}
  - {series: 'konductor_object_oldest_wait_seconds{kind="P", namespace="n", name="q"}', values: '0+60x100 0+0x20'}
  - {series: 'konductor_object_blocked{kind="P", namespace="n", name="q", cause="NotFound"}', values: '_x81 1+0x19'}
  - {series: 'konductor_object_utilization{kind="P", namespace="n", name="busy"}', values: '1+0x120'}
  - {series: 'konductor_object_grants_total{kind="P", namespace="n", name="busy"}', values: '0+3x120'}
  - {series: 'konductor_object_waiting{kind="P", namespace="n", name="busy"}', values: '9+0x120'}
  - {series: 'konductor_object_oldest_wait_seconds{kind="P", namespace="n", name="busy"}', values: '180+0x120'}
  - {series: 'konductor_object_utilization{kind="B", namespace="n", name="almost"}', values: '0.95+0x120'}
  - {series: 'konductor_object_waiting{kind="B", namespace="n", name="almost"}', values: '19+0x120'}
  promql_expr_test:
  - {expr: *firing, eval_time: 62m, exp_samples: []}
  - {expr: *firing, eval_time: 70m, exp_samples: [{labels: '{alertname="KonductorFull", name="q"}', value: 1}]}
  - expr: *firing
    eval_time: 99m
    exp_samples: [{labels: '{alertname="KonductorFull", name="q"}', value: 1}, {labels: '{alertname="KonductorObjectMissing", name="q"}', value: 1}]
  - {expr: *firing, eval_time: 105m, exp_samples: []}

- name: an object without claims, a second one behind it, and a Job wait for a day
  interval: 1m
  input_series:
  - *leader
  - {series: 'konductor_kind_info{kind="G", mode="observed"}', values: '1+0x70'}
  - {series: 'konductor_object_oldest_wait_seconds{kind="G", namespace="n", name="g"}', values: '86000+60x10 0+0x5'}
  - {series: 'konductor_object_oldest_wait_seconds{kind="G", namespace="n", name="behind"}', values: '86000+60x10 0+0x5'}
  - {series: 'konductor_object_blocked{kind="G", namespace="n", name="behind", cause="Dependency"}', values: '1+0x10'}
  - {series: 'konductor_jobs_dependency_wait_seconds{kind="Job", namespace="n", name="j"}', values: '86000+60x10'}
  promql_expr_test:
  - {expr: *firing, eval_time: 5m, exp_samples: []}
  - expr: *firing
    eval_time: 9m
    exp_samples: [{labels: '{alertname="KonductorLongClosed", name="g"}', value: 1}, {labels: '{alertname="KonductorLongClosed", name="j"}', value: 1}]
  - {expr: *firing, eval_time: 14m, exp_samples: []}

- name: holders fail, a retry succeeds, and failures pause an object until it is resumed
  interval: 1m
  input_series:
  - *leader
  - {series: 'konductor_object_blocked{kind="S", namespace="n", name="failing", cause="HoldersFailing"}', values: '1+0x15 stale'}
  - {series: 'konductor_object_blocked{kind="O", namespace="n", name="retried", cause="HoldersFailing"}', values: '1+0x2 stale'}
  - {series: 'konductor_object_blocked{kind="S", namespace="n", name="stops", cause="HoldersFailing"}', values: '1+0x9 stale'}
  - {series: 'konductor_object_blocked{kind="S", namespace="n", name="stops", cause="Paused", reason="PausedAfterFailures"}', values: '_x10 1+0x5 stale'}
  promql_expr_test:
  - {expr: *firing, eval_time: 4m, exp_samples: []}
  - expr: *firing
    eval_time: 7m
    exp_samples: [{labels: '{alertname="KonductorHoldersFailing", name="failing"}', value: 1}, {labels: '{alertname="KonductorHoldersFailing", name="stops"}', value: 1}]
  - expr: *firing
    eval_time: 10m
    exp_samples: [{labels: '{alertname="KonductorHoldersFailing", name="failing"}', value: 1}, {labels: '{alertname="KonductorPausedAfterFailures", name="stops"}', value: 1}]
  - {expr: *firing, eval_time: 18m, exp_samples: []}

- name: failures hide no long wait; a pause by a user fires nothing, also while its queue catches up
  interval: 1m
  input_series:
  - *leader
  - {series: 'konductor_kind_info{kind="S", mode="granted"}', values: '1+0x120'}
  - {series: 'konductor_object_blocked{kind="S", namespace="n", name="long", cause="HoldersFailing"}', values: '1+0x120'}
  - {series: 'konductor_object_oldest_wait_seconds{kind="S", namespace="n", name="long"}', values: '0+60x120'}
  - {series: 'konductor_object_blocked{kind="S", namespace="n", name="full", cause="HoldersFailing"}', values: '1+0x120'}
  - {series: 'konductor_object_utilization{kind="S", namespace="n", name="full"}', values: '1+0x120'}
  - {series: 'konductor_object_waiting{kind="S", namespace="n", name="full"}', values: '1+0x120'}
  - {series: 'konductor_object_blocked{kind="S", namespace="n", name="paused", cause="Paused", reason="PausedByUser"}', values: '1+0x80 stale'}
  - {series: 'konductor_object_utilization{kind="S", namespace="n", name="paused"}', values: '1+0x120'}
  - {series: 'konductor_object_waiting{kind="S", namespace="n", name="paused"}', values: '9+0x120'}
  - {series: 'konductor_object_oldest_wait_seconds{kind="S", namespace="n", name="paused"}', values: '0+60x120'}
  promql_expr_test:
  - expr: *firing
    eval_time: 75m
    exp_samples: &only_failures
    - {labels: '{alertname="KonductorHoldersFailing", name="long"}', value: 1}
    - {labels: '{alertname="KonductorLongWait", name="long"}', value: 1}
    - {labels: '{alertname="KonductorHoldersFailing", name="full"}', value: 1}
    - {labels: '{alertname="KonductorFull", name="full"}', value: 1}
  - {expr: *firing, eval_time: 100m, exp_samples: *only_failures}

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

- name: no `konductor jobs` leads, then none is scraped, and a day later it counts as uninstalled
  interval: 1m
  input_series:
  - {series: 'konductor_jobs_leading{pod="a"}', values: '1+0x10 0+0x10'}
  - {series: 'konductor_jobs_leading{pod="b"}', values: '0+0x20'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="KonductorJobsNoLeader", alertstate="firing"})', eval_time: 10m, exp_samples: []}
  - {expr: 'count(ALERTS{alertname="KonductorJobsNoLeader", alertstate="firing"})', eval_time: 15m, exp_samples: [{value: 1}]}
  - {expr: 'count(ALERTS{alertname="KonductorJobsNoLeader", alertstate="firing"})', eval_time: 23h, exp_samples: [{value: 1}]}
  - {expr: 'count(ALERTS{alertname="KonductorJobsNoLeader", alertstate="firing"})', eval_time: 25h, exp_samples: []}

- name: no `konductor pods` leads, then none is scraped, and a day later it counts as uninstalled
  interval: 1m
  input_series:
  - {series: 'konductor_pods_leading{pod="a"}', values: '1+0x10 0+0x10'}
  - {series: 'konductor_pods_leading{pod="b"}', values: '0+0x20'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertname="KonductorPodsNoLeader", alertstate="firing"})', eval_time: 10m, exp_samples: []}
  - {expr: 'count(ALERTS{alertname="KonductorPodsNoLeader", alertstate="firing"})', eval_time: 15m, exp_samples: [{value: 1}]}
  - {expr: 'count(ALERTS{alertname="KonductorPodsNoLeader", alertstate="firing"})', eval_time: 23h, exp_samples: [{value: 1}]}
  - {expr: 'count(ALERTS{alertname="KonductorPodsNoLeader", alertstate="firing"})', eval_time: 25h, exp_samples: []}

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

# Like alerts_test.yaml, for what takes a day. The long interval keeps the test quick.
rule_files: [rules.yaml]
evaluation_interval: 10m
tests:
- name: neither `konductor jobs` nor `konductor pods` leads, then none is scraped, and a day later they count as uninstalled
  interval: 1m
  input_series:
  - {series: 'konductor_jobs_leading{pod="a"}', values: '1+0x10 0+0x30'}
  - {series: 'konductor_jobs_leading{pod="b"}', values: '0+0x40'}
  - {series: 'konductor_pods_leading{pod="c"}', values: '1+0x10 0+0x30'}
  - {series: 'konductor_pods_leading{pod="d"}', values: '0+0x40'}
  promql_expr_test:
  - {expr: &firing 'count by (alertname) (ALERTS{alertname=~"Konductor.+NoLeader", alertstate="firing"})', eval_time: 10m, exp_samples: []}
  - expr: *firing
    eval_time: 30m
    exp_samples: &both [{labels: '{alertname="KonductorJobsNoLeader"}', value: 1}, {labels: '{alertname="KonductorPodsNoLeader"}', value: 1}]
  - {expr: *firing, eval_time: 23h, exp_samples: *both}
  - {expr: *firing, eval_time: 25h, exp_samples: []}

- name: claims wait for a closed Window for a night, and for another Window that never opens again
  interval: 1m
  input_series:
  - {series: 'konductor_leading{pod="a"}', values: '1+0x800'}
  - {series: 'konductor_kind_info{kind="Window", mode="granted"}', values: '1+0x800'}
  # The wait counts only from the opening, after twelve hours.
  - {series: 'konductor_object_oldest_wait_seconds{kind="Window", namespace="n", name="nights"}', values: '0+0x719 1 0+0x79'}
  - {series: 'konductor_object_waiting{kind="Window", namespace="n", name="nights"}', values: '40+0x720 0+0x79'}
  - {series: 'konductor_object_grants_total{kind="Window", namespace="n", name="nights"}', values: '0+0x720 40+0x79'}
  - {series: 'konductor_object_in_use{kind="Window", namespace="n", name="nights"}', values: '0+0x800'}
  - {series: 'konductor_object_utilization{kind="Window", namespace="n", name="nights"}', values: '0+0x800'}
  - {series: 'konductor_object_oldest_wait_seconds{kind="Window", namespace="n", name="never"}', values: '0+0x800'}
  - {series: 'konductor_object_waiting{kind="Window", namespace="n", name="never"}', values: '1+0x800'}
  - {series: 'konductor_object_blocked{kind="Window", namespace="n", name="never", cause="NotReady", reason="NeverOpens"}', values: '1+0x800'}
  promql_expr_test:
  - expr: count by (alertname, name) (count_over_time(ALERTS{alertstate="firing"}[13h]))
    eval_time: 13h
    exp_samples: [{labels: '{alertname="KonductorObjectNotReady", name="never"}', value: 1}]

- name: a pause by a user is forgotten
  interval: 1m
  input_series:
  - {series: 'konductor_leading{pod="a"}', values: '1+0x1500'}
  - {series: 'konductor_object_blocked{kind="S", namespace="n", name="db", cause="Paused", reason="PausedByUser"}', values: '1+0x1500'}
  - {series: 'konductor_object_oldest_wait_seconds{kind="S", namespace="n", name="db"}', values: '0+60x1500'}
  promql_expr_test:
  - {expr: &severities 'count by (alertname, severity) (ALERTS{alertstate="firing"})', eval_time: 23h, exp_samples: []}
  - {expr: *severities, eval_time: 25h, exp_samples: [{labels: '{alertname="KonductorLongPause", severity="info"}', value: 1}]}

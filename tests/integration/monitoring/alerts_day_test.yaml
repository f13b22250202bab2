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

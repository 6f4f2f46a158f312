# Unit tests of the alerts that need a coarse clock.
rule_files: [../../../../../docs/dashboards/alerts.yml]
evaluation_interval: 3h
tests:
  - name: the exporter's alerts last as long as their cause, and that for vanished series ends after a day
    interval: 3h
    input_series:
      - { series: 'sekali_healthy{job="sekali-console", scope="system"}', values: 0x10 }
      - { series: 'sekali_problems{job="sekali-console", kind="absent", consumer="stock"}', values: 1x10 }
      - { series: 'sekali_problems{job="sekali-console", kind="dead_letters", consumer="stock"}', values: 1x10 }
      - { series: 'sekali_paused{job="old", consumer="retired", cause="operator"}', values: 0 stale }
    promql_expr_test:
      - expr: &firing count by (alertname, consumer) (ALERTS{alertstate="firing"})
        eval_time: 21h
        exp_samples:
          - &absent { labels: '{alertname="SekaliServiceAbsent", consumer="stock"}', value: 1 }
          - &letters { labels: '{alertname="SekaliDeadLetters", consumer="stock"}', value: 1 }
          - { labels: '{alertname="SekaliServiceAbsent", consumer="retired"}', value: 1 }
      - { expr: *firing, eval_time: 30h, exp_samples: [*absent, *letters] }

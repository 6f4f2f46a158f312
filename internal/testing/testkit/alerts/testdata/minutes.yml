# Unit tests of the alerts, for "promtool test rules". Each expects all alerts that fire at its time.
rule_files: [../../../../../docs/dashboards/alerts.yml]
evaluation_interval: 30s
tests:
  - name: a service that is scaled to zero has one alert, from the exporter, until it returns
    interval: 1m
    input_series:
      - { series: 'sekali_healthy{job="sekali-console", scope="system"}', values: 1x1 0x6 1x1 }
      - { series: 'sekali_queue_instances{job="sekali-console", service="shop", consumer="stock"}', values: 1x1 0x6 1x1 }
      - { series: 'sekali_problems{job="sekali-console", kind="absent", service="shop", consumer="stock"}', values: _x2 1x6 stale }
      - { series: 'sekali_paused{job="shop", consumer="stock", cause="operator"}', values: 0x1 stale _x6 0x1 }
      - { series: 'sekali_paused{job="shop", consumer="endpoint", cause="operator"}', values: 0x1 stale _x6 0x1 }
      - { series: 'sekali_healthy{job="shop", scope="service"}', values: 1x1 stale _x6 1x1 }
    promql_expr_test:
      - &none { expr: 'count by (alertname, source) (ALERTS{alertstate="firing"})', eval_time: 3m, exp_samples: [] }
      - { <<: *none, eval_time: 8m, exp_samples: [{ labels: '{alertname="SekaliServiceAbsent", source="health"}', value: 1 }] }
      - { <<: *none, eval_time: 9m }

  - name: without the exporter, a service is absent when its series have vanished
    interval: 1m
    input_series:
      - { series: 'sekali_paused{job="pods", instance="a", consumer="stock", cause="operator"}', values: 0x1 stale }
      - { series: 'sekali_paused{job="pods", instance="b", consumer="mail", cause="operator"}', values: 0x6 }
      - { series: 'sekali_paused{job="pods", instance="c", consumer="retired", cause="operator"}', values: 0 1 stale }
      - { series: 'sekali_healthy{job="producer", scope="service"}', values: 1x1 stale }
    alert_rule_test:
      - eval_time: 5m
        alertname: SekaliServiceAbsent
        exp_alerts:
          - exp_labels: { job: pods, consumer: stock, severity: critical, source: process, kind: absent }
            exp_annotations:
              summary: 'stock is absent: no instance reports its metrics'
              description: &start Start the service, or repair its scrape. The alert ends after a day, so silence it if the consumer is retired.
          - exp_labels: { job: producer, severity: critical, source: process, kind: absent }
            exp_annotations: { summary: 'producer is absent: no instance reports its metrics', description: *start }

  - name: a deploy is no absence, even with a gap or under another job
    interval: 1m
    input_series:
      - { series: 'sekali_paused{job="shop", instance="old", consumer="stock", cause="operator"}', values: 0 stale }
      - { series: 'sekali_paused{job="shop-v2", instance="new", consumer="stock", cause="operator"}', values: _x3 0x3 }
      - { series: 'sekali_healthy{job="sekali-console", scope="system"}', values: 1x6 }
      - { series: 'sekali_problems{job="sekali-console", kind="absent", consumer="mail"}', values: _ 1 1 stale }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertstate="firing"}[10m])', eval_time: 6m, exp_samples: [] }

  - name: an exporter that is gone or never answers has one alert
    interval: 1m
    input_series:
      - { series: 'sekali_healthy{job="pods", instance="console", scope="system"}', values: 1 stale }
      - { series: 'sekali_queue_instances{job="pods", instance="console", consumer="stock"}', values: 1 stale }
      - { series: 'sekali_healthy{job="pods", instance="shop", scope="service"}', values: 1x5 }
      - { series: 'up{job="sekali-console"}', values: 0x5 }
    promql_expr_test:
      - <<: *none
        eval_time: 5m
        exp_samples: [{ labels: '{alertname="SekaliExporterDown", source="health"}', value: 2 }]

  - name: the alert for dead letters lasts while they wait, also over a failed scrape, and ends with the redrive
    interval: 1m
    input_series:
      - { series: 'sekali_dead_letters_total{job="shop", consumer="stock", cause="handler"}', values: 0 3x14 }
      - { series: 'sekali_healthy{job="sekali-console", scope="system"}', values: 1 0x4 stale 0x6 1 }
      - { series: 'sekali_problems{job="sekali-console", kind="dead_letters", consumer="stock"}', values: _ 1x4 stale 1x6 stale }
    promql_expr_test:
      - expr: 'count by (alertname, source) (count_over_time(ALERTS{alertstate="firing"}[20m]) == 26)'
        eval_time: 14m
        exp_samples: &letters [{ labels: '{alertname="SekaliDeadLetters", source="health"}', value: 1 }]
      - { <<: *none, eval_time: 5m, exp_samples: *letters }
      - { <<: *none, eval_time: 14m }

  - name: a quick redrive ends the alert at once, and without a count the counter alerts
    interval: 1m
    input_series:
      - { series: 'sekali_healthy{job="shop", scope="service"}', values: 1x4 }
      - { series: 'sekali_dead_letters_total{job="shop", consumer="counted", cause="handler"}', values: 0 1x3 }
      - { series: 'sekali_queue_dead_letters{job="shop", consumer="counted", state="uncollected"}', values: 0x4 }
      - { series: 'sekali_dead_letters_total{job="shop", consumer="collected", cause="handler"}', values: 0 1x3 }
      - { series: 'sekali_problems{job="shop", kind="dead_letters", consumer="collected"}', values: _ 1 stale }
      - { series: 'sekali_dead_letters_total{job="shop", consumer="uncounted", cause="handler"}', values: 0 1x3 }
    promql_expr_test:
      - expr: 'count by (alertname, consumer) (ALERTS{alertstate="firing"})'
        eval_time: 4m
        exp_samples: [{ labels: '{alertname="SekaliDeadLetters", consumer="uncounted"}', value: 1 }]

  - name: a third of the messages failing alerts within two minutes, and ends after the fix
    interval: 30s
    input_series:
      - { series: 'sekali_messages_total{job="shop", consumer="stock", outcome="processed"}', values: 0+90x6 600+60x5 990+90x5 }
      - { series: 'sekali_delayed_total{job="shop", consumer="stock", cause="handler"}', values: 0x6 30+30x5 180x5 }
      - { series: 'sekali_messages_total{job="mail", consumer="mail", outcome="processed"}', values: 0+90x6 600+60x5 990+90x5 }
      - { series: 'sekali_delayed_total{job="mail", consumer="mail", cause="handler"}', values: 0x6 30+30x5 180x5 }
      - { series: 'sekali_healthy{job="mail", scope="service"}', values: 1x18 }
      - { series: 'sekali_queue_messages_per_second{job="mail", consumer="mail", outcome="failed"}', values: 1x18 }
      - { series: 'sekali_problems{job="mail", kind="failing", consumer="mail"}', values: _x8 1x6 stale }
    promql_expr_test:
      - { <<: *none, eval_time: 3m }
      - <<: *none
        eval_time: 4m30s
        exp_samples:
          - { labels: '{alertname="SekaliMessagesRetry", source="process"}', value: 1 }
          - { labels: '{alertname="SekaliMessagesRetry", source="health"}', value: 1 }
      - { <<: *none, eval_time: 8m }

  - name: one failure in a thousand never alerts, with all of its retries, but a quiet consumer that only fails does
    interval: 30s
    input_series:
      - { series: 'sekali_messages_total{job="shop", consumer="busy", outcome="processed"}', values: 0+10000x16 }
      - { series: 'sekali_delayed_total{job="shop", consumer="busy", cause="handler"}', values: 0+120x16 }
      - { series: 'sekali_delayed_total{job="shop", consumer="busy", cause="busy"}', values: 0+5000x16 }
      - { series: 'sekali_messages_total{job="shop", consumer="slow", outcome="processed"}', values: 0+1x16 }
      - { series: 'sekali_delayed_total{job="shop", consumer="slow", cause="handler"}', values: 0 2 3x3 4x10 }
      - { series: 'sekali_messages_total{job="shop", consumer="broken", outcome="processed"}', values: 0x16 }
      - { series: 'sekali_delayed_total{job="shop", consumer="broken", cause="handler"}', values: 0 2 3x3 4x10 }
    promql_expr_test:
      - expr: 'count by (alertname, consumer) (count_over_time(ALERTS[10m]))'
        eval_time: 8m
        exp_samples: [{ labels: '{alertname="SekaliMessagesRetry", consumer="broken"}', value: 2 }] # pending, then firing

  - name: an incident that instances and the exporter all report has one alert, and hides no other
    interval: 1m
    input_series:
      - { series: 'sekali_healthy{job="sekali-console", scope="system"}', values: 0x4 }
      - { series: 'sekali_healthy{job="shop", scope="service"}', values: 0x4 }
      - { series: 'sekali_queue_instances{job="sekali-console", service="shop", consumer="stock"}', values: 2x4 }
      - { series: 'sekali_paused{job="shop", instance="a", consumer="stock", cause="operator"}', values: 0x4 }
      # An open circuit breaker.
      - { series: 'sekali_paused{job="shop", instance="a", consumer="stock", cause="handler"}', values: 1x4 }
      - { series: 'sekali_ready{job="shop", instance="a"}', values: 0x4 }
      - { series: 'sekali_problems{job="sekali-console", kind="stopped", service="shop", consumer="stock"}', values: 1x4 }
      # Two stuck outboxes, of which only the exporter sees one.
      - { series: 'sekali_outbox_age_seconds{job="shop", instance="a"}', values: 400x4 }
      - { series: 'sekali_problems{job="sekali-console", kind="outbox_stuck", service="shop"}', values: 1x4 }
      - { series: 'sekali_problems{job="sekali-console", kind="outbox_stuck", service="mail"}', values: 1x4 }
      # Dead letters in a database with two names.
      - { series: 'sekali_problems{job="sekali-console", kind="dead_letters", database="main", consumer="stock"}', values: 1x4 }
      - { series: 'sekali_problems{job="shop", instance="a", kind="dead_letters", database="shop", consumer="stock"}', values: 1x4 }
      - { series: 'sekali_problems{job="shop", instance="b", kind="dead_letters", database="shop", consumer="stock"}', values: 1x4 }
    promql_expr_test:
      - expr: 'count by (alertname, source, service) (ALERTS{alertstate="firing"})'
        eval_time: 4m
        exp_samples:
          - { labels: '{alertname="SekaliConsumerPaused", source="process"}', value: 1 }
          - { labels: '{alertname="SekaliOutboxWaits", source="process"}', value: 1 }
          - { labels: '{alertname="SekaliOutboxWaits", source="health", service="mail"}', value: 1 }
          - { labels: '{alertname="SekaliDeadLetters", source="health"}', value: 1 }

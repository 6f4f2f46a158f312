# Alerts for Prometheus: add this file to rule_files. The commands are described in docs/runbook.md.
groups:
  - name: sekali
    rules:
      - alert: SekaliConsumerPaused
        expr: sum by (job, consumer, cause) (sekali_paused{cause!="operator"}) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.consumer }} is paused because of: {{ $labels.cause }}'
          description: Its messages wait, and it resumes by itself when the cause is gone. "sekali status" shows the error.
      - alert: SekaliNotReady
        expr: sekali_ready == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: Handlers or the relay of {{ $labels.instance }} make no progress
          description: The error of Ready names the cause. Check the broker and the database.
      - alert: SekaliPauseForgotten
        expr: sum by (job, consumer) (sekali_paused{cause="operator"}) > 0
        for: 4h
        labels: { severity: warning }
        annotations:
          summary: An operator paused {{ $labels.consumer }} hours ago
          description: If that was forgotten, run "sekali resume {{ $labels.consumer }}".
      - alert: SekaliDeadLetters
        expr: sum by (job, consumer, cause) (increase(sekali_dead_letters_total[10m])) > 0
        labels: { severity: warning }
        annotations:
          summary: 'Messages of {{ $labels.consumer }} become dead letters because of: {{ $labels.cause }}'
          description: Nothing is lost. Find the reason with "sekali status", fix it, and redrive them.
      - alert: SekaliMessagesRetry
        expr: sum by (job, consumer, cause) (increase(sekali_delayed_total[10m])) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: 'Messages of {{ $labels.consumer }} fail again and again because of: {{ $labels.cause }}'
          description: They are still tried, and become dead letters after some hours. Fix the cause before that.
      - alert: SekaliOutboxWaits
        expr: max by (job) (sekali_outbox_age_seconds) > 60
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: Messages of {{ $labels.job }} are not sent
          description: No relay runs, or the broker is unavailable. "sekali outbox list" says which.
      - alert: SekaliMessagesRefused
        expr: max by (job) (sekali_outbox_aside) > 0
        labels: { severity: warning }
        annotations:
          summary: The broker refused messages of {{ $labels.job }}
          description: A queue or exchange is missing, or a message is too large. "sekali outbox list" has the reasons.
      - alert: SekaliCallUncertain
        expr: max by (job) (sekali_uncertain_calls) > 0
        labels: { severity: warning }
        annotations:
          summary: It is not known whether a call of {{ $labels.job }} took effect
          description: Ask the other service, then run "sekali calls resolve". "sekali calls list" has the keys.
      - alert: SekaliGroupWaits
        expr: max by (job) (sekali_order_age_seconds) > 300
        labels: { severity: warning }
        annotations:
          summary: Ordered messages of {{ $labels.job }} wait for a missing number
          description: Find the groups with "sekali order list". Redrive the missing message, or skip its number.

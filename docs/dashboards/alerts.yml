# Alerts for Prometheus: add this file to rule_files. docs/reference/metrics.md lists them, and docs/operations/runbook.md has the fixes.
#
# The label source says where an alert comes from:
#   health   sekali_problems, which "sekali console" and sekaliprom.Health export. These are the problems of "sekali status".
#   process  the metrics that each process records itself.
# If you scrape both, an incident has an alert from only one of them.
groups:
  - name: sekali
    rules:
      # Processes

      # The last value outlives the series of a service that has stopped: 1 if an operator had paused the consumer.
      - record: consumer:sekali_paused:max
        expr: max by (job, consumer) (sekali_paused{cause="operator"})

      - alert: SekaliServiceAbsent
        expr: |
          (
            last_over_time(consumer:sekali_paused:max[1d]) == 0
              unless on (consumer) (sekali_paused or sekali_queue_instances)
              unless on (job) (last_over_time(consumer:sekali_paused:max[1d]) and on (consumer) sekali_problems{kind=~"absent|silent"})
          ) or (
            group by (job) (last_over_time(sekali_healthy{scope="service"}[1d]))
              unless on (job) (sekali_healthy or last_over_time(consumer:sekali_paused:max[1d]))
              unless on () sekali_healthy{scope="system"}
          )
        for: 3m
        labels: { severity: critical, source: process, kind: absent }
        annotations:
          summary: '{{ or $labels.consumer $labels.job }} is absent: no instance reports its metrics'
          description: Start the service, or repair its scrape. The alert ends after a day, so silence it if the consumer is retired.
      - alert: SekaliConsumerPaused
        expr: sum by (job, consumer, cause) (sekali_paused{cause!="operator"}) > 0
        for: 1m
        labels: { severity: critical, source: process, kind: stopped }
        annotations:
          summary: '{{ $labels.consumer }} is paused because of: {{ $labels.cause }}'
          description: Its messages wait, and it resumes by itself when the cause is gone. "sekali status" shows the error.
      - alert: SekaliNotReady
        expr: sekali_ready == 0 unless on (job, instance) sekali_paused{cause!="operator"} > 0
        for: 2m
        labels: { severity: critical, source: process, kind: stalled }
        annotations:
          summary: Handlers or the relay of {{ $labels.instance }} make no progress
          description: '"sekali status" and the error of Ready name the cause. Check the broker and the database.'
      - alert: SekaliPauseForgotten
        expr: sum by (job, consumer) (sekali_paused{cause="operator"}) > 0
        for: 4h
        labels: { severity: warning, source: process, kind: paused }
        annotations:
          summary: An operator paused {{ $labels.consumer }} hours ago
          description: If that was forgotten, run "sekali resume {{ $labels.consumer }}".
      # A counter does not show whether letters still wait, so this rule is only for consumers without health metrics.
      - alert: SekaliDeadLetters
        expr: |
          sum by (job, consumer, cause) (increase(sekali_dead_letters_total[10m])) > 0
            unless on (consumer) (sekali_queue_dead_letters{state="uncollected"} or last_over_time(sekali_problems{kind="dead_letters"}[10m]))
        for: 2m
        labels: { severity: warning, source: process, kind: dead_letters }
        annotations:
          summary: 'Messages of {{ $labels.consumer }} become dead letters because of: {{ $labels.cause }}'
          description: Nothing is lost. Find the reason with "sekali status", fix it, and redrive them.
      # As in "sekali status", a tenth of the messages and three at least must fail; one message is delayed three times in
      # two minutes. On a quiet queue, it is enough that nothing has succeeded for five minutes after a failure.
      - alert: SekaliMessagesRetry
        expr: |
          (
            sum by (job, consumer, cause) (increase(sekali_delayed_total{cause!~"busy|operator|shutdown"}[2m])) > 7
              >= on (job, consumer) group_left ()
            sum by (job, consumer) (increase(sekali_messages_total{outcome=~"processed|duplicate"}[2m])) / 9
          or
            sum by (job, consumer, cause) (increase(sekali_delayed_total{cause!~"busy|operator|shutdown"}[10m] offset 5m)) > 0
              unless on (job, consumer) increase(sekali_messages_total{outcome=~"processed|duplicate"}[15m]) > 0
              unless on (job, consumer) increase(sekali_dead_letters_total[15m]) > 0
          )
          unless on (consumer) sekali_queue_messages_per_second
        for: 30s
        labels: { severity: warning, source: process, kind: failing }
        annotations:
          summary: 'Messages of {{ $labels.consumer }} fail again and again because of: {{ $labels.cause }}'
          description: They are still tried, and become dead letters after some hours. Fix the cause before that.
      - alert: SekaliOutboxWaits
        expr: max by (job) (sekali_outbox_age_seconds) > 60
        for: 1m
        labels: { severity: critical, source: process, kind: outbox_stuck }
        annotations:
          summary: Messages of {{ $labels.job }} are not sent
          description: No relay runs, or the broker is unavailable. "sekali outbox list" says which.
      - alert: SekaliMessagesRefused
        expr: max by (job) (sekali_outbox_aside) > 0
        labels: { severity: warning, source: process, kind: outbox_refused }
        annotations:
          summary: The broker refused messages of {{ $labels.job }}
          description: A queue or exchange is missing, or a message is too large. "sekali outbox list" has the reasons.
      - alert: SekaliCallUncertain
        expr: max by (job) (sekali_uncertain_calls) > 0
        labels: { severity: warning, source: process, kind: uncertain_calls }
        annotations:
          summary: It is not known whether a call of {{ $labels.job }} took effect
          description: Ask the other service, then run "sekali calls resolve". "sekali calls list" has the keys.
      - alert: SekaliGroupWaits
        expr: max by (job) (sekali_order_age_seconds) > 300
        labels: { severity: warning, source: process, kind: order_gap }
        annotations:
          summary: Ordered messages of {{ $labels.job }} wait for a missing number
          description: Find the groups with "sekali order list". Redrive the missing message, or skip its number.

      # Health

      # The service that a job runs, known from its consumers or its outbox.
      - record: job_service:sekali:group
        expr: |
          group by (job, service) (
            consumer:sekali_paused:max * on (consumer) group_left (service) topk by (consumer) (1, sekali_queue_instances)
              or sekali_system_outbox_waiting
          )
      # Each problem once, also with several exporters, unless a rule above has it. It survives a failed scrape or a restart.
      - record: kind:sekali_problems:max
        expr: |
          max by (kind, service, consumer, queue, part) (
            sekali_problems or (last_over_time(sekali_problems[2m]) unless on (job) sekali_healthy)
          )
          unless on (kind, consumer) ALERTS{alertname=~"Sekali.+", source="process", consumer!=""}
          unless on (kind, service) (
            group by (job, kind) (ALERTS{alertname=~"Sekali.+", source="process", consumer=""})
              * on (job) group_left (service)
            (job_service:sekali:group and on (job) count by (job) (job_service:sekali:group) == 1)
          )

      - alert: SekaliExporterDown
        expr: |
          group by (job) (up{job="sekali-console"} or last_over_time(sekali_healthy{scope="system"}[1d]))
            unless on (job) sekali_healthy{scope="system"}
        for: 2m
        labels: { severity: critical, source: health }
        annotations:
          summary: The job {{ $labels.job }} gets no metrics from the Sekali console
          description: Absent services and dead letters may go unnoticed. Start "sekali console", or repair its scrape and token.
      - alert: SekaliExporterEmpty
        expr: group by (job) (sekali_healthy{scope="system"}) unless on (job) (sekali_queue_instances or sekali_system_outbox_waiting or sekali_problems)
        for: 15m
        labels: { severity: warning, source: health }
        annotations:
          summary: The Sekali console of the job {{ $labels.job }} sees no consumer and no outbox
          description: It watches nothing. Give it the databases of your services with --inbox or SEKALI_INBOX.
      - alert: SekaliUnreachable
        expr: kind:sekali_problems:max{kind="unreachable"}
        for: 2m
        labels: { severity: critical, source: health }
        annotations:
          summary: 'Unreachable: {{ $labels.part }}'
          description: Its problems cannot be seen. "sekali status" shows the error.
      - alert: SekaliServiceAbsent
        expr: kind:sekali_problems:max{kind="absent"}
        for: 2m
        labels: { severity: critical, source: health }
        annotations:
          summary: '{{ or $labels.consumer $labels.queue }} is absent: no instance{{ with $labels.service }} of {{ . }}{{ end }} consumes its queue'
          description: Its messages wait. Start the service, or retire the consumer as https://github.com/sekali-mq/sekali/blob/main/docs/operations/changing-consumers.md says.
      - alert: SekaliServiceSilent
        expr: kind:sekali_problems:max{kind="silent"}
        for: 2m
        labels: { severity: critical, source: health }
        annotations:
          summary: '{{ $labels.consumer }} is silent: the instances of {{ $labels.service }} send no heartbeat'
          description: They were killed, or cannot reach their database.
      - alert: SekaliInstanceSilent
        expr: kind:sekali_problems:max{kind="silent_instance"}
        for: 2m
        labels: { severity: critical, source: health }
        annotations:
          summary: 'An instance of {{ $labels.service }} is silent, and may hold messages'
          description: '"sekali status" names it. Restore its connection to the database, or stop it.'
      - alert: SekaliConsumerPaused
        expr: kind:sekali_problems:max{kind="stopped"}
        for: 2m
        labels: { severity: critical, source: health }
        annotations:
          summary: '{{ $labels.consumer }} has stopped: its circuit breaker is open'
          description: Its messages wait, and it resumes by itself when the cause is gone. "sekali status" shows the error.
      - alert: SekaliNotReady
        expr: kind:sekali_problems:max{kind="stalled"}
        for: 2m
        labels: { severity: critical, source: health }
        annotations:
          summary: '{{ or $labels.consumer $labels.service }} is stalled: it waits for a handler, the database or the broker'
          description: '"sekali status" names the instances and the cause.'
      - alert: SekaliBacklog
        expr: kind:sekali_problems:max{kind="backlog"}
        for: 2m
        labels: { severity: critical, source: health }
        annotations:
          summary: '{{ $labels.queue }} has a backlog, and its running consumer takes no messages'
          description: Look for another client that holds the queue, or restart the service.
      - alert: SekaliBehind
        expr: kind:sekali_problems:max{kind="behind"}
        for: 2m
        labels: { severity: critical, source: health }
        annotations:
          summary: '{{ $labels.queue }} is behind: its messages wait longer than its MaxDelay'
          description: '"sekali status" shows the delay and the rate. Find what slows the handler, or add instances.'
      - alert: SekaliRestarting
        expr: kind:sekali_problems:max{kind="restarting"}
        for: 2m
        labels: { severity: critical, source: health }
        annotations:
          summary: 'The instances of {{ $labels.service }} keep dying'
          description: 'See the end of its log. A message may crash the process.'
      - alert: SekaliWritesRefused
        expr: kind:sekali_problems:max{kind="refused_writes"}
        labels: { severity: critical, source: health }
        annotations:
          summary: 'Sekali refuses statements or events of {{ $labels.service }}, and nothing retries them'
          description: 'Their context has no transaction. "sekali status" names the instance and the fix.'
      - alert: SekaliJobFailing
        expr: kind:sekali_problems:max{kind="job_failing"}
        for: 2m
        labels: { severity: warning, source: health }
        annotations:
          summary: 'The background job {{ $labels.part }} of {{ $labels.service }} keeps failing'
          description: '"sekali status" shows the error, and what waits because of it. The service retries by itself.'
      - alert: SekaliUnread
        expr: kind:sekali_problems:max{kind="unread"}
        for: 2m
        labels: { severity: critical, source: health }
        annotations:
          summary: 'No consumer reads {{ $labels.queue }}'
          description: '"sekali status" names the topic and the repair.'
      - alert: SekaliPauseForgotten
        expr: kind:sekali_problems:max{kind="paused"}
        for: 4h
        labels: { severity: warning, source: health }
        annotations:
          summary: An operator paused {{ $labels.consumer }} hours ago
          description: If that was forgotten, run "sekali resume {{ $labels.consumer }}".
      - alert: SekaliMessagesRetry
        expr: kind:sekali_problems:max{kind="failing"}
        for: 30s
        labels: { severity: warning, source: health }
        annotations:
          summary: Messages of {{ or $labels.consumer $labels.queue }} are failing
          description: '"sekali status" shows the error. Fix it before they become dead letters.'
      - alert: SekaliDeadLetters
        expr: kind:sekali_problems:max{kind="dead_letters"}
        labels: { severity: warning, source: health }
        annotations:
          summary: '{{ $labels.queue }} has dead letters'
          description: Nothing is lost. Find the reason with "sekali status", fix it, and redrive or discard them.
      - alert: SekaliDeadLettersUnstorable
        expr: kind:sekali_problems:max{kind="unstorable"}
        labels: { severity: warning, source: health }
        annotations:
          summary: The database refused dead letters, which wait in {{ $labels.queue }}
          description: The log of the collector has the error.
      - alert: SekaliDeadLettersUncounted
        expr: kind:sekali_problems:max{kind="uncounted"}
        for: 2m
        labels: { severity: warning, source: health }
        annotations:
          summary: 'The dead letters of {{ $labels.queue }} are not counted: its dead letter queue is missing'
          description: '"sekali status" names the queue and the fix.'
      - alert: SekaliOutboxWaits
        expr: kind:sekali_problems:max{kind="outbox_stuck"}
        for: 2m
        labels: { severity: critical, source: health }
        annotations:
          summary: 'The outbox of {{ $labels.service }} is stuck: its messages are not sent'
          description: '"sekali status" names the topics and the cause.'
      - alert: SekaliMessagesRefused
        expr: kind:sekali_problems:max{kind="outbox_refused"}
        for: 2m
        labels: { severity: warning, source: health }
        annotations:
          summary: The broker refused messages of {{ $labels.service }}
          description: A queue or exchange is missing, or a message is too large. "sekali outbox list" has the reasons.
      - alert: SekaliMayLose
        expr: kind:sekali_problems:max{kind="may_lose"}
        for: 2m
        labels: { severity: warning, source: health }
        annotations:
          summary: A setting of {{ $labels.service }} can lose messages at its next deploy
          description: '"sekali status" names the setting and its fix.'
      - alert: SekaliCallUncertain
        expr: kind:sekali_problems:max{kind="uncertain_calls"}
        for: 2m
        labels: { severity: warning, source: health }
        annotations:
          summary: '{{ $labels.consumer }} has uncertain calls: it is not known whether they took effect'
          description: Ask the other service, then run "sekali calls resolve". "sekali calls list" has the keys.
      - alert: SekaliGroupWaits
        expr: kind:sekali_problems:max{kind="order_gap"}
        for: 2m
        labels: { severity: warning, source: health }
        annotations:
          summary: Ordered messages of {{ $labels.consumer }} wait for a missing number
          description: Find the groups with "sekali order list". Redrive the missing message, or skip its number.
      - alert: SekaliRecoveryUnfinished
        expr: kind:sekali_problems:max{kind="recovering"}
        for: 30m
        labels: { severity: critical, source: health }
        annotations:
          summary: The recovery of {{ $labels.service }} has not ended, so its live messages wait
          description: '"sekali status" prints the command that continues it.'
      - alert: SekaliDatabaseCopied
        expr: kind:sekali_problems:max{kind="copied_database"}
        for: 2m
        labels: { severity: critical, source: health }
        annotations:
          summary: The database of {{ $labels.service }} may be a copy, so its waiting work is withheld
          description: '"sekali environment" shows the work, and the commands that run or delete it.'
      - alert: SekaliMessagesMissing
        expr: kind:sekali_problems:max{kind="missing"}
        for: 2m
        labels: { severity: critical, source: health }
        annotations:
          summary: Sent messages are missing at {{ $labels.consumer }}
          description: '"sekali reconcile" lists them, and prints the command that replays them. If it lists none, see "sekali status".'

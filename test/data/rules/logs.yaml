# Each alert on logs, firing and quiet, on series as Loki 3.7, VictoriaLogs 1.52 and the collectors 0.164 write them.
rule_files: [logs.yaml, nodes.yaml]
evaluation_interval: 1m
group_eval_order: [quorum-nodes-series]
tests:
  - name: Loki is down, or missing
    interval: 1m
    input_series:
      - series: quorum:scrape_job_info{job="loki"}
        values: 1x30
      - series: up{job="loki", namespace="monitoring", pod="loki-0"}
        values: 1x5 0x5 _x20
    alert_rule_test:
      - { eval_time: 5m, alertname: LokiDown, exp_alerts: [] }
      - { eval_time: 10m, alertname: LokiDown, exp_alerts: [] }
      - eval_time: 12m
        alertname: LokiDown
        exp_alerts:
          - exp_labels: { severity: critical, job: loki }
            exp_annotations: &down
              summary: Loki is down
              description: >-
                Prometheus cannot scrape Loki. Logs are buffered on their nodes until it is up again, and cannot be
                queried.
              runbook_url: docs/runbooks/loki-down.md
      - eval_time: 25m
        alertname: LokiDown
        exp_alerts:
          - exp_labels: { severity: critical, job: loki }
            exp_annotations: *down
  - name: a stack without Loki
    interval: 1m
    input_series:
      - series: quorum:scrape_job_info{job="prometheus"}
        values: 1x30
      - series: up{job="kubelet", node="a"}
        values: 1x30
    alert_rule_test:
      - { eval_time: 25m, alertname: LokiDown, exp_alerts: [] }
      - { eval_time: 25m, alertname: LogAgentMissing, exp_alerts: [] }
      - { eval_time: 25m, alertname: LogsSilent, exp_alerts: [] }
  - name: Loki fails some pushes, and readiness probes do not count
    interval: 1m
    input_series:
      - series: loki_request_duration_seconds_count{job="loki", namespace="monitoring", route="otlp_v1_logs", status_code="204"}
        values: 0+54x60
      - series: loki_request_duration_seconds_count{job="loki", namespace="monitoring", route="otlp_v1_logs", status_code="500"}
        values: 0x20 0+6x40
      - series: loki_request_duration_seconds_count{job="loki", namespace="monitoring", route="ready", status_code="503"}
        values: 0+6x60
    alert_rule_test:
      - { eval_time: 20m, alertname: LokiRequestsFail, exp_alerts: [] }
      - eval_time: 50m
        alertname: LokiRequestsFail
        exp_alerts:
          - exp_labels: { severity: warning, namespace: monitoring, route: otlp_v1_logs }
            exp_annotations:
              summary: Loki returns errors
              description: >-
                10% of the requests to Loki's route otlp_v1_logs get a server error.
              runbook_url: docs/runbooks/loki-down.md
  - name: Loki cannot write, and then it can
    interval: 1m
    input_series:
      - series: loki_ingester_wal_disk_full_failures_total{job="loki", namespace="monitoring", pod="loki-0"}
        values: 0x10 0+3x20 60x30
      # One request to its store fails.
      - series: loki_ingester_chunks_flush_failures_total{job="loki", namespace="monitoring", pod="loki-0"}
        values: 0x40 1x20
    alert_rule_test:
      - { eval_time: 10m, alertname: LokiWritesFail, exp_alerts: [] }
      - eval_time: 30m
        alertname: LokiWritesFail
        exp_alerts:
          - exp_labels: { severity: critical, namespace: monitoring, pod: loki-0 }
            exp_annotations:
              summary: Loki cannot write to its volume
              description: >-
                30 writes of monitoring/loki-0 failed in 10 minutes. Data that is only in its memory is lost when it
                restarts.
              runbook_url: docs/runbooks/loki-down.md
      - { eval_time: 50m, alertname: LokiWritesFail, exp_alerts: [] }
  - name: lines are rejected, for one reason only
    interval: 1m
    input_series:
      - series: loki_discarded_samples_total{job="loki", namespace="monitoring", pod="loki-0", reason="rate_limited", tenant="fake"}
        values: 0x10 0+2x40
      - series: loki_discarded_samples_total{job="loki", namespace="monitoring", pod="loki-0", reason="too_far_behind", tenant="fake"}
        values: 7x50
    alert_rule_test:
      - { eval_time: 10m, alertname: LokiLinesRefused, exp_alerts: [] }
      - eval_time: 30m
        alertname: LokiLinesRefused
        exp_alerts:
          - exp_labels: { severity: warning, namespace: monitoring, reason: rate_limited }
            exp_annotations:
              summary: "Loki rejects log lines: rate_limited"
              description: >-
                Loki rejected 20 log lines in 10 minutes: rate_limited. Rate-limited ones are sent again; all others are
                lost.
              runbook_url: docs/runbooks/logs-not-delivered.md
  - name: retention removes old lines, then stops
    interval: 1m
    input_series:
      - series: loki_compactor_apply_retention_last_successful_run_timestamp_seconds{job="loki", namespace="monitoring", pod="loki-0"}
        values: 0x9 600x9 1200x9 1800x300
      - series: process_start_time_seconds{job="loki", namespace="monitoring", pod="loki-0"}
        values: 0x330
    alert_rule_test:
      - { eval_time: 3h, alertname: LokiRetentionFails, exp_alerts: [] }
      - eval_time: 4h30m
        alertname: LokiRetentionFails
        exp_alerts:
          - exp_labels: { severity: warning, job: loki, namespace: monitoring, pod: loki-0 }
            exp_annotations:
              summary: Loki retention is failing
              description: >-
                For 4h 0m 0s monitoring/loki-0 has not deleted logs older than its retention period. Its volume will
                fill up.
              runbook_url: docs/runbooks/loki-down.md
  - name: a long-running process has never applied retention
    interval: 1m
    input_series:
      - series: loki_compactor_apply_retention_last_successful_run_timestamp_seconds{job="loki", namespace="monitoring", pod="loki-0"}
        values: 0x330
      - series: process_start_time_seconds{job="loki", namespace="monitoring", pod="loki-0"}
        values: 3600x330
    alert_rule_test:
      - { eval_time: 3h30m, alertname: LokiRetentionFails, exp_alerts: [] }
      - eval_time: 5h
        alertname: LokiRetentionFails
        exp_alerts:
          - exp_labels: { severity: warning, job: loki, namespace: monitoring, pod: loki-0 }
            exp_annotations:
              summary: Loki retention is failing
              description: >-
                For 4h 0m 0s monitoring/loki-0 has not deleted logs older than its retention period. Its volume will
                fill up.
              runbook_url: docs/runbooks/loki-down.md
  - name: lines arrive, then none
    interval: 1m
    input_series:
      - series: loki_distributor_lines_received_total{job="loki", namespace="monitoring", pod="loki-0", format="otlp"}
        values: 0+100x20 2000x40
    alert_rule_test:
      - { eval_time: 30m, alertname: LogsSilent, exp_alerts: [] }
      - eval_time: 40m
        alertname: LogsSilent
        exp_alerts:
          - exp_labels: { severity: critical, job: loki, namespace: monitoring }
            exp_annotations:
              summary: No logs are arriving
              description: loki is running, but has received no pod logs for 15 minutes. Every cluster has some.
              runbook_url: docs/runbooks/logs-missing.md
  - name: nodes that cannot have an agent, as one is down and the other is Fargate's
    interval: 1m
    input_series:
      - series: quorum:scrape_job_info{job="otel-agent"}
        values: 1x40
      - series: up{job="kubelet", node="a", instance="10.0.0.1:10250"}
        values: 0x40
      - series: up{job="otel-agent", node="a", pod="otel-agent-1"}
        values: 0x40
      - series: up{job="kubelet", node="fargate-1", instance="10.0.0.2:10250"}
        values: 1x40
      - series: kube_node_spec_taint{node="fargate-1", key="eks.amazonaws.com/compute-type", value="fargate", effect="NoSchedule"}
        values: 1x40
    alert_rule_test:
      - { eval_time: 35m, alertname: LogAgentMissing, exp_alerts: [] }
  - name: one node of two has no agent
    interval: 1m
    input_series:
      - series: quorum:scrape_job_info{job="otel-agent"}
        values: 1x40
      - series: up{job="kubelet", node="a", instance="10.0.0.1:10250"}
        values: 1x40
      - series: up{job="kubelet", node="b", instance="10.0.0.2:10250"}
        values: 1x40
      - series: up{job="otel-agent", node="a", pod="otel-agent-1"}
        values: 1x40
      - series: up{job="otel-agent", node="b", pod="otel-agent-2"}
        values: 1x10 0x10 _x20
    alert_rule_test:
      - { eval_time: 15m, alertname: LogAgentMissing, exp_alerts: [] }
      - eval_time: 35m
        alertname: LogAgentMissing
        exp_alerts:
          - exp_labels: { severity: warning, node: b }
            exp_annotations:
              summary: The log agent on node b is missing
              description: >-
                The log agent on b is down. Logs of its pods remain on the node, and are lost when their files are
                rotated.
              runbook_url: docs/runbooks/logs-missing.md
  - name: a collector's queue fills up, and it drops and rejects lines; another alert covers spans
    interval: 1m
    input_series:
      - series: otelcol_exporter_queue_size{job="otel-agent", namespace="monitoring-agents", pod="otel-agent-1", exporter="otlphttp", data_type="logs"}
        values: 0x10 700x40
      - series: otelcol_exporter_queue_capacity{job="otel-agent", namespace="monitoring-agents", pod="otel-agent-1", exporter="otlphttp", data_type="logs"}
        values: 1000x50
      - series: otelcol_exporter_queue_size{job="otel-gateway", namespace="monitoring", pod="otel-gateway-1", exporter="zipkin", data_type="traces"}
        values: 9000x50
      - series: otelcol_exporter_queue_capacity{job="otel-gateway", namespace="monitoring", pod="otel-gateway-1", exporter="zipkin", data_type="traces"}
        values: 10000x50
      - series: otelcol_exporter_send_failed_log_records_total{job="otel-events", namespace="monitoring", pod="otel-events-1", exporter="otlphttp"}
        values: 0x10 0+5x40
      - series: otelcol_exporter_enqueue_failed_log_records_total{job="otel-gateway", namespace="monitoring", pod="otel-gateway-1", exporter="otlphttp/loki"}
        values: 0x50
      - series: otelcol_receiver_refused_log_records_total{job="otel-gateway", namespace="monitoring", pod="otel-gateway-1", receiver="otlp", transport="grpc"}
        values: 0x10 0+5x40
      - series: otelcol_receiver_refused_log_records_total{job="otel-agent", namespace="monitoring-agents", pod="otel-agent-1", receiver="filelog/pods"}
        values: 12x50
    alert_rule_test:
      - { eval_time: 10m, alertname: LogsDelayed, exp_alerts: [] }
      - { eval_time: 10m, alertname: LogsNotDelivered, exp_alerts: [] }
      - { eval_time: 10m, alertname: LogsRefused, exp_alerts: [] }
      - eval_time: 40m
        alertname: LogsDelayed
        exp_alerts:
          - exp_labels:
              severity: warning
              job: otel-agent
              namespace: monitoring-agents
              pod: otel-agent-1
              exporter: otlphttp
              data_type: logs
            exp_annotations:
              summary: Log delivery from otel-agent-1 is delayed
              description: >-
                The queue of monitoring-agents/otel-agent-1 is 70% full: logs are delayed. When it is full, agents stop
                reading, and the gateway rejects logs of applications.
              runbook_url: docs/runbooks/logs-not-delivered.md
      - eval_time: 40m
        alertname: LogsNotDelivered
        exp_alerts:
          - exp_labels: { severity: warning, job: otel-events, namespace: monitoring, pod: otel-events-1 }
            exp_annotations:
              summary: otel-events-1 dropped log lines
              description: >-
                monitoring/otel-events-1 dropped 50 log lines in 10 minutes, because they were rejected or its queue was
                full.
              runbook_url: docs/runbooks/logs-not-delivered.md
      - eval_time: 40m
        alertname: LogsRefused
        exp_alerts:
          - exp_labels: { severity: warning, job: otel-gateway, namespace: monitoring, pod: otel-gateway-1 }
            exp_annotations:
              summary: otel-gateway-1 rejects logs because its memory is full
              description: >-
                monitoring/otel-gateway-1 rejected 50 log lines in 10 minutes at the first attempt. Those from files are
                read again; those of applications and events are lost unless their sender retries.
              runbook_url: docs/runbooks/logs-not-delivered.md
  - name: VictoriaLogs is down, or missing
    interval: 1m
    input_series:
      - series: quorum:scrape_job_info{job="victoria-logs"}
        values: 1x30
      - series: up{job="victoria-logs", namespace="monitoring", pod="victoria-logs-0"}
        values: 1x5 0x5 _x20
    alert_rule_test:
      - { eval_time: 5m, alertname: VictoriaLogsDown, exp_alerts: [] }
      - { eval_time: 10m, alertname: VictoriaLogsDown, exp_alerts: [] }
      - eval_time: 25m
        alertname: VictoriaLogsDown
        exp_alerts:
          - exp_labels: { severity: critical, job: victoria-logs }
            exp_annotations:
              summary: VictoriaLogs is down
              description: >-
                Prometheus cannot scrape VictoriaLogs. Logs are buffered on their nodes until it is up again, and cannot
                be queried.
              runbook_url: docs/runbooks/victoria-logs-down.md
  - name: VictoriaLogs returns errors to some collectors, and a user's invalid query does not count
    interval: 1m
    input_series:
      - series: vl_http_requests_total{job="victoria-logs", namespace="monitoring", path="/insert/opentelemetry/v1/logs", format="protobuf"}
        values: 0+60x60
      - series: vl_http_errors_total{job="victoria-logs", namespace="monitoring", path="/insert/opentelemetry/v1/logs", format="protobuf"}
        values: 0x20 0+6x40
      - series: vl_http_requests_total{job="victoria-logs", namespace="monitoring", path="/select/logsql/query"}
        values: 0+6x60
      - series: vl_http_errors_total{job="victoria-logs", namespace="monitoring", path="/select/logsql/query"}
        values: 0+6x60
    alert_rule_test:
      - { eval_time: 20m, alertname: VictoriaLogsRequestsFail, exp_alerts: [] }
      - eval_time: 50m
        alertname: VictoriaLogsRequestsFail
        exp_alerts:
          - exp_labels: { severity: warning, namespace: monitoring, path: /insert/opentelemetry/v1/logs }
            exp_annotations:
              summary: VictoriaLogs returns errors to collectors
              description: >-
                10% of the requests to VictoriaLogs' path /insert/opentelemetry/v1/logs get an error.
              runbook_url: docs/runbooks/victoria-logs-down.md
  - name: its disk is full, and then it is not
    interval: 1m
    input_series:
      - series: vl_storage_is_read_only{job="victoria-logs", namespace="monitoring", pod="victoria-logs-0", path="/victoria-logs-data"}
        values: 0x10 1x20 0x30
    alert_rule_test:
      - { eval_time: 10m, alertname: VictoriaLogsWritesFail, exp_alerts: [] }
      - eval_time: 25m
        alertname: VictoriaLogsWritesFail
        exp_alerts:
          - exp_labels: { severity: critical, namespace: monitoring, pod: victoria-logs-0 }
            exp_annotations:
              summary: VictoriaLogs cannot write to its volume
              description: >-
                The disk of monitoring/victoria-logs-0 is full, so it rejects logs. They are buffered on their nodes.
              runbook_url: docs/runbooks/victoria-logs-down.md
      - { eval_time: 50m, alertname: VictoriaLogsWritesFail, exp_alerts: [] }
  - name: VictoriaLogs rejects future lines, and some that are too long; old ones are expected
    interval: 1m
    input_series:
      - series: vl_rows_dropped_total{job="victoria-logs", namespace="monitoring", pod="victoria-logs-0", reason="too_big_timestamp"}
        values: 0x10 0+2x40
      - series: vl_rows_dropped_total{job="victoria-logs", namespace="monitoring", pod="victoria-logs-0", reason="too_small_timestamp"}
        values: 0x10 500x40
      - series: vl_rows_dropped_total{job="victoria-logs", namespace="monitoring", pod="victoria-logs-0", reason="debug"}
        values: 0+2x50
      - series: vl_too_long_lines_skipped_total{job="victoria-logs", namespace="monitoring", pod="victoria-logs-0"}
        values: 0x10 0+1x40
    alert_rule_test:
      - { eval_time: 10m, alertname: VictoriaLogsLinesRefused, exp_alerts: [] }
      - eval_time: 30m
        alertname: VictoriaLogsLinesRefused
        exp_alerts:
          - exp_labels: { severity: warning, namespace: monitoring, reason: too_big_timestamp }
            exp_annotations:
              summary: "VictoriaLogs rejects log lines: too_big_timestamp"
              description: >-
                VictoriaLogs rejected 20 log lines in 10 minutes: too_big_timestamp. They are lost.
              runbook_url: docs/runbooks/logs-not-delivered.md
          - exp_labels: { severity: warning, namespace: monitoring, reason: too_long }
            exp_annotations:
              summary: "VictoriaLogs rejects log lines: too_long"
              description: >-
                VictoriaLogs rejected 10 log lines in 10 minutes: too_long. They are lost.
              runbook_url: docs/runbooks/logs-not-delivered.md
  - name: one batch is dropped and one rejected, which creates the counters
    interval: 1m
    input_series:
      - series: otelcol_exporter_send_failed_log_records_total{job="otel-agent", namespace="monitoring-agents", pod="otel-agent-1", exporter="otlphttp"}
        values: _x20 4000x30
      - series: otelcol_receiver_refused_log_records_total{job="otel-gateway", namespace="monitoring", pod="otel-gateway-1", receiver="otlp", transport="http"}
        values: _x20 30x30
      - series: loki_discarded_samples_total{job="loki", namespace="monitoring", pod="loki-0", reason="line_too_long", tenant="fake"}
        values: _x20 7x30
      - series: loki_discarded_samples_total{job="loki", namespace="monitoring", pod="loki-0", reason="greater_than_max_sample_age", tenant="fake"}
        values: _x20 500x30
    alert_rule_test:
      - eval_time: 27m
        alertname: LogsNotDelivered
        exp_alerts:
          - exp_labels: { severity: warning, job: otel-agent, namespace: monitoring-agents, pod: otel-agent-1 }
            exp_annotations:
              summary: otel-agent-1 dropped log lines
              description: >-
                monitoring-agents/otel-agent-1 dropped 4k log lines in 10 minutes, because they were rejected or its
                queue was full.
              runbook_url: docs/runbooks/logs-not-delivered.md
      - eval_time: 27m
        alertname: LogsRefused
        exp_alerts:
          - exp_labels: { severity: warning, job: otel-gateway, namespace: monitoring, pod: otel-gateway-1 }
            exp_annotations:
              summary: otel-gateway-1 rejects logs because its memory is full
              description: >-
                monitoring/otel-gateway-1 rejected 30 log lines in 10 minutes at the first attempt. Those from files are
                read again; those of applications and events are lost unless their sender retries.
              runbook_url: docs/runbooks/logs-not-delivered.md
      - eval_time: 27m
        alertname: LokiLinesRefused
        exp_alerts:
          - exp_labels: { severity: warning, namespace: monitoring, reason: line_too_long }
            exp_annotations:
              summary: "Loki rejects log lines: line_too_long"
              description: >-
                Loki rejected 7 log lines in 10 minutes: line_too_long. Rate-limited ones are sent again; all others are
                lost.
              runbook_url: docs/runbooks/logs-not-delivered.md
      - { eval_time: 45m, alertname: LogsNotDelivered, exp_alerts: [] }
      - { eval_time: 45m, alertname: LogsRefused, exp_alerts: [] }
      - { eval_time: 45m, alertname: LokiLinesRefused, exp_alerts: [] }
  - name: a volume that fills up, and no line for a while
    interval: 1m
    input_series:
      - series: vl_data_size_bytes{job="victoria-logs", namespace="monitoring", pod="victoria-logs-0", type="storage"}
        values: 80x60 95x100
      - series: vl_data_size_bytes{job="victoria-logs", namespace="monitoring", pod="victoria-logs-0", type="indexdb"}
        values: 2x160
      - series: vl_max_disk_space_usage_bytes{job="victoria-logs", namespace="monitoring", pod="victoria-logs-0", path="/victoria-logs-data"}
        values: 100x160
      - series: vl_rows_ingested_total{job="victoria-logs", namespace="monitoring", pod="victoria-logs-0", type="opentelemetry_protobuf"}
        values: 0+100x60 6000x100
    alert_rule_test:
      - { eval_time: 1h, alertname: VictoriaLogsKeepsFewerDays, exp_alerts: [] }
      - { eval_time: 1h, alertname: LogsSilent, exp_alerts: [] }
      - eval_time: 2h30m
        alertname: VictoriaLogsKeepsFewerDays
        exp_alerts:
          - exp_labels: { severity: info, namespace: monitoring, pod: victoria-logs-0 }
            exp_annotations:
              summary: The VictoriaLogs volume is too small for the retention period
              description: >-
                Logs use 97% of their maximum disk space: the oldest day is deleted before the end of the retention
                period.
              runbook_url: docs/runbooks/victoria-logs-down.md
      - eval_time: 2h30m
        alertname: LogsSilent
        exp_alerts:
          - exp_labels: { severity: critical, job: victoria-logs, namespace: monitoring }
            exp_annotations:
              summary: No logs are arriving
              description: >-
                victoria-logs is running, but has received no pod logs for 15 minutes. Every cluster has some.
              runbook_url: docs/runbooks/logs-missing.md

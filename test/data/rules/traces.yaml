# Each alert on traces, firing and quiet, on series as the Collector 0.161 and Zipkin 3.5.1 write them.
rule_files: [traces.yaml]
evaluation_interval: 1m
tests:
  - name: one of two gateways is down, then both
    interval: 1m
    input_series:
      - series: quorum:scrape_job_info{job="otel-gateway"}
        values: 1x40
      - series: up{job="otel-gateway", namespace="monitoring", pod="otel-gateway-1"}
        values: 1x20 0x5 _x15
      - series: up{job="otel-gateway", namespace="monitoring", pod="otel-gateway-2"}
        values: 1x5 0x35
    alert_rule_test:
      - { eval_time: 18m, alertname: TraceGatewayDown, exp_alerts: [] }
      - { eval_time: 24m, alertname: TraceGatewayDown, exp_alerts: [] }
      - eval_time: 27m
        alertname: TraceGatewayDown
        exp_alerts: &no_gateway
          - exp_labels: { severity: warning, job: otel-gateway }
            exp_annotations:
              summary: The trace gateway is down
              description: >-
                All trace gateways are down. Applications continue to serve, but their traces, and logs that they send
                directly, are lost.
              runbook_url: docs/runbooks/traces-missing.md
      - { eval_time: 38m, alertname: TraceGatewayDown, exp_alerts: *no_gateway }
  - name: a stack without either
    interval: 1m
    input_series:
      - series: quorum:scrape_job_info{job="prometheus"}
        values: 1x40
    alert_rule_test:
      - { eval_time: 30m, alertname: TraceGatewayDown, exp_alerts: [] }
      - { eval_time: 30m, alertname: ZipkinDown, exp_alerts: [] }
  - name: Zipkin restarts, and later stays down
    interval: 1m
    input_series:
      - series: quorum:scrape_job_info{job="zipkin"}
        values: 1x60
      - series: up{job="zipkin", namespace="monitoring", pod="zipkin-1"}
        values: 1x5 0x4 1x20 0x31
    alert_rule_test:
      - { eval_time: 9m, alertname: ZipkinDown, exp_alerts: [] }
      - { eval_time: 38m, alertname: ZipkinDown, exp_alerts: [] }
      - eval_time: 45m
        alertname: ZipkinDown
        exp_alerts:
          - exp_labels: { severity: warning, job: zipkin }
            exp_annotations:
              summary: Zipkin is down
              description: >-
                Prometheus cannot scrape Zipkin. Traces cannot be queried or stored; the gateway buffers the last
                minutes.
              runbook_url: docs/runbooks/traces-missing.md
  - name: a gateway's queue fills up, and it rejects and drops spans; one that did so long ago is quiet
    interval: 1m
    input_series:
      - series: otelcol_exporter_queue_size{job="otel-gateway", namespace="monitoring", pod="otel-gateway-1", exporter="zipkin", data_type="traces"}
        values: 0x10 7000x50
      - series: otelcol_exporter_queue_capacity{job="otel-gateway", namespace="monitoring", pod="otel-gateway-1", exporter="zipkin", data_type="traces"}
        values: 10000x60
      - series: otelcol_exporter_queue_size{job="otel-gateway", namespace="monitoring", pod="otel-gateway-1", exporter="otlphttp/loki", data_type="logs"}
        values: 9000x60
      - series: otelcol_exporter_queue_capacity{job="otel-gateway", namespace="monitoring", pod="otel-gateway-1", exporter="otlphttp/loki", data_type="logs"}
        values: 10000x60
      - series: otelcol_receiver_refused_spans_total{job="otel-gateway", namespace="monitoring", pod="otel-gateway-1", receiver="otlp", transport="http"}
        values: 0x20 0+6x40
      - series: otelcol_receiver_refused_spans_total{job="otel-gateway", namespace="monitoring", pod="otel-gateway-2", receiver="otlp", transport="http"}
        values: 40x60
      - series: otelcol_exporter_send_failed_spans_total{job="otel-gateway", namespace="monitoring", pod="otel-gateway-1", exporter="zipkin"}
        values: 0x20 0+8x40
      - series: otelcol_exporter_send_failed_spans_total{job="otel-gateway", namespace="monitoring", pod="otel-gateway-2", exporter="zipkin"}
        values: 40x60
      - series: otelcol_exporter_enqueue_failed_spans_total{job="otel-gateway", namespace="monitoring", pod="otel-gateway-3", exporter="zipkin"}
        values: 0x20 0+3x40
    alert_rule_test:
      - { eval_time: 18m, alertname: TracesDelayed, exp_alerts: [] }
      - { eval_time: 20m, alertname: TracesNotDelivered, exp_alerts: [] }
      - { eval_time: 20m, alertname: TracesRefused, exp_alerts: [] }
      - eval_time: 45m
        alertname: TracesDelayed
        exp_alerts:
          - exp_labels:
              severity: warning
              job: otel-gateway
              namespace: monitoring
              pod: otel-gateway-1
              exporter: zipkin
              data_type: traces
            exp_annotations:
              summary: Trace delivery from otel-gateway-1 is delayed
              description: >-
                The queue of monitoring/otel-gateway-1 to Zipkin is 70% full. When it is full, or after 5 minutes, spans
                are dropped.
              runbook_url: docs/runbooks/traces-not-delivered.md
      - eval_time: 45m
        alertname: TracesNotDelivered
        exp_alerts:
          - exp_labels: { severity: warning, namespace: monitoring, pod: otel-gateway-1 }
            exp_annotations:
              summary: otel-gateway-1 dropped traces
              description: >-
                monitoring/otel-gateway-1 dropped 80 spans in 10 minutes, because Zipkin rejected them or the queue was
                full.
              runbook_url: docs/runbooks/traces-not-delivered.md
          - exp_labels: { severity: warning, namespace: monitoring, pod: otel-gateway-3 }
            exp_annotations:
              summary: otel-gateway-3 dropped traces
              description: >-
                monitoring/otel-gateway-3 dropped 30 spans in 10 minutes, because Zipkin rejected them or the queue was
                full.
              runbook_url: docs/runbooks/traces-not-delivered.md
      - eval_time: 45m
        alertname: TracesRefused
        exp_alerts:
          - exp_labels: { severity: warning, namespace: monitoring, pod: otel-gateway-1 }
            exp_annotations:
              summary: otel-gateway-1 rejects traces because its memory is full
              description: monitoring/otel-gateway-1 rejected 60 spans in 10 minutes. Applications drop rejected spans.
              runbook_url: docs/runbooks/traces-not-delivered.md
  - name: a single failure that creates its series fires, and then resolves
    interval: 1m
    input_series:
      - series: otelcol_exporter_send_failed_spans_total{job="otel-gateway", namespace="monitoring", pod="otel-gateway-1", exporter="zipkin"}
        values: _x10 12x40
    alert_rule_test:
      - { eval_time: 9m, alertname: TracesNotDelivered, exp_alerts: [] }
      - eval_time: 15m
        alertname: TracesNotDelivered
        exp_alerts:
          - exp_labels: { severity: warning, namespace: monitoring, pod: otel-gateway-1 }
            exp_annotations:
              summary: otel-gateway-1 dropped traces
              description: >-
                monitoring/otel-gateway-1 dropped 12 spans in 10 minutes, because Zipkin rejected them or the queue was
                full.
              runbook_url: docs/runbooks/traces-not-delivered.md
      - { eval_time: 30m, alertname: TracesNotDelivered, exp_alerts: [] }
  - name: Zipkin drops spans for a while
    interval: 1m
    input_series:
      - series: zipkin_collector_spans_dropped_total{job="zipkin", namespace="monitoring", pod="zipkin-1", transport="http"}
        values: 0x20 0+5x10 50x30
    alert_rule_test:
      - { eval_time: 20m, alertname: ZipkinDropsSpans, exp_alerts: [] }
      - eval_time: 31m
        alertname: ZipkinDropsSpans
        exp_alerts:
          - exp_labels: { severity: warning, namespace: monitoring, pod: zipkin-1 }
            exp_annotations:
              summary: Zipkin drops spans
              description: monitoring/zipkin-1 dropped 50 spans in 10 minutes, because it could not store them.
              runbook_url: docs/runbooks/traces-not-delivered.md
      - { eval_time: 50m, alertname: ZipkinDropsSpans, exp_alerts: [] }
  - name: Zipkin's memory fills up; usage within its sizing is quiet
    interval: 1m
    input_series:
      - series: jvm_gc_live_data_size_bytes{job="zipkin", namespace="monitoring", pod="zipkin-1"}
        values: 200000000x30 230000000x30
      - series: jvm_gc_max_data_size_bytes{job="zipkin", namespace="monitoring", pod="zipkin-1"}
        values: 236584960x60
      - series: jvm_gc_live_data_size_bytes{job="business-metrics", namespace="apps", pod="shop-1"}
        values: 990x60
      - series: jvm_gc_max_data_size_bytes{job="business-metrics", namespace="apps", pod="shop-1"}
        values: 1000x60
    alert_rule_test:
      - { eval_time: 30m, alertname: ZipkinMemoryHigh, exp_alerts: [] }
      - eval_time: 50m
        alertname: ZipkinMemoryHigh
        exp_alerts:
          - exp_labels: { severity: warning, job: zipkin, namespace: monitoring, pod: zipkin-1 }
            exp_annotations:
              summary: Zipkin memory is almost full
              description: >-
                Spans use 97.22% of the heap of monitoring/zipkin-1. When it is full, Zipkin becomes slow, then restarts
                and loses its spans.
              runbook_url: docs/runbooks/zipkin-memory.md

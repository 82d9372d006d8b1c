# Each alert on the API server, firing and quiet. test/data/rules/rules.test.ts adds the rules generated from a
# configuration: two Prometheus replicas, two Alertmanager replicas, a plan for 50,000 series and 20,000 samples, and
# the jobs apiserver, etcd, kube-controller-manager, kube-scheduler, coredns, kube-proxy, traefik, loki and
# alertmanager.
rule_files: [api-server.yaml, configured-scrapes.yaml]
evaluation_interval: 1m
# Prometheus evaluates groups concurrently; a fixed order makes the times below deterministic.
group_eval_order:
  [quorum-prometheus-configured, quorum-api-server-requests, quorum-api-server-objective, quorum-api-server]
tests:
  - name: one read in five is slow, for an hour
    interval: 1m
    input_series:
      - series: 'apiserver_request_sli_duration_seconds_count{job="apiserver", instance="a", verb="GET", scope="resource", resource="pods"}'
        values: 0+100x60
      - series: 'apiserver_request_sli_duration_seconds_bucket{job="apiserver", instance="a", verb="GET", scope="resource", resource="pods", le="1.0"}'
        values: 0+80x60
      - series: 'apiserver_request_sli_duration_seconds_count{job="apiserver", instance="a", verb="POST", scope="resource", resource="pods"}'
        values: 0+50x60
      - series: 'apiserver_request_sli_duration_seconds_bucket{job="apiserver", instance="a", verb="POST", scope="resource", resource="pods", le="1.0"}'
        values: 0+50x60
    alert_rule_test:
      - { eval_time: 15m, alertname: ApiServerErrorBudgetBurns, exp_alerts: [] }
      - eval_time: 30m
        alertname: ApiServerErrorBudgetBurns
        exp_alerts:
          - exp_labels: { kind: read, severity: critical, window: "1h" }
            exp_annotations:
              summary: API server read requests burn the error budget
              description: >-
                20% of the read requests of the last hour failed or were too slow. At this rate, the error budget of 30
                days is used up in two days.
              runbook_url: docs/runbooks/api-server-slo.md
    promql_expr_test:
      - expr: round(quorum:apiserver_requests_bad:ratio_rate5m, 0.001)
        eval_time: 30m
        exp_samples:
          - { labels: '{kind="read"}', value: 0.2 }
          - { labels: '{kind="write"}', value: 0 }
      # A new cluster has it as soon as there is a rate.
      - expr: 'quorum:apiserver_error_budget_remaining:ratio{kind="write"}'
        eval_time: 2m
        exp_samples:
          - { labels: 'quorum:apiserver_error_budget_remaining:ratio{kind="write"}', value: 1 }
      - expr: 'quorum:apiserver_error_budget_remaining:ratio{kind="write"}'
        eval_time: 30m
        exp_samples:
          - { labels: 'quorum:apiserver_error_budget_remaining:ratio{kind="write"}', value: 1 }
  - name: "one write in ten fails: too many for six hours, not for one"
    interval: 1m
    input_series:
      - series: 'apiserver_request_sli_duration_seconds_count{job="apiserver", instance="a", verb="GET", scope="resource", resource="pods"}'
        values: 0+100x120
      - series: 'apiserver_request_sli_duration_seconds_bucket{job="apiserver", instance="a", verb="GET", scope="resource", resource="pods", le="1.0"}'
        values: 0+100x120
      - series: 'apiserver_request_sli_duration_seconds_count{job="apiserver", instance="a", verb="PUT", scope="resource", resource="pods"}'
        values: 0+100x500
      - series: 'apiserver_request_sli_duration_seconds_bucket{job="apiserver", instance="a", verb="PUT", scope="resource", resource="pods", le="1.0"}'
        values: 0+100x500
      - series: 'apiserver_request_total{job="apiserver", instance="a", verb="PUT", code="500"}'
        values: 0+10x120
      - series: 'apiserver_request_total{job="apiserver", instance="a", verb="PUT", code="200"}'
        values: 0+90x120
    alert_rule_test:
      - { eval_time: 10m, alertname: ApiServerErrorBudgetBurns, exp_alerts: [] }
      - eval_time: 1h
        alertname: ApiServerErrorBudgetBurns
        exp_alerts:
          - exp_labels: { kind: write, severity: critical, window: "6h" }
            exp_annotations:
              summary: API server write requests burn the error budget
              description: >-
                10% of the write requests of the last six hours failed or were too slow. At this rate, the error budget
                of 30 days is used up in five days.
              runbook_url: docs/runbooks/api-server-slo.md
      - eval_time: 90m
        alertname: ApiServerErrorBudgetBurns
        exp_alerts:
          - exp_labels: { kind: write, severity: critical, window: "6h" }
            exp_annotations:
              summary: API server write requests burn the error budget
              description: >-
                10% of the write requests of the last six hours failed or were too slow. At this rate, the error budget
                of 30 days is used up in five days.
              runbook_url: docs/runbooks/api-server-slo.md
          - exp_labels: { kind: write, severity: warning, window: "1d" }
            exp_annotations:
              summary: API server write requests burn the error budget
              description: >-
                10% of the write requests of the last day failed or were too slow. At this rate, the error budget of 30
                days is used up in ten days.
              runbook_url: docs/runbooks/api-server-slo.md
  - name: one read in fifty is slow, which fires after hours
    interval: 1m
    input_series:
      - series: 'apiserver_request_sli_duration_seconds_count{job="apiserver", instance="a", verb="GET", scope="resource", resource="pods"}'
        values: 0+100x220
      - series: 'apiserver_request_sli_duration_seconds_bucket{job="apiserver", instance="a", verb="GET", scope="resource", resource="pods", le="1.0"}'
        values: 0+98x220
      - series: 'apiserver_request_sli_duration_seconds_count{job="apiserver", instance="a", verb="PATCH", scope="resource", resource="pods"}'
        values: 0+100x220
      - series: 'apiserver_request_sli_duration_seconds_bucket{job="apiserver", instance="a", verb="PATCH", scope="resource", resource="pods", le="1.0"}'
        values: 0+100x220
    alert_rule_test:
      - { eval_time: 150m, alertname: ApiServerErrorBudgetBurns, exp_alerts: [] }
      - eval_time: 200m
        alertname: ApiServerErrorBudgetBurns
        exp_alerts:
          - exp_labels: { kind: read, severity: warning, window: "3d" }
            exp_annotations:
              summary: API server read requests burn the error budget
              description: >-
                2% of the read requests of the last three days failed or were too slow. At this rate, the error budget
                is used up before its 30 days are over.
              runbook_url: docs/runbooks/api-server-slo.md
  - name: namespace and cluster reads can take longer; client errors do not count
    interval: 1m
    input_series:
      - series: 'apiserver_request_sli_duration_seconds_count{job="apiserver", instance="a", verb="LIST", scope="namespace", resource="pods"}'
        values: 0+100x80
      - series: 'apiserver_request_sli_duration_seconds_bucket{job="apiserver", instance="a", verb="LIST", scope="namespace", resource="pods", le="5"}'
        values: 0+100x80
      - series: 'apiserver_request_sli_duration_seconds_count{job="apiserver", instance="a", verb="LIST", scope="cluster", resource="pods"}'
        values: 0+100x80
      - series: 'apiserver_request_sli_duration_seconds_bucket{job="apiserver", instance="a", verb="LIST", scope="cluster", resource="pods", le="30.0"}'
        values: 0+100x80
      - series: 'apiserver_request_sli_duration_seconds_count{job="apiserver", instance="a", verb="DELETE", scope="resource", resource="pods"}'
        values: 0+50x80
      - series: 'apiserver_request_sli_duration_seconds_bucket{job="apiserver", instance="a", verb="DELETE", scope="resource", resource="pods", le="1.0"}'
        values: 0+50x80
      # Long-running requests are excluded.
      - series: 'apiserver_request_sli_duration_seconds_count{job="apiserver", instance="a", verb="GET", scope="resource", resource="pods", subresource="log"}'
        values: 0+900x80
      - series: 'apiserver_request_total{job="apiserver", instance="a", verb="GET", code="404"}'
        values: 0+300x80
      - series: 'apiserver_request_terminations_total{job="apiserver", instance="a", verb="GET", code="0"}'
        values: 0+1x80
    alert_rule_test:
      - { eval_time: 1h, alertname: ApiServerErrorBudgetBurns, exp_alerts: [] }
      - { eval_time: 1h, alertname: ApiServerTerminatesRequests, exp_alerts: [] }
    promql_expr_test:
      - expr: quorum:apiserver_error_budget_remaining:ratio
        eval_time: 1h
        exp_samples:
          - { labels: 'quorum:apiserver_error_budget_remaining:ratio{kind="read"}', value: 1 }
          - { labels: 'quorum:apiserver_error_budget_remaining:ratio{kind="write"}', value: 1 }
  - name: half of the 30-day error budget is used up
    interval: 1m
    input_series:
      - series: 'apiserver_request_sli_duration_seconds_count{job="apiserver", instance="a", verb="GET", scope="resource", resource="pods"}'
        values: 0+200x80
      - series: 'apiserver_request_sli_duration_seconds_bucket{job="apiserver", instance="a", verb="GET", scope="resource", resource="pods", le="1.0"}'
        values: 0+199x80
      - series: 'apiserver_request_sli_duration_seconds_count{job="apiserver", instance="a", verb="PUT", scope="resource", resource="pods"}'
        values: 0+100x80
      - series: 'apiserver_request_sli_duration_seconds_bucket{job="apiserver", instance="a", verb="PUT", scope="resource", resource="pods", le="1.0"}'
        values: 0+100x80
    promql_expr_test:
      - expr: 'round(quorum:apiserver_error_budget_remaining:ratio{kind="read"}, 0.001)'
        eval_time: 1h
        exp_samples:
          - { labels: '{kind="read"}', value: 0.5 }
  - name: all API servers are down
    interval: 1m
    input_series:
      - series: 'up{job="apiserver", instance="a"}'
        values: 1x5 0x20
      - series: 'up{job="apiserver", instance="b"}'
        values: 1x5 0x20
    alert_rule_test:
      - { eval_time: 5m, alertname: ApiServerDown, exp_alerts: [] }
      - { eval_time: 7m, alertname: ApiServerDown, exp_alerts: [] }
      - eval_time: 10m
        alertname: ApiServerDown
        exp_alerts:
          - exp_labels: { job: apiserver, severity: critical }
            exp_annotations:
              summary: The API server is down
              description: >-
                Prometheus cannot scrape any API server. Running pods continue, but nothing can be changed, scheduled or
                replaced.
              runbook_url: docs/runbooks/api-server-down.md
  - name: one of two is up
    interval: 1m
    input_series:
      - series: 'up{job="apiserver", instance="a"}'
        values: 1x20
      - series: 'up{job="apiserver", instance="b"}'
        values: 0x20
    alert_rule_test:
      - { eval_time: 15m, alertname: ApiServerDown, exp_alerts: [] }
  - name: requests are terminated before a response
    interval: 1m
    input_series:
      - series: 'apiserver_request_terminations_total{job="apiserver", instance="a", verb="GET"}'
        values: 0+30x30
      - series: 'apiserver_request_total{job="apiserver", instance="a", verb="GET", code="200"}'
        values: 0+70x30
      - series: 'apiserver_request_terminations_total{job="apiserver", instance="b", verb="GET"}'
        values: 0+10x30
      - series: 'apiserver_request_total{job="apiserver", instance="b", verb="GET", code="200"}'
        values: 0+90x30
    alert_rule_test:
      - eval_time: 20m
        alertname: ApiServerTerminatesRequests
        exp_alerts:
          - exp_labels: { instance: a, severity: warning }
            exp_annotations:
              summary: The API server at a terminates requests
              description: >-
                30% of the requests to the API server at a are terminated because it is overloaded.
              runbook_url: docs/runbooks/api-server-overload.md
  - name: a priority level is rejected for a while
    interval: 1m
    input_series:
      - series: 'apiserver_flowcontrol_rejected_requests_total{job="apiserver", instance="a", priority_level="workload-low", flow_schema="service-accounts", reason="queue-full"}'
        values: 0x10 60+60x20 1200x20
    alert_rule_test:
      - { eval_time: 15m, alertname: ApiServerRejectsRequests, exp_alerts: [] }
      - eval_time: 28m
        alertname: ApiServerRejectsRequests
        exp_alerts:
          - exp_labels: { priority_level: workload-low, reason: queue-full, severity: warning }
            exp_annotations:
              summary: The API server rejects requests of priority level workload-low
              description: >-
                1 requests per second of priority level workload-low are rejected (queue-full): its clients exceed their
                share of the API server.
              runbook_url: docs/runbooks/api-server-overload.md
      - { eval_time: 45m, alertname: ApiServerRejectsRequests, exp_alerts: [] }
  - name: webhooks fail, open and closed, and are slow
    interval: 1m
    input_series:
      - series: 'apiserver_admission_webhook_rejection_count{job="apiserver", instance="a", name="check.example.com", type="validating", operation="CREATE", error_type="calling_webhook_error"}'
        values: 0+6x30
      - series: 'apiserver_admission_webhook_rejection_count{job="apiserver", instance="a", name="policy.example.com", type="validating", operation="CREATE", error_type="no_error"}'
        values: 0+6x30
      - series: 'apiserver_admission_webhook_fail_open_count{job="apiserver", instance="a", name="mutate.example.com", type="admit"}'
        values: 0+12x30
      - series: 'apiserver_admission_webhook_admission_duration_seconds_sum{job="apiserver", instance="a", name="check.example.com", type="validating", operation="CREATE"}'
        values: 0+120x30
      - series: 'apiserver_admission_webhook_admission_duration_seconds_count{job="apiserver", instance="a", name="check.example.com", type="validating", operation="CREATE"}'
        values: 0+60x30
      - series: 'apiserver_admission_webhook_admission_duration_seconds_sum{job="apiserver", instance="a", name="policy.example.com", type="validating", operation="CREATE"}'
        values: 0+1x30
      - series: 'apiserver_admission_webhook_admission_duration_seconds_count{job="apiserver", instance="a", name="policy.example.com", type="validating", operation="CREATE"}'
        values: 0+60x30
    alert_rule_test:
      - { eval_time: 4m, alertname: AdmissionWebhookFails, exp_alerts: [] }
      - eval_time: 20m
        alertname: AdmissionWebhookFails
        exp_alerts:
          - exp_labels: { error_type: calling_webhook_error, name: "check.example.com", severity: warning }
            exp_annotations:
              summary: Admission webhook check.example.com is failing
              description: >-
                100m requests per second to the webhook check.example.com fail (calling_webhook_error). Matching objects
                are rejected or admitted unchecked, by its failurePolicy.
              runbook_url: docs/runbooks/admission-webhook.md
          - exp_labels: { error_type: ignored, name: "mutate.example.com", severity: warning }
            exp_annotations:
              summary: Admission webhook mutate.example.com is failing
              description: >-
                200m requests per second to the webhook mutate.example.com fail (ignored). Matching objects are rejected
                or admitted unchecked, by its failurePolicy.
              runbook_url: docs/runbooks/admission-webhook.md
      - { eval_time: 8m, alertname: AdmissionWebhookSlow, exp_alerts: [] }
      - eval_time: 20m
        alertname: AdmissionWebhookSlow
        exp_alerts:
          - exp_labels: { name: "check.example.com", severity: warning, type: validating }
            exp_annotations:
              summary: Admission webhook check.example.com is slow
              description: >-
                The webhook check.example.com (validating) takes 2s on average, which delays every write that it applies
                to.
              runbook_url: docs/runbooks/admission-webhook.md
  - name: an aggregated API is not available
    interval: 1m
    input_series:
      - series: 'aggregator_unavailable_apiservice{job="apiserver", instance="a", name="v1beta1.metrics.k8s.io"}'
        values: 1x30
      - series: 'aggregator_unavailable_apiservice{job="apiserver", instance="a", name="v1.apps"}'
        values: 0x30
    alert_rule_test:
      - { eval_time: 9m, alertname: AggregatedApiDown, exp_alerts: [] }
      - eval_time: 12m
        alertname: AggregatedApiDown
        exp_alerts:
          - exp_labels: { name: "v1beta1.metrics.k8s.io", severity: warning }
            exp_annotations:
              summary: Aggregated API v1beta1.metrics.k8s.io is unavailable
              description: >-
                The API server cannot connect to the Service of v1beta1.metrics.k8s.io. Its clients get errors, and
                namespaces cannot be deleted.
              runbook_url: docs/runbooks/aggregated-api-down.md
  - name: a client gets errors
    interval: 1m
    input_series:
      - series: 'rest_client_requests_total{job="kubelet", instance="a", code="503"}'
        values: 0+2x40
      - series: 'rest_client_requests_total{job="kubelet", instance="a", code="200"}'
        values: 0+98x40
      - series: 'rest_client_requests_total{job="kubelet", instance="b", code="404"}'
        values: 0+50x40
      - series: 'rest_client_requests_total{job="kubelet", instance="b", code="200"}'
        values: 0+50x40
    alert_rule_test:
      - { eval_time: 14m, alertname: KubernetesClientErrors, exp_alerts: [] }
      - eval_time: 30m
        alertname: KubernetesClientErrors
        exp_alerts:
          - exp_labels: { instance: a, job: kubelet, severity: warning }
            exp_annotations:
              summary: kubelet at a gets errors from the API server
              description: >-
                2% of the requests of kubelet at a to the API server fail.
              runbook_url: docs/runbooks/api-server-slo.md
  - name: a deprecated API is in use; another no longer is, and a third has no removal release yet
    interval: 1m
    input_series:
      - series: 'apiserver_requested_deprecated_apis{job="apiserver", instance="a", group="batch", version="v1beta1", resource="cronjobs", removed_release="1.40"}'
        values: 1x200
      - series: 'apiserver_requested_deprecated_apis{job="apiserver", instance="a", group="policy", version="v1beta1", resource="poddisruptionbudgets", removed_release="1.40"}'
        values: 1x200
      - series: 'apiserver_requested_deprecated_apis{job="apiserver", instance="a", group="", version="v1", resource="endpoints", removed_release=""}'
        values: 1x200
      - series: 'apiserver_request_total{job="apiserver", instance="a", group="batch", version="v1beta1", resource="cronjobs", verb="LIST", code="200"}'
        values: 0+1x200
      - series: 'apiserver_request_total{job="apiserver", instance="a", group="policy", version="v1beta1", resource="poddisruptionbudgets", verb="LIST", code="200"}'
        values: 5x200
      - series: 'apiserver_request_total{job="apiserver", instance="a", group="", version="v1", resource="endpoints", verb="LIST", code="200"}'
        values: 0+1x200
    alert_rule_test:
      - { eval_time: 10m, alertname: DeprecatedApiUsed, exp_alerts: [] }
      - eval_time: 80m
        alertname: DeprecatedApiUsed
        exp_alerts:
          - exp_labels: { group: batch, removed_release: "1.40", resource: cronjobs, severity: info, version: v1beta1 }
            exp_annotations:
              summary: The deprecated API cronjobs of batch/v1beta1 is in use
              description: >-
                A client uses cronjobs of batch/v1beta1, which Kubernetes 1.40 removes: the client will fail after that
                upgrade.
              runbook_url: docs/runbooks/deprecated-api.md
  - name: a managed control plane upgrades the only API server, which later stays down
    interval: 1m
    input_series:
      - series: quorum:control_plane_of_others_info
        values: 1x80
      - series: 'up{job="apiserver", instance="a"}'
        values: 1x5 0x9 1x10 0x60
    alert_rule_test:
      - { eval_time: 14m, alertname: ApiServerDown, exp_alerts: [] }
      - { eval_time: 35m, alertname: ApiServerDown, exp_alerts: [] }
      - eval_time: 45m
        alertname: ApiServerDown
        exp_alerts:
          - exp_labels: { job: apiserver, severity: critical }
            exp_annotations:
              summary: The API server is down
              description: >-
                Prometheus cannot scrape any API server. Running pods continue, but nothing can be changed, scheduled or
                replaced.
              runbook_url: docs/runbooks/api-server-down.md

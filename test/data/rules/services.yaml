# Each alert on services, firing and quiet. The expected services are normally recorded by rules generated from the
# configuration, and here by a series.
rule_files: [services.yaml, nodes.yaml]
evaluation_interval: 30s
group_eval_order: [quorum-nodes-series, quorum-services-series, quorum-services]
tests:
  - name: no pod is up, then one is
    interval: 30s
    input_series:
      - series: quorum:service_info{namespace="apps", service="shop"}
        values: 1x40
      - series: up{job="business-metrics", namespace="apps", service="shop", pod="shop-1", instance="10.0.0.1:80"}
        values: 1 1 0x5 1x30
      - series: up{job="business-metrics", namespace="apps", service="shop", pod="shop-2", instance="10.0.0.3:80"}
        values: 1 1 0x38
      # The same name, but not managed by the stack.
      - series: up{job="business-metrics", namespace="other", service="shop", pod="shop-1", instance="10.0.0.2:80"}
        values: 1x40
    alert_rule_test:
      - { eval_time: 90s, alertname: ServiceDown, exp_alerts: [] }
      - eval_time: 150s
        alertname: ServiceDown
        exp_alerts:
          - exp_labels: { severity: critical, namespace: apps, service: shop }
            exp_annotations:
              summary: Service shop is down
              description: >-
                No pod of apps/shop is available, so its visitors and clients get no answer.
              runbook_url: docs/runbooks/service-down.md
      # None of several is up: the other alert covers that.
      - { eval_time: 150s, alertname: ServicePodDown, exp_alerts: [] }
      - { eval_time: 5m, alertname: ServiceDown, exp_alerts: [] }
  - name: there is no pod at all
    interval: 30s
    input_series:
      - series: quorum:service_info{namespace="apps", service="shop"}
        values: 1x40
      - series: up{job="business-metrics", namespace="apps", service="shop", pod="shop-1", instance="10.0.0.1:80"}
        values: 1x3 stale
      - series: up{job="business-metrics", namespace="apps", service="shop", pod="shop-2", instance="10.0.0.3:80"}
        values: 1x3 stale
    alert_rule_test:
      - { eval_time: 90s, alertname: ServiceDown, exp_alerts: [] }
      - eval_time: 4m
        alertname: ServiceDown
        exp_alerts:
          - exp_labels: { severity: critical, namespace: apps, service: shop }
            exp_annotations:
              summary: Service shop is down
              description: >-
                No pod of apps/shop is available, so its visitors and clients get no answer.
              runbook_url: docs/runbooks/service-down.md
  - name: one of two pods is down with its node
    interval: 30s
    input_series:
      - series: up{job="business-metrics", namespace="apps", service="shop", pod="shop-1", node="a"}
        values: 1x40
      - series: up{job="business-metrics", namespace="apps", service="shop", pod="shop-2", node="b"}
        values: 0x40
      - series: up{job="kubelet", node="b"}
        values: 0x40
    alert_rule_test:
      - { eval_time: 15m, alertname: ServicePodDown, exp_alerts: [] }
  - name: one of two pods is down
    interval: 30s
    input_series:
      - series: up{job="business-metrics", namespace="apps", service="shop", pod="shop-1", instance="10.0.0.1:80"}
        values: 1x40
      - series: up{job="business-metrics", namespace="apps", service="shop", pod="shop-2", instance="10.0.0.2:80"}
        values: 0x30
    alert_rule_test:
      - { eval_time: 4m, alertname: ServicePodDown, exp_alerts: [] }
      - eval_time: 6m
        alertname: ServicePodDown
        exp_alerts:
          - exp_labels:
              severity: warning
              job: business-metrics
              namespace: apps
              service: shop
              pod: shop-2
              instance: 10.0.0.2:80
            exp_annotations:
              summary: A pod of service shop is down
              description: >-
                Prometheus has been unable to scrape apps/shop-2 for five minutes; other pods of shop respond.
              runbook_url: docs/runbooks/service-down.md
    promql_expr_test:
      - expr: service:pods_up:ratio
        eval_time: 6m
        exp_samples:
          - labels: service:pods_up:ratio{namespace="apps", service="shop"}
            value: 0.5
  - name: a quarter of the calls fails
    interval: 30s
    input_series:
      - series: application_api{job="business-metrics", namespace="apps", service="shop", pod="shop-1", response="200"}
        values: 0+45x240
      - series: application_api{job="business-metrics", namespace="apps", service="shop", pod="shop-1", response="500"}
        values: 0+15x240
      # Client errors and cancelled calls are not errors of the service.
      - series: application_api{job="business-metrics", namespace="apps", service="cart", pod="cart-1", response="200"}
        values: 0+10x240
      - series: application_api{job="business-metrics", namespace="apps", service="cart", pod="cart-1", response="404"}
        values: 0+45x240
      - series: application_api{job="business-metrics", namespace="apps", service="cart", pod="cart-1", response="499"}
        values: 0+5x240
    alert_rule_test:
      - { eval_time: 1m, alertname: ServiceErrorsHigh, exp_alerts: [] }
      - eval_time: 10m
        alertname: ServiceErrorsHigh
        exp_alerts:
          - exp_labels: { severity: critical, namespace: apps, service: shop }
            exp_annotations:
              summary: Service shop has a high error rate
              description: >-
                25% of the requests to apps/shop in the last hour failed with a server error (5xx), and errors continue.
              runbook_url: docs/runbooks/service-errors.md
      - eval_time: 30m
        alertname: ServiceErrorsHigh
        exp_alerts:
          - exp_labels: { severity: critical, namespace: apps, service: shop }
            exp_annotations:
              summary: Service shop has a high error rate
              description: >-
                25% of the requests to apps/shop in the last hour failed with a server error (5xx), and errors continue.
              runbook_url: docs/runbooks/service-errors.md
          - exp_labels: { severity: warning, namespace: apps, service: shop }
            exp_annotations:
              summary: Service shop has an elevated error rate
              description: >-
                25% of the requests to apps/shop in the last six hours failed with a server error (5xx), and errors
                continue.
              runbook_url: docs/runbooks/service-errors.md
    promql_expr_test:
      - expr: service:requests:rate5m
        eval_time: 10m
        exp_samples:
          - labels: service:requests:rate5m{namespace="apps", service="shop"}
            value: 2
          - labels: service:requests:rate5m{namespace="apps", service="cart"}
            value: 2
      - expr: service:requests:error_ratio_rate5m
        eval_time: 10m
        exp_samples:
          - labels: service:requests:error_ratio_rate5m{namespace="apps", service="shop"}
            value: 0.25
          - labels: service:requests:error_ratio_rate5m{namespace="apps", service="cart"}
            value: 0
  - name: past errors, and one error in a hundred, do not page
    interval: 30s
    input_series:
      - series: application_api{job="business-metrics", namespace="apps", service="shop", pod="shop-1", response="200"}
        values: 0+60x400
      - series: application_api{job="business-metrics", namespace="apps", service="shop", pod="shop-1", response="503"}
        values: 0x120 0+60x30 1800x250
      - series: application_api{job="business-metrics", namespace="apps", service="cart", pod="cart-1", response="200"}
        values: 0+99x400
      - series: application_api{job="business-metrics", namespace="apps", service="cart", pod="cart-1", response="503"}
        values: 0+1x400
      # It gets no requests.
      - series: application_api{job="business-metrics", namespace="apps", service="idle", pod="idle-1", response="200"}
        values: 0x400
    alert_rule_test:
      - { eval_time: 59m, alertname: ServiceErrorsHigh, exp_alerts: [] }
      # Fifteen minutes of errors ended ten minutes ago: the hour has too many, but the last five minutes none, so there is
      # no page; there is still a warning, as the last half hour has too many.
      - eval_time: 85m
        alertname: ServiceErrorsHigh
        exp_alerts:
          - exp_labels: { severity: warning, namespace: apps, service: shop }
            exp_annotations:
              summary: Service shop has an elevated error rate
              description: >-
                14.57% of the requests to apps/shop in the last six hours failed with a server error (5xx), and errors
                continue.
              runbook_url: docs/runbooks/service-errors.md
      - { eval_time: 150m, alertname: ServiceErrorsHigh, exp_alerts: [] }
    promql_expr_test:
      - expr: round(service:requests:error_ratio_rate1h > 0.144, 0.1)
        eval_time: 85m
        exp_samples:
          - labels: '{namespace="apps", service="shop"}'
            value: 0.2
      - expr: service:requests:error_ratio_rate5m{service="idle"}
        eval_time: 85m
        exp_samples: []
  - name: one call in ten takes longer than a second
    interval: 30s
    input_series:
      - series: application_api_duration_seconds_bucket{job="business-metrics", namespace="apps", service="shop", pod="shop-1", le="0.5"}
        values: 0+90x80
      - series: application_api_duration_seconds_bucket{job="business-metrics", namespace="apps", service="shop", pod="shop-1", le="1"}
        values: 0+90x80
      - series: application_api_duration_seconds_bucket{job="business-metrics", namespace="apps", service="shop", pod="shop-1", le="2"}
        values: 0+100x80
      - series: application_api_duration_seconds_bucket{job="business-metrics", namespace="apps", service="shop", pod="shop-1", le="+Inf"}
        values: 0+100x80
      # One in fifty.
      - series: application_api_duration_seconds_bucket{job="business-metrics", namespace="apps", service="cart", pod="cart-1", le="1"}
        values: 0+98x80
      - series: application_api_duration_seconds_bucket{job="business-metrics", namespace="apps", service="cart", pod="cart-1", le="2"}
        values: 0+100x80
      - series: application_api_duration_seconds_bucket{job="business-metrics", namespace="apps", service="cart", pod="cart-1", le="+Inf"}
        values: 0+100x80
    alert_rule_test:
      - { eval_time: 15m, alertname: ServiceSlow, exp_alerts: [] }
      - eval_time: 17m
        alertname: ServiceSlow
        exp_alerts:
          - exp_labels: { severity: warning, namespace: apps, service: shop }
            exp_annotations:
              summary: Service shop has a high latency
              description: The p95 latency of apps/shop is above 1.5s.
              runbook_url: docs/runbooks/service-slow.md
    promql_expr_test:
      - expr: round(service:request_duration_seconds:p99_5m{service="shop"}, 0.1)
        eval_time: 17m
        exp_samples:
          - labels: '{namespace="apps", service="shop"}'
            value: 1.9
  - name: a service that is ready, and has its metrics elsewhere
    interval: 30s
    input_series:
      - series: quorum:service_info{namespace="apps", service="orders"}
        values: 1x60
      - series: up{job="business-metrics", namespace="apps", service="orders", pod="orders-1"}
        values: 0x60
      - series: kube_pod_status_ready{namespace="apps", pod="orders-1", condition="true"}
        values: 1x60
      # A pod that is not ready counts as down.
      - series: quorum:service_info{namespace="apps", service="shop"}
        values: 1x60
      - series: up{job="business-metrics", namespace="apps", service="shop", pod="shop-1"}
        values: 0x60
      - series: kube_pod_status_ready{namespace="apps", pod="shop-1", condition="true"}
        values: 0x60
    alert_rule_test:
      - { eval_time: 5m, alertname: ServiceNotMeasured, exp_alerts: [] }
      - eval_time: 15m
        alertname: ServiceNotMeasured
        exp_alerts:
          - exp_labels: { severity: warning, namespace: apps, service: orders }
            exp_annotations:
              summary: Service orders exposes no metrics
              description: >-
                The pods of apps/orders are ready, but expose no metrics at the configured path and port: there are no
                alerts on errors and latency.
              runbook_url: docs/runbooks/service-down.md
      - eval_time: 15m
        alertname: ServiceDown
        exp_alerts:
          - exp_labels: { severity: critical, namespace: apps, service: shop }
            exp_annotations:
              summary: Service shop is down
              description: >-
                No pod of apps/shop is available, so its visitors and clients get no answer.
              runbook_url: docs/runbooks/service-down.md
  - name: the only pod of a service is replaced, and starts in 5 minutes; later it is gone
    interval: 30s
    input_series:
      - series: quorum:service_info{namespace="apps", service="keycloak"}
        values: 1x100
      - series: up{job="business-metrics", namespace="apps", service="keycloak", pod="keycloak-0"}
        values: 1x19 0x9 1x29 stale
      # New, and as slow.
      - series: quorum:service_info{namespace="apps", service="search"}
        values: _x20 1x80
      - series: up{job="business-metrics", namespace="apps", service="search", pod="search-0"}
        values: _x22 0x7 1x70
    alert_rule_test:
      - { eval_time: 14m30s, alertname: ServiceDown, exp_alerts: [] }
      - { eval_time: 34m, alertname: ServiceDown, exp_alerts: [] }
      - eval_time: 36m30s
        alertname: ServiceDown
        exp_alerts:
          - exp_labels: { severity: critical, namespace: apps, service: keycloak }
            exp_annotations:
              summary: Service keycloak is down
              description: >-
                No pod of apps/keycloak is available, so its visitors and clients get no answer.
              runbook_url: docs/runbooks/service-down.md
  - name: the only pod of a service is crash-looping, and responds to one scrape in eight
    interval: 30s
    input_series:
      - series: quorum:service_info{namespace="apps", service="shop"}
        values: 1x60
      - series: up{job="business-metrics", namespace="apps", service="shop", pod="shop-0"}
        values: 1x20 0x6 1 0x6 1 0x6 1 0x6
    alert_rule_test:
      - { eval_time: 12m, alertname: ServiceDown, exp_alerts: [] }
      - eval_time: 20m30s
        alertname: ServiceDown
        exp_alerts:
          - exp_labels: { severity: critical, namespace: apps, service: shop }
            exp_annotations:
              summary: Service shop is down
              description: >-
                No pod of apps/shop is available, so its visitors and clients get no answer.
              runbook_url: docs/runbooks/service-down.md
  - name: kube-state-metrics is replaced, while a ready service has its metrics elsewhere
    interval: 30s
    input_series:
      - series: quorum:service_info{namespace="apps", service="orders"}
        values: 1x60
      - series: up{job="business-metrics", namespace="apps", service="orders", pod="orders-1"}
        values: 0x60
      - series: kube_pod_status_ready{namespace="apps", pod="orders-1", condition="true"}
        values: 1x30 stale _x5 1x20
    alert_rule_test:
      - { eval_time: 18m, alertname: ServiceDown, exp_alerts: [] }
  - name: one call of six in an hour fails, and another takes 8 seconds
    interval: 30s
    input_series:
      - series: application_api{job="business-metrics", namespace="apps", service="report", pod="report-1", response="200"}
        values: 0x19 1x19 2x19 3x19 4x19 5x60
      - series: application_api{job="business-metrics", namespace="apps", service="report", pod="report-1", response="500"}
        values: 0x109 1x60
      - series: application_api_duration_seconds_bucket{job="business-metrics", namespace="apps", service="report", pod="report-1", le="1"}
        values: 0x19 1x19 2x19 3x19 4x19 5x60
      - series: application_api_duration_seconds_bucket{job="business-metrics", namespace="apps", service="report", pod="report-1", le="10"}
        values: 0x19 1x19 2x19 3x19 4x19 5x9 6x60
      - series: application_api_duration_seconds_bucket{job="business-metrics", namespace="apps", service="report", pod="report-1", le="+Inf"}
        values: 0x19 1x19 2x19 3x19 4x19 5x9 6x60
    alert_rule_test:
      - { eval_time: 59m, alertname: ServiceErrorsHigh, exp_alerts: [] }
      - { eval_time: 75m, alertname: ServiceErrorsHigh, exp_alerts: [] }
      - { eval_time: 59m, alertname: ServiceSlow, exp_alerts: [] }

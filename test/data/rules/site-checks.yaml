# SiteDown, firing and quiet, on series as the blackbox exporter writes them.
rule_files: [site-checks.yaml]
evaluation_interval: 1m
tests:
  - name: an app that begins to answer 500 has one alert, that of its Service
    interval: 1m
    input_series:
      - series: probe_http_status_code{job="quorum-sites", namespace="apps", service="web", check="service", url="http://web.apps.svc:80/"}
        values: 200x4 500x5 200x5
      - series: probe_http_status_code{job="quorum-sites", namespace="apps", service="web", check="public", url="http://web.example.com/"}
        values: 200x4 500x5 200x5
    alert_rule_test:
      - { eval_time: 7m, alertname: SiteDown, exp_alerts: [] }
      - eval_time: 8m
        alertname: SiteDown
        exp_alerts:
          - exp_labels:
              { severity: critical, namespace: apps, service: web, check: service, url: "http://web.apps.svc:80/" }
            exp_annotations:
              summary: Visitors of web get status 500 from the app
              description: Requests for http://web.apps.svc:80/ have failed for three minutes. They go directly to the Service apps/web, so the cause is in the app or in what it calls.
              runbook_url: docs/runbooks/site-down.md
      - { eval_time: 11m, alertname: SiteDown, exp_alerts: [] }
  - name: an app that has never answered anything but 500
    interval: 1m
    input_series:
      - series: probe_http_status_code{job="quorum-sites", namespace="apps", service="web", check="service", url="http://web.apps.svc:80/"}
        values: 500x5
    alert_rule_test:
      - eval_time: 4m
        alertname: SiteDown
        exp_alerts:
          - exp_labels:
              { severity: critical, namespace: apps, service: web, check: service, url: "http://web.apps.svc:80/" }
            exp_annotations:
              summary: Visitors of web get status 500 from the app
              description: Requests for http://web.apps.svc:80/ have failed for three minutes. They go directly to the Service apps/web, so the cause is in the app or in what it calls.
              runbook_url: docs/runbooks/site-down.md
  - name: the controller's 404 after the Ingress is deleted
    interval: 1m
    input_series:
      - series: probe_http_status_code{job="quorum-sites", namespace="apps", service="web", check="service", url="http://web.apps.svc:80/"}
        values: 302x10
      - series: probe_http_status_code{job="quorum-sites", namespace="apps", service="web", check="public", url="http://web.example.com/"}
        values: 302x4 404x5
    alert_rule_test:
      - eval_time: 8m
        alertname: SiteDown
        exp_alerts:
          - exp_labels:
              { severity: critical, namespace: apps, service: web, check: public, url: "http://web.example.com/" }
            exp_annotations:
              summary: Visitors of web get status 404 at its public URL
              description: "Requests for http://web.example.com/ have failed for three minutes. The Service apps/web responds, so the cause is in front of it: DNS, the certificate, the load balancer or the ingress."
              runbook_url: docs/runbooks/site-down.md
  - name: a public URL behind a login that stops responding
    interval: 1m
    input_series:
      - series: probe_http_status_code{job="quorum-sites", namespace="apps", service="web", check="service", url="http://web.apps.svc:80/"}
        values: 200x10
      - series: probe_http_status_code{job="quorum-sites", namespace="apps", service="web", check="public", url="http://web.example.com/"}
        values: 401x4 0x5
    alert_rule_test:
      - { eval_time: 4m, alertname: SiteDown, exp_alerts: [] }
      - eval_time: 8m
        alertname: SiteDown
        exp_alerts:
          - exp_labels:
              { severity: critical, namespace: apps, service: web, check: public, url: "http://web.example.com/" }
            exp_annotations:
              summary: Visitors of web get no response at its public URL
              description: "Requests for http://web.example.com/ have failed for three minutes. The Service apps/web responds, so the cause is in front of it: DNS, the certificate, the load balancer or the ingress."
              runbook_url: docs/runbooks/site-down.md
  - name: "no outage: a public URL that pods cannot reach, a port without HTTP, the app's own 404, a short rollout, and a service without pods"
    interval: 1m
    input_series:
      - series: probe_http_status_code{job="quorum-sites", namespace="apps", service="nat", check="service", url="http://nat.apps.svc:80/"}
        values: 200x10
      - series: probe_http_status_code{job="quorum-sites", namespace="apps", service="nat", check="public", url="http://nat.example.com/"}
        values: 0x10
      - series: probe_http_status_code{job="quorum-sites", namespace="apps", service="game", check="service", url="http://game.apps.svc:80/"}
        values: 0x10
      - series: probe_http_status_code{job="quorum-sites", namespace="apps", service="api", check="service", url="http://api.apps.svc:80/"}
        values: 404x10
      - series: probe_http_status_code{job="quorum-sites", namespace="apps", service="api", check="public", url="http://api.example.com/"}
        values: 404x10
      - series: probe_http_status_code{job="quorum-sites", namespace="apps", service="slow", check="service", url="http://slow.apps.svc:80/"}
        values: 200x5 0x1 200x3
      - series: probe_http_status_code{job="quorum-sites", namespace="apps", service="paused", check="service", url="http://paused.apps.svc:80/"}
        values: 200x2 0x8
      - series: probe_http_status_code{job="quorum-sites", namespace="apps", service="paused", check="public", url="http://paused.example.com/"}
        values: 200x2 503x8
      - series: service:pods_available:sum{namespace="apps", service="paused"}
        values: 1x2 0x8
    alert_rule_test:
      - { eval_time: 7m, alertname: SiteDown, exp_alerts: [] }
      - { eval_time: 10m, alertname: SiteDown, exp_alerts: [] }
  - name: a service that was just paused has no failing check
    interval: 1m
    input_series:
      - series: probe_http_status_code{job="quorum-sites", namespace="apps", service="old", check="service"}
        values: 200 0 stale
      - series: service:pods_wanted:sum{namespace="apps", service="old"}
        values: 1 0x5
    promql_expr_test:
      - { expr: "site:up:bool", eval_time: 2m, exp_samples: [] }
  - name: a public URL that has always redirected to itself, and one that sets a cookie with that
    interval: 1m
    input_series:
      - series: probe_http_status_code{job="quorum-sites", namespace="apps", service="web", check="public", url="https://web.example.com/"}
        values: 308x5
      - series: probe_failed_due_to_regex{job="quorum-sites", namespace="apps", service="web", check="public", url="https://web.example.com/"}
        values: 1x5
      - series: probe_http_status_code{job="quorum-sites", namespace="apps", service="shop", check="public", url="https://shop.example.com/"}
        values: 302x5
      - series: probe_failed_due_to_regex{job="quorum-sites", namespace="apps", service="shop", check="public", url="https://shop.example.com/"}
        values: 1x5
      - series: probe_failed_due_to_regex{job="quorum-sites", namespace="apps", service="shop", check="cookie", url="https://shop.example.com/"}
        values: 1x5
    alert_rule_test:
      - eval_time: 4m
        alertname: SiteDown
        exp_alerts:
          - exp_labels:
              { severity: critical, namespace: apps, service: web, check: public, url: "https://web.example.com/" }
            exp_annotations:
              summary: Visitors of web get status 308 at its public URL
              description: Requests for https://web.example.com/ have failed for three minutes. The URL redirects to itself, or where the Service does not. The app must serve plain HTTP, and trust the header X-Forwarded-Proto.
              runbook_url: docs/runbooks/site-down.md

# Each alert on the ingress controller, firing and quiet. The rules generated from a configuration are added as
# test/data/rules/api-server.yaml describes.
rule_files: [ingress.yaml, configured-scrapes.yaml]
evaluation_interval: 1m
# Prometheus evaluates groups concurrently; a fixed order makes the times below deterministic.
group_eval_order: [quorum-prometheus-configured, quorum-ingress]
tests:
  - name: no controller is up; earlier, one of two was
    interval: 1m
    input_series:
      - series: 'up{job="traefik", instance="a"}'
        values: 1x15 0x10
      - series: 'up{job="traefik", instance="b"}'
        values: 0x25
    alert_rule_test:
      - { eval_time: 15m, alertname: IngressControllerDown, exp_alerts: [] }
      - { eval_time: 17m, alertname: IngressControllerDown, exp_alerts: [] }
      - eval_time: 20m
        alertname: IngressControllerDown
        exp_alerts:
          - exp_labels: { job: traefik, severity: critical }
            exp_annotations:
              summary: The ingress controller is down
              description: >-
                Prometheus cannot scrape any pod of the ingress controller. External clients cannot connect to services
                behind it.
              runbook_url: docs/runbooks/ingress-errors.md
  - name: one request in ten fails for one service, all for another, few for a third
    interval: 1m
    input_series:
      - series: 'traefik_service_requests_total{job="traefik", pod="traefik-0", service="apps-shop-80@kubernetes", code="200", method="GET", protocol="http"}'
        values: 0+90x30
      - series: 'traefik_service_requests_total{job="traefik", pod="traefik-0", service="apps-shop-80@kubernetes", code="500", method="GET", protocol="http"}'
        values: 0+10x30
      - series: 'traefik_service_requests_total{job="traefik", pod="traefik-0", service="apps-cart-80@kubernetes", code="503", method="GET", protocol="http"}'
        values: 0+10x30
      - series: 'traefik_service_requests_total{job="traefik", pod="traefik-0", service="apps-list-80@kubernetes", code="200", method="GET", protocol="http"}'
        values: 0+99x30
      - series: 'traefik_service_requests_total{job="traefik", pod="traefik-0", service="apps-list-80@kubernetes", code="502", method="GET", protocol="http"}'
        values: 0+1x30
      - series: 'traefik_service_server_up{job="traefik", pod="traefik-0", service="apps-checked@file", url="http://10.0.0.1"}'
        values: 0x30
      - series: 'traefik_service_server_up{job="traefik", pod="traefik-0", service="apps-checked@file", url="http://10.0.0.2"}'
        values: 1x10 0x20
    alert_rule_test:
      - { eval_time: 9m, alertname: IngressErrors, exp_alerts: [] }
      - eval_time: 15m
        alertname: IngressErrors
        exp_alerts:
          - exp_labels: { service: "apps-cart-80@kubernetes", severity: warning }
            exp_annotations:
              summary: Ingress requests to apps-cart-80@kubernetes are failing
              description: >-
                100% of the external requests to apps-cart-80@kubernetes get an error.
              runbook_url: docs/runbooks/ingress-errors.md
          - exp_labels: { service: "apps-shop-80@kubernetes", severity: warning }
            exp_annotations:
              summary: Ingress requests to apps-shop-80@kubernetes are failing
              description: >-
                10% of the external requests to apps-shop-80@kubernetes get an error.
              runbook_url: docs/runbooks/ingress-errors.md
      - { eval_time: 2m, alertname: IngressBackendsDown, exp_alerts: [] }
      - eval_time: 10m
        alertname: IngressBackendsDown
        exp_alerts:
          - exp_labels: { service: "apps-cart-80@kubernetes", severity: critical }
            exp_annotations:
              summary: No healthy backend for apps-cart-80@kubernetes
              description: No pod of apps-cart-80@kubernetes responds to the ingress controller.
              runbook_url: docs/runbooks/ingress-errors.md
      - eval_time: 20m
        alertname: IngressBackendsDown
        exp_alerts:
          - exp_labels: { service: "apps-cart-80@kubernetes", severity: critical }
            exp_annotations:
              summary: No healthy backend for apps-cart-80@kubernetes
              description: No pod of apps-cart-80@kubernetes responds to the ingress controller.
              runbook_url: docs/runbooks/ingress-errors.md
          - exp_labels: { service: "apps-checked@file", severity: critical }
            exp_annotations:
              summary: No healthy backend for apps-checked@file
              description: No pod of apps-checked@file responds to the ingress controller.
              runbook_url: docs/runbooks/ingress-errors.md
  - name: certificates expire in nine days, in two, and in thirty
    interval: 5m
    input_series:
      - series: 'traefik_tls_certs_not_after{job="traefik", pod="traefik-0", cn="", sans="soon.example.com", serial="1"}'
        values: 777600x40
      - series: 'traefik_tls_certs_not_after{job="traefik", pod="traefik-0", cn="", sans="now.example.com", serial="2"}'
        values: 172800x40
      - series: 'traefik_tls_certs_not_after{job="traefik", pod="traefik-0", cn="", sans="later.example.com", serial="3"}'
        values: 2592000x40
      # Renewed a month before it expires, while the pod kept running: the pod reports both.
      - series: 'traefik_tls_certs_not_after{job="traefik", pod="traefik-0", cn="", sans="renewed.example.com", serial="4"}'
        values: 172800x40
      - series: 'traefik_tls_certs_not_after{job="traefik", pod="traefik-0", cn="", sans="renewed.example.com", serial="5"}'
        values: 7776000x40
      # One of two pods has not seen the new one.
      - series: 'traefik_tls_certs_not_after{job="traefik", pod="traefik-0", cn="", sans="half.example.com", serial="6"}'
        values: 777600x40
      - series: 'traefik_tls_certs_not_after{job="traefik", pod="traefik-1", cn="", sans="half.example.com", serial="6"}'
        values: 777600x40
      - series: 'traefik_tls_certs_not_after{job="traefik", pod="traefik-1", cn="", sans="half.example.com", serial="7"}'
        values: 7776000x40
    alert_rule_test:
      - { eval_time: 30m, alertname: IngressCertificateExpires, exp_alerts: [] }
      - eval_time: 2h
        alertname: IngressCertificateExpires
        exp_alerts:
          - exp_labels: { sans: "now.example.com", severity: critical }
            exp_annotations:
              summary: The ingress certificate for now.example.com expires soon
              description: >-
                The ingress controller's certificate for now.example.com expires in 1d 22h 0m 0s. Then clients cannot
                connect.
              runbook_url: docs/runbooks/ingress-certificate.md
          - exp_labels: { sans: "now.example.com", severity: warning }
            exp_annotations:
              summary: The ingress certificate for now.example.com expires soon
              description: >-
                The ingress controller's certificate for now.example.com expires in 1d 22h 0m 0s. Then clients cannot
                connect.
              runbook_url: docs/runbooks/ingress-certificate.md
          - exp_labels: { sans: "half.example.com", severity: warning }
            exp_annotations:
              summary: The ingress certificate for half.example.com expires soon
              description: >-
                The ingress controller's certificate for half.example.com expires in 8d 22h 0m 0s. Then clients cannot
                connect.
              runbook_url: docs/runbooks/ingress-certificate.md
          - exp_labels: { sans: "soon.example.com", severity: warning }
            exp_annotations:
              summary: The ingress certificate for soon.example.com expires soon
              description: >-
                The ingress controller's certificate for soon.example.com expires in 8d 22h 0m 0s. Then clients cannot
                connect.
              runbook_url: docs/runbooks/ingress-certificate.md
  - name: requests through ingress-nginx fail
    interval: 1m
    input_series:
      - series: nginx_ingress_controller_requests{job="ingress-nginx", namespace="apps", service="shop", status="200"}
        values: 0+90x40
      - series: nginx_ingress_controller_requests{job="ingress-nginx", namespace="apps", service="shop", status="502"}
        values: 0+10x40
      - series: nginx_ingress_controller_requests{job="ingress-nginx", namespace="apps", service="cart", status="200"}
        values: 0+90x40
    alert_rule_test:
      - eval_time: 20m
        alertname: IngressErrors
        exp_alerts:
          - exp_labels: { severity: warning, namespace: apps, service: shop }
            exp_annotations:
              summary: Ingress requests to shop are failing
              description: >-
                10% of the external requests to shop get an error.
              runbook_url: docs/runbooks/ingress-errors.md
  - name: one request gets 502 while a pod is replaced, and there is no other
    interval: 1m
    input_series:
      - series: 'traefik_service_requests_total{job="traefik", pod="traefik-0", service="apps-wiki-80@kubernetes", code="200"}'
        values: 4711x40
      - series: 'traefik_service_requests_total{job="traefik", pod="traefik-0", service="apps-wiki-80@kubernetes", code="502"}'
        values: 1x20 2x20
    alert_rule_test:
      - { eval_time: 25m, alertname: IngressBackendsDown, exp_alerts: [] }
  - name: no backend of ingress-nginx responds, and a manually created certificate expires
    interval: 1m
    input_series:
      - { series: 'up{job="traefik"}', values: 1x180 }
      - series: nginx_ingress_controller_requests{namespace="apps", service="web", status="200"}
        values: 0+600x30 18000x150
      - series: nginx_ingress_controller_requests{namespace="apps", service="web", status="503"}
        values: 0x30 0+600x150
      - series: nginx_ingress_controller_ssl_expire_time_seconds{host="shop.example.com", secret_name="by-hand"}
        values: 12000x180
      # The controller's default certificate, which it serves for unknown hostnames.
      - series: nginx_ingress_controller_ssl_expire_time_seconds{host="_"}
        values: 12000x180
    promql_expr_test:
      - expr: count by (alertname, service, sans) (ALERTS{alertstate="firing", severity="critical"})
        eval_time: 150m
        exp_samples:
          - { labels: '{alertname="IngressBackendsDown", service="web"}', value: 1 }
          - { labels: '{alertname="IngressCertificateExpires", sans="shop.example.com"}', value: 1 }

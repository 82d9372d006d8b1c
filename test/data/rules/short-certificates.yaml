# Certificates that are short-lived by design, over days: the rules are evaluated hourly here, since every minute would
# take too long.
rule_files: [certificates.yaml, ingress.yaml]
evaluation_interval: 1h
group_eval_order: [quorum-certificates-series, quorum-certificates]
tests:
  - name: a client that has always had certificates that last a few hours
    interval: 2m
    input_series:
      - series: apiserver_client_certificate_expiration_seconds_bucket{job="apiserver", instance="a", le="86400.0"}
        values: 0+3x3800
      - series: apiserver_client_certificate_expiration_seconds_bucket{job="apiserver", instance="a", le="345600.0"}
        values: 0+3x3800
    alert_rule_test:
      - { eval_time: 121h, alertname: ClientCertificateExpires, exp_alerts: [] }
  - name: control-plane certificates that are issued for 20 days
    interval: 4m
    input_series:
      # Expires after 7 days and 10 hours.
      - series: quorum_control_plane_certificate_end_timestamp_seconds{certificate="API server", host="10.0.0.1", instance="a"}
        values: 640800x2700
      - series: quorum_control_plane_certificate_begin_timestamp_seconds{certificate="API server", host="10.0.0.1", instance="a"}
        values: -1087200x2700
    alert_rule_test:
      # A third of its lifetime is left after 18 hours, a tenth after 5 days and 10 hours.
      - { eval_time: 17h, alertname: ControlPlaneCertificateExpires, exp_alerts: [] }
      - eval_time: 34h
        alertname: ControlPlaneCertificateExpires
        exp_alerts:
          - exp_labels: { severity: warning, certificate: API server, host: 10.0.0.1 }
            exp_annotations:
              summary: "A control plane certificate expires soon: API server 10.0.0.1"
              description: >-
                The certificate of API server 10.0.0.1 expires in 6d 0h 0m 0s. Then the control plane stops working.
              runbook_url: docs/runbooks/certificate-expires.md
      - eval_time: 154h
        alertname: ControlPlaneCertificateExpires
        exp_alerts:
          - exp_labels: { severity: warning, certificate: API server, host: 10.0.0.1 }
            exp_annotations: &late
              summary: "A control plane certificate expires soon: API server 10.0.0.1"
              description: >-
                The certificate of API server 10.0.0.1 expires in 1d 0h 0m 0s. Then the control plane stops working.
              runbook_url: docs/runbooks/certificate-expires.md
          - exp_labels: { severity: critical, certificate: API server, host: 10.0.0.1 }
            exp_annotations: *late
  - name: ingress certificates that are issued for six and a half days and renewed after four, until renewal stops
    interval: 1h
    input_series:
      - series: traefik_tls_certs_not_after{job="traefik", pod="traefik-0", sans="shop.example.com", serial="1"}
        values: 561600x672
      - series: traefik_tls_certs_not_after{job="traefik", pod="traefik-0", sans="shop.example.com", serial="2"}
        values: _x96 907200x576
      - series: traefik_tls_certs_not_after{job="traefik", pod="traefik-0", sans="shop.example.com", serial="3"}
        values: _x192 1252800x480
      - series: traefik_tls_certs_not_after{job="traefik", pod="traefik-0", sans="shop.example.com", serial="4"}
        values: _x288 1598400x384
      - series: traefik_tls_certs_not_after{job="traefik", pod="traefik-0", sans="shop.example.com", serial="5"}
        values: _x384 1944000x288
      - series: traefik_tls_certs_not_after{job="traefik", pod="traefik-0", sans="shop.example.com", serial="6"}
        values: _x480 2289600x192
    alert_rule_test:
      # An hour before the sixth is issued.
      - { eval_time: 479h, alertname: IngressCertificateExpires, exp_alerts: [] }
      # It has not been renewed for five and a half days.
      - eval_time: 612h
        alertname: IngressCertificateExpires
        exp_alerts:
          - exp_labels: { sans: shop.example.com, severity: critical }
            exp_annotations:
              summary: The ingress certificate for shop.example.com expires soon
              description: >-
                The ingress controller's certificate for shop.example.com expires in 1d 0h 0m 0s. Then clients cannot
                connect.
              runbook_url: docs/runbooks/ingress-certificate.md

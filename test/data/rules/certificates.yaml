# Each alert on certificates, firing and quiet.
rule_files: [certificates.yaml]
evaluation_interval: 1m
group_eval_order: [quorum-certificates-series, quorum-certificates]
tests:
  - name: kubelet certificates that are not renewed
    interval: 1m
    input_series:
      # Half a day left, and a year; c's is the serving certificate.
      - series: kubelet_certificate_manager_client_ttl_seconds{job="kubelet", node="a"}
        values: 43200x120
      - series: kubelet_certificate_manager_server_ttl_seconds{job="kubelet", node="a"}
        values: 31536000x120
      - series: kubelet_certificate_manager_server_ttl_seconds{job="kubelet", node="c"}
        values: 43200x120
      # Their CSRs are not approved: an error every 16 minutes.
      - series: kubelet_certificate_manager_client_expiration_renew_errors{job="kubelet", node="a"}
        values: 0x15 1x15 2x15 3x15 4x15 5x15 6x15 7x15
      - series: kubelet_server_expiration_renew_errors{job="kubelet", node="c"}
        values: 0x15 1x15 2x15 3x15 4x15 5x15 6x15 7x15
      # Some errors, and then a successful renewal.
      - series: kubelet_certificate_manager_client_ttl_seconds{job="kubelet", node="b"}
        values: 43200x4 3888000x120
      - series: kubelet_certificate_manager_client_expiration_renew_errors{job="kubelet", node="b"}
        values: 0 0 1 4x120
    alert_rule_test:
      - { eval_time: 74m, alertname: KubeletCertificateExpires, exp_alerts: [] }
      - eval_time: 80m
        alertname: KubeletCertificateExpires
        exp_alerts:
          - exp_labels: { severity: critical, node: a }
            exp_annotations:
              summary: A kubelet certificate of a expires soon
              description: >-
                A certificate of the kubelet of a expires in 12h 0m 0s, and is not renewed. Then the node becomes
                NotReady.
              runbook_url: docs/runbooks/certificate-expires.md
          - exp_labels: { severity: critical, node: c }
            exp_annotations:
              summary: A kubelet certificate of c expires soon
              description: >-
                A certificate of the kubelet of c expires in 12h 0m 0s, and is not renewed. Then the node becomes
                NotReady.
              runbook_url: docs/runbooks/certificate-expires.md
      - { eval_time: 74m, alertname: KubeletCertificateRenewalFails, exp_alerts: [] }
      - eval_time: 110m
        alertname: KubeletCertificateRenewalFails
        exp_alerts:
          - exp_labels: { severity: warning, node: a }
            exp_annotations:
              summary: Kubelet certificate renewal fails on a
              description: The kubelet of a has requested a new certificate for an hour without getting one.
              runbook_url: docs/runbooks/certificate-expires.md
          - exp_labels: { severity: warning, node: c }
            exp_annotations:
              summary: Kubelet certificate renewal fails on c
              description: The kubelet of c has requested a new certificate for an hour without getting one.
              runbook_url: docs/runbooks/certificate-expires.md
  - name: kubelet certificates that are short-lived by design, for 45 days and for one
    interval: 1m
    input_series:
      # Renewed when a tenth of its lifetime is left.
      - series: kubelet_certificate_manager_server_ttl_seconds{job="kubelet", node="eks"}
        values: 388800-60x100 3888000-60x100
      - series: kubelet_server_expiration_renew_errors{job="kubelet", node="eks"}
        values: 0x200
      - series: kubelet_certificate_manager_client_ttl_seconds{job="kubelet", node="a"}
        values: 14640-60x100 86400-60x100
      - series: kubelet_certificate_manager_client_expiration_renew_errors{job="kubelet", node="a"}
        values: 0x200
      - series: apiserver_client_certificate_expiration_seconds_bucket{job="apiserver", instance="a", le="86400.0"}
        values: 0+3x200
      - series: apiserver_client_certificate_expiration_seconds_bucket{job="apiserver", instance="a", le="345600.0"}
        values: 0+3x200
    alert_rule_test:
      - { eval_time: 95m, alertname: KubeletCertificateExpires, exp_alerts: [] }
      - { eval_time: 95m, alertname: KubeletCertificateRenewalFails, exp_alerts: [] }
      - { eval_time: 95m, alertname: ClientCertificateExpires, exp_alerts: [] }
      - { eval_time: 190m, alertname: KubeletCertificateExpires, exp_alerts: [] }
  - name: clients whose certificates expire within one day and within four
    interval: 1m
    input_series:
      # Prometheus 3 writes integer bounds as 345600.0.
      - series: apiserver_client_certificate_expiration_seconds_bucket{job="apiserver", instance="a", le="86400.0"}
        values: 0x20 0+3x20
      - series: apiserver_client_certificate_expiration_seconds_bucket{job="apiserver", instance="a", le="345600.0"}
        values: 0+3x40
      - series: apiserver_client_certificate_expiration_seconds_bucket{job="apiserver", instance="a", le="2.592e+06"}
        values: 0+9x40
    alert_rule_test:
      - { eval_time: 4m, alertname: ClientCertificateExpires, exp_alerts: [] }
      - eval_time: 23m
        alertname: ClientCertificateExpires
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: A client certificate of the API server expires within four days
              description: >-
                A client of the API server uses a certificate that expires in less than four days: a control plane
                component or a user.
              runbook_url: docs/runbooks/certificate-expires.md
      - eval_time: 30m
        alertname: ClientCertificateExpires
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: A client certificate of the API server expires within four days
              description: >-
                A client of the API server uses a certificate that expires in less than four days: a control plane
                component or a user.
              runbook_url: docs/runbooks/certificate-expires.md
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: A client certificate of the API server expires within a day
              description: >-
                A client of the API server uses a certificate that expires in less than a day: a control plane component
                or a user.
              runbook_url: docs/runbooks/certificate-expires.md
  - name: a person who has logged in over SSH, and later a client whose certificate expires
    interval: 1m
    input_series:
      - series: apiserver_client_certificate_expiration_seconds_bucket{job="apiserver", instance="a", le="21600.0"}
        values: 0+3x40
      - series: apiserver_client_certificate_expiration_seconds_bucket{job="apiserver", instance="a", le="86400.0"}
        values: 0+3x40
      - series: apiserver_client_certificate_expiration_seconds_bucket{job="apiserver", instance="a", le="345600.0"}
        values: 0+3x20 66+6x19
    alert_rule_test:
      - { eval_time: 20m, alertname: ClientCertificateExpires, exp_alerts: [] }
    promql_expr_test:
      - expr: count by (severity) (ALERTS{alertname="ClientCertificateExpires", alertstate="firing"})
        eval_time: 35m
        exp_samples: [{ labels: '{severity="warning"}', value: 1 }]
  - name: clients whose certificates expire in a few weeks
    interval: 1m
    input_series:
      - series: apiserver_client_certificate_expiration_seconds_bucket{job="apiserver", instance="a", le="345600"}
        values: 0x40
      - series: apiserver_client_certificate_expiration_seconds_bucket{job="apiserver", instance="a", le="604800"}
        values: 0+3x40
      - series: apiserver_client_certificate_expiration_seconds_bucket{job="apiserver", instance="a", le="2.592e+06"}
        values: 0+9x40
    alert_rule_test:
      - { eval_time: 30m, alertname: ClientCertificateExpires, exp_alerts: [] }
  - name: certificates of cert-manager, renewed and not
    interval: 5m
    input_series:
      # Due for renewal at 1 h, expires at 20 h.
      - series: certmanager_certificate_renewal_timestamp_seconds{namespace="apps", name="shop-tls", issuer_name="ca", issuer_kind="ClusterIssuer", issuer_group="cert-manager.io"}
        values: 3600x60
      - series: certmanager_certificate_expiration_timestamp_seconds{namespace="apps", name="shop-tls", issuer_name="ca", issuer_kind="ClusterIssuer", issuer_group="cert-manager.io"}
        values: 72000x60
      # Valid for a few hours, and always renewed in time.
      - series: certmanager_certificate_renewal_timestamp_seconds{namespace="apps", name="short", issuer_name="ca", issuer_kind="ClusterIssuer", issuer_group="cert-manager.io"}
        values: 7200x20 14400x40
      - series: certmanager_certificate_expiration_timestamp_seconds{namespace="apps", name="short", issuer_name="ca", issuer_kind="ClusterIssuer", issuer_group="cert-manager.io"}
        values: 10800x20 18000x40
      # Not issued yet.
      - series: certmanager_certificate_renewal_timestamp_seconds{namespace="apps", name="new", issuer_name="ca", issuer_kind="ClusterIssuer", issuer_group="cert-manager.io"}
        values: 0x60
      - series: certmanager_certificate_expiration_timestamp_seconds{namespace="apps", name="new", issuer_name="ca", issuer_kind="ClusterIssuer", issuer_group="cert-manager.io"}
        values: 0x60
      - series: certmanager_certificate_ready_status{namespace="apps", name="new", condition="True"}
        values: 0x60
      - series: certmanager_certificate_ready_status{namespace="apps", name="short", condition="True"}
        values: 0 1x59
      - series: certmanager_certificate_ready_status{namespace="apps", name="short", condition="False"}
        values: 1 0x59
    alert_rule_test:
      - { eval_time: 10m, alertname: CertificateNotIssued, exp_alerts: [] }
      - eval_time: 30m
        alertname: CertificateNotIssued
        exp_alerts:
          - exp_labels: { severity: warning, namespace: apps, name: new }
            exp_annotations:
              summary: Certificate new is not issued
              description: cert-manager has no valid certificate for apps/new, so clients reject its hostnames.
              runbook_url: docs/runbooks/certificate-expires.md
      - { eval_time: 125m, alertname: CertificateNotRenewed, exp_alerts: [] }
      - { eval_time: 124m, alertname: CertificateExpires, exp_alerts: [] }
      - eval_time: 150m
        alertname: CertificateNotRenewed
        exp_alerts:
          - exp_labels: { severity: warning, namespace: apps, name: shop-tls }
            exp_annotations:
              summary: Certificate shop-tls is not renewed
              description: cert-manager should have renewed apps/shop-tls 1h 30m 0s ago, but has not.
              runbook_url: docs/runbooks/certificate-expires.md
      - eval_time: 150m
        alertname: CertificateExpires
        exp_alerts:
          - exp_labels: { severity: critical, namespace: apps, name: shop-tls }
            exp_annotations:
              summary: Certificate shop-tls expires within a day
              description: >-
                apps/shop-tls expires in 17h 30m 0s, and cert-manager cannot renew it. Then its clients cannot connect.
              runbook_url: docs/runbooks/certificate-expires.md
  - name: control-plane certificates, renewed and not; another host checked one before its renewal
    interval: 4m
    input_series:
      # Expires after 30 days and 10 hours.
      - series: quorum_control_plane_certificate_end_timestamp_seconds{certificate="API server", host="10.0.0.1", instance="a"}
        values: 2628000x360
      # After 7 days and 10 hours.
      - series: quorum_control_plane_certificate_end_timestamp_seconds{certificate="etcd server", host="10.0.0.1", instance="a"}
        values: 640800x360
      # Expires after 12 days according to a host with stale data; renewed according to a host that has checked since.
      - series: quorum_control_plane_certificate_end_timestamp_seconds{certificate="etcd peer", host="10.0.0.1", instance="b"}
        values: 1036800x360
      - series: quorum_control_plane_certificate_end_timestamp_seconds{certificate="etcd peer", host="10.0.0.1", instance="a"}
        values: 31536000x360
    alert_rule_test:
      - eval_time: 9h
        alertname: ControlPlaneCertificateExpires
        exp_alerts:
          - exp_labels: { severity: warning, certificate: etcd server, host: 10.0.0.1 }
            exp_annotations:
              summary: "A control plane certificate expires soon: etcd server 10.0.0.1"
              description: >-
                The certificate of etcd server 10.0.0.1 expires in 7d 1h 0m 0s. Then the control plane stops working.
              runbook_url: docs/runbooks/certificate-expires.md
      - eval_time: 22h
        alertname: ControlPlaneCertificateExpires
        exp_alerts:
          - exp_labels: { severity: warning, certificate: API server, host: 10.0.0.1 }
            exp_annotations:
              summary: "A control plane certificate expires soon: API server 10.0.0.1"
              description: >-
                The certificate of API server 10.0.0.1 expires in 29d 12h 0m 0s. Then the control plane stops working.
              runbook_url: docs/runbooks/certificate-expires.md
          - exp_labels: { severity: warning, certificate: etcd server, host: 10.0.0.1 }
            exp_annotations: &soon
              summary: "A control plane certificate expires soon: etcd server 10.0.0.1"
              description: >-
                The certificate of etcd server 10.0.0.1 expires in 6d 12h 0m 0s. Then the control plane stops working.
              runbook_url: docs/runbooks/certificate-expires.md
          - exp_labels: { severity: critical, certificate: etcd server, host: 10.0.0.1 }
            exp_annotations: *soon
  - name: control-plane certificates with a year left
    interval: 4m
    input_series:
      - series: quorum_control_plane_certificate_end_timestamp_seconds{certificate="API server", host="10.0.0.1", instance="a"}
        values: 31536000x60
    alert_rule_test:
      - { eval_time: 3h, alertname: ControlPlaneCertificateExpires, exp_alerts: [] }

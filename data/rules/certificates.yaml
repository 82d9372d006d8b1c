# Certificates that expire soon: of kubelets, of the API server's clients, and of cert-manager if Prometheus scrapes it. Lifetimes
# depend on the issuer, from hours to years: a certificate with a short lifetime by design must not raise an alert.
groups:
  - name: quorum-certificates-series
    rules:
      # Remaining fraction of the lifetime.
      - record: quorum:control_plane_certificate_left:ratio
        expr: |
          (max by (certificate, host) (quorum_control_plane_certificate_end_timestamp_seconds) - time())
            /
          (
            max by (certificate, host) (quorum_control_plane_certificate_end_timestamp_seconds)
              - max by (certificate, host) (quorum_control_plane_certificate_begin_timestamp_seconds)
          )
  - name: quorum-certificates
    rules:
      # A kubelet counts an unanswered certificate request as an error after 15 minutes, and then retries.
      - alert: KubeletCertificateExpires
        expr: |
          max by (node) (kubelet_certificate_manager_client_ttl_seconds{job="kubelet"}) < 86400
            and on (node)
          max by (node) (increase(kubelet_certificate_manager_client_expiration_renew_errors{job="kubelet"}[30m])) > 0
            or
          max by (node) (kubelet_certificate_manager_server_ttl_seconds{job="kubelet"}) < 86400
            and on (node)
          max by (node) (increase(kubelet_server_expiration_renew_errors{job="kubelet"}[30m])) > 0
        for: 1h
        keep_firing_for: 5m
        labels:
          severity: critical
        annotations:
          summary: A kubelet certificate of {{ $labels.node }} expires soon
          description: >-
            A certificate of the kubelet of {{ $labels.node }} expires in {{ $value | humanizeDuration }}, and is not
            renewed. Then the node becomes NotReady.
          runbook_url: docs/runbooks/certificate-expires.md
      - alert: KubeletCertificateRenewalFails
        expr: |
          max by (node) (increase(kubelet_certificate_manager_client_expiration_renew_errors{job="kubelet"}[30m])) > 0
            or
          max by (node) (increase(kubelet_server_expiration_renew_errors{job="kubelet"}[30m])) > 0
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: Kubelet certificate renewal fails on {{ $labels.node }}
          description: >-
            The kubelet of {{ $labels.node }} has requested a new certificate for an hour without getting one.
          runbook_url: docs/runbooks/certificate-expires.md
      # From the etcd maintenance job, which connects to API servers and etcd members. Only the latest run counts.
      - alert: ControlPlaneCertificateExpires
        expr: |
          max by (certificate, host) (quorum_control_plane_certificate_end_timestamp_seconds) - time() < 30 * 86400
            unless on (certificate, host)
          quorum:control_plane_certificate_left:ratio > 1 / 3
        for: 15m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations: &controlPlaneCertificate
          summary: "A control plane certificate expires soon: {{ $labels.certificate }} {{ $labels.host }}"
          description: >-
            The certificate of {{ $labels.certificate }} {{ $labels.host }} expires in {{ $value | humanizeDuration }}.
            Then the control plane stops working.
          runbook_url: docs/runbooks/certificate-expires.md
      - alert: ControlPlaneCertificateExpires
        expr: |
          max by (certificate, host) (quorum_control_plane_certificate_end_timestamp_seconds) - time() < 7 * 86400
            unless on (certificate, host)
          quorum:control_plane_certificate_left:ratio > 0.1
        for: 15m
        keep_firing_for: 5m
        labels:
          severity: critical
        annotations: *controlPlaneCertificate
      # The API server's metric does not identify the client. Kubelets are excluded by their own metric if one of them has a certificate
      # this short. The alert is also suppressed if clients had certificates this short before. Logins over SSH never have six
      # hours left, so it needs a client that had more than that in the last seven.
      - alert: ClientCertificateExpires
        expr: |
          sum(rate(apiserver_client_certificate_expiration_seconds_bucket{job="apiserver", le=~"345600(\\.0)?"}[5m])) > 0
            unless on ()
          min(kubelet_certificate_manager_client_ttl_seconds{job="kubelet"}) < 4 * 86400
            unless on ()
          sum(increase(apiserver_client_certificate_expiration_seconds_bucket{job="apiserver", le=~"345600(\\.0)?"}[1d] offset 4d))
            > (sum(increase(apiserver_client_certificate_expiration_seconds_bucket{job="apiserver", le=~"21600(\\.0)?"}[1d] offset 4d)) + 1 or vector(0))
            unless on ()
          sum(increase(apiserver_client_certificate_expiration_seconds_bucket{job="apiserver", le=~"345600(\\.0)?"}[7h]))
            < sum(increase(apiserver_client_certificate_expiration_seconds_bucket{job="apiserver", le=~"21600(\\.0)?"}[7h])) + 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A client certificate of the API server expires within four days
          description: >-
            A client of the API server uses a certificate that expires in less than four days: a control plane component
            or a user.
          runbook_url: docs/runbooks/certificate-expires.md
      - alert: ClientCertificateExpires
        expr: |
          sum(rate(apiserver_client_certificate_expiration_seconds_bucket{job="apiserver", le=~"86400(\\.0)?"}[5m])) > 0
            unless on ()
          min(kubelet_certificate_manager_client_ttl_seconds{job="kubelet"}) < 86400
            unless on ()
          sum(increase(apiserver_client_certificate_expiration_seconds_bucket{job="apiserver", le=~"86400(\\.0)?"}[1d] offset 1d))
            > (sum(increase(apiserver_client_certificate_expiration_seconds_bucket{job="apiserver", le=~"21600(\\.0)?"}[1d] offset 1d)) + 1 or vector(0))
            unless on ()
          sum(increase(apiserver_client_certificate_expiration_seconds_bucket{job="apiserver", le=~"86400(\\.0)?"}[7h]))
            < sum(increase(apiserver_client_certificate_expiration_seconds_bucket{job="apiserver", le=~"21600(\\.0)?"}[7h])) + 1
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: A client certificate of the API server expires within a day
          description: >-
            A client of the API server uses a certificate that expires in less than a day: a control plane component or
            a user.
          runbook_url: docs/runbooks/certificate-expires.md
      # A certificate that was never issued has no expiry.
      - alert: CertificateNotIssued
        expr: |
          max by (namespace, name) (certmanager_certificate_ready_status{condition="True"}) == 0
        for: 15m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: Certificate {{ $labels.name }} is not issued
          description: >-
            cert-manager has no valid certificate for {{ $labels.namespace }}/{{ $labels.name }}, so clients reject its
            hostnames.
          runbook_url: docs/runbooks/certificate-expires.md
      # cert-manager renews after two thirds of a certificate's lifetime, so there is time to react.
      - alert: CertificateNotRenewed
        expr: |
          max by (namespace, name) (time() - (certmanager_certificate_renewal_timestamp_seconds > 0)) > 3600
        for: 10m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: Certificate {{ $labels.name }} is not renewed
          description: >-
            cert-manager should have renewed {{ $labels.namespace }}/{{ $labels.name }} {{ $value | humanizeDuration }}
            ago, but has not.
          runbook_url: docs/runbooks/certificate-expires.md
      - alert: CertificateExpires
        expr: |
          max by (namespace, name) ((certmanager_certificate_expiration_timestamp_seconds > 0) - time()) < 86400
            and on (namespace, name)
          max by (namespace, name) (time() - (certmanager_certificate_renewal_timestamp_seconds > 0)) > 3600
        for: 5m
        keep_firing_for: 5m
        labels:
          severity: critical
        annotations:
          summary: Certificate {{ $labels.name }} expires within a day
          description: >-
            {{ $labels.namespace }}/{{ $labels.name }} expires in {{ $value | humanizeDuration }}, and cert-manager
            cannot renew it. Then its clients cannot connect.
          runbook_url: docs/runbooks/certificate-expires.md

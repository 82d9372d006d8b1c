# Each alert on the mesh, firing and quiet. The rules generated from a configuration are added as
# test/data/rules/api-server.yaml describes.
rule_files: [mesh.yaml, nodes.yaml, configured-scrapes.yaml]
evaluation_interval: 1m
# Prometheus evaluates groups concurrently; a fixed order makes the times below deterministic.
group_eval_order:
  - quorum-prometheus-configured
  - quorum-nodes-series
  - quorum-mesh-control
  - quorum-mesh-certificates
  - quorum-mesh-requests
tests:
  - name: one of two istiods is down, then both
    interval: 1m
    input_series:
      - series: 'up{job="istiod", pod="a"}'
        values: 1x15 0x10
      - series: 'up{job="istiod", pod="b"}'
        values: 0x25
    alert_rule_test:
      - { eval_time: 15m, alertname: MeshControlDown, exp_alerts: [] }
      - { eval_time: 17m, alertname: MeshControlDown, exp_alerts: [] }
      - eval_time: 20m
        alertname: MeshControlDown
        exp_alerts:
          - exp_labels: { job: istiod, severity: critical }
            exp_annotations:
              summary: "istiod is down"
              description: >-
                Prometheus cannot scrape istiod. Existing proxies keep their configuration, but new pods of the mesh
                cannot start, and certificates expire within a day.
              runbook_url: docs/runbooks/mesh-control.md
  - name: an agent is down for long, another briefly
    interval: 1m
    input_series:
      - series: 'up{job="istio-cni-node", node="a"}'
        values: 1x5 0x20
      - series: 'up{job="istio-cni-node", node="b"}'
        values: 1x5 0x2 1x20
    alert_rule_test:
      - { eval_time: 9m, alertname: MeshAgentDown, exp_alerts: [] }
      - eval_time: 15m
        alertname: MeshAgentDown
        exp_alerts:
          - exp_labels: { job: istio-cni-node, node: a, severity: warning }
            exp_annotations:
              summary: "istio-cni is down on a"
              description: Prometheus cannot scrape istio-cni on a. New pods of the mesh do not start there.
              runbook_url: docs/runbooks/mesh-control.md
  - name: an agent is down with its node
    interval: 1m
    input_series:
      - series: 'up{job="istio-cni-node", node="a"}'
        values: 0x30
      - series: 'up{job="kubelet", node="a"}'
        values: 0x30
    alert_rule_test:
      - { eval_time: 25m, alertname: MeshAgentDown, exp_alerts: [] }
  - name: pods get their proxies, then one does not
    interval: 1m
    input_series:
      - series: 'sidecar_injection_failure_total{job="istiod", pod="a"}'
        values: 0x20 9x20
    alert_rule_test:
      - { eval_time: 15m, alertname: MeshInjectionFails, exp_alerts: [] }
      - eval_time: 22m
        alertname: MeshInjectionFails
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: "Sidecar injection is failing"
              description: istiod failed to inject a proxy into 9 pods in the last 10 minutes. They do not start.
              runbook_url: docs/runbooks/mesh-control.md
  - name: a proxy keeps rejecting listeners, and once rejected a cluster
    interval: 1m
    input_series:
      - series: 'pilot_total_xds_rejects{job="istiod", type="lds"}'
        values: 0x5 0+6x30
      - series: 'pilot_total_xds_rejects{job="istiod", type="cds"}'
        values: 0x5 1x30
    alert_rule_test:
      - { eval_time: 10m, alertname: MeshProxyRefuses, exp_alerts: [] }
      - eval_time: 25m
        alertname: MeshProxyRefuses
        exp_alerts:
          - exp_labels: { type: lds, severity: warning }
            exp_annotations:
              summary: "Proxies reject their configuration"
              description: >-
                Proxies reject the lds configuration from istiod, and use the previous one: they are out of sync.
              runbook_url: docs/runbooks/mesh-control.md
  - name: changes reach proxies immediately, then late
    interval: 1m
    input_series:
      - series: 'pilot_proxy_convergence_time_bucket{job="istiod", le="10"}'
        values: 0+60x10 600x30
      - series: 'pilot_proxy_convergence_time_bucket{job="istiod", le="30"}'
        values: 0+60x10 600+60x30
      - series: 'pilot_proxy_convergence_time_bucket{job="istiod", le="+Inf"}'
        values: 0+60x10 600+60x30
    alert_rule_test:
      - { eval_time: 10m, alertname: MeshSlowToSync, exp_alerts: [] }
      - eval_time: 30m
        alertname: MeshSlowToSync
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: "Proxies are slow to sync their configuration"
              description: The p99 time until configuration changes reach the proxies is above 29.8s.
              runbook_url: docs/runbooks/mesh-control.md
  - name: all proxies are connected, those of Prometheus and the gateways among them, then one of a service is not, while jobs come and go
    interval: 1m
    input_series:
      - series: 'up{job="istio-proxy", pod="a"}'
        values: 1x60
      - series: 'up{job="istio-proxy", pod="b"}'
        values: 1x60
      - series: 'up{job="istio-ingress", pod="c"}'
        values: 1x60
      - series: 'up{job="istio-egress", pod="d"}'
        values: 1x60
      - series: 'up{job="prometheus", pod="e"}'
        values: 1x60
      - series: 'pilot_xds{job="istiod", pod="x", version="1.31.0"}'
        values: 3x20 2 2 3 2 2 3 2 2 3 2 2 3 2 2 3 2 2 3 2 2 3 2 2 3 2 2 3 2 2 3 2 2 3
      - series: 'pilot_xds{job="istiod", pod="y", version="1.31.0"}'
        values: 2x60
    alert_rule_test:
      - { eval_time: 20m, alertname: MeshProxyLost, exp_alerts: [] }
      - { eval_time: 30m, alertname: MeshProxyLost, exp_alerts: [] }
      - eval_time: 40m
        alertname: MeshProxyLost
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: "Proxies are disconnected from istiod"
              description: >-
                5 proxies are up, but fewer are connected to istiod. The others get no changes, and their certificates
                expire within a day.
              runbook_url: docs/runbooks/mesh-control.md
  - name: proxies reconnect occasionally, and their number grows
    interval: 1m
    input_series:
      - series: 'up{job="istio-proxy", pod="a"}'
        values: 1x60
      - series: 'up{job="istio-proxy", pod="b"}'
        values: _x10 1x50
      - series: 'up{job="istio-proxy", pod="c"}'
        values: _x12 1x48
      - series: 'up{job="istio-proxy", pod="d"}'
        values: _x14 1x46
      - series: 'up{job="istio-proxy", pod="e"}'
        values: _x16 1x44
      - series: 'up{job="istio-proxy", pod="f"}'
        values: _x18 1x42
      - series: 'up{job="istio-proxy", pod="g"}'
        values: _x20 1x40
      - series: 'up{job="istio-proxy", pod="h"}'
        values: _x22 1x38
      - series: 'pilot_xds{job="istiod", pod="x", version="1.31.0"}'
        values: 1x9 2 2 3 3 4 4 5 5 6 6 7 7 8 8 8 7 8 8 7 8 8 7 8 8 7 8 8 7 8 8 7 8 8 7 8 8 7 8 8 7
    alert_rule_test:
      - { eval_time: 24m, alertname: MeshProxyLost, exp_alerts: [] }
      - { eval_time: 40m, alertname: MeshProxyLost, exp_alerts: [] }
  - name: certificates are issued, then requests for them fail
    interval: 1m
    input_series:
      - series: 'citadel_server_csr_count{job="istiod"}'
        values: 0+6x60
      - series: 'citadel_server_success_cert_issuance_count{job="istiod"}'
        values: 0+6x15 90x45
    alert_rule_test:
      - { eval_time: 20m, alertname: MeshCertificatesNotIssued, exp_alerts: [] }
      - eval_time: 45m
        alertname: MeshCertificatesNotIssued
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: "istiod does not issue certificates"
              description: >-
                istiod receives certificate requests, but issues no certificates. Those of the proxies expire within a
                day; then requests fail.
              runbook_url: docs/runbooks/mesh-certificates.md
  - name: the CA certificate expires in 50 days
    interval: 1m
    input_series:
      - series: 'citadel_server_root_cert_expiry_timestamp{job="istiod"}'
        values: 4320000x120
    alert_rule_test:
      - { eval_time: 30m, alertname: MeshAuthorityExpires, exp_alerts: [] }
      - eval_time: 90m
        alertname: MeshAuthorityExpires
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: "The mesh root CA expires soon"
              description: The root CA of the mesh expires in 49d 22h 30m 0s.
              runbook_url: docs/runbooks/mesh-certificates.md
  - name: a pod rejects certificates, and another rejects none
    interval: 1m
    input_series:
      - series: 'envoy_listener_ssl_fail_verify_error{job="istio-proxy", namespace="apps", pod="a"}'
        values: 0x5 0+6x30
      - series: 'envoy_listener_ssl_fail_verify_san{job="istio-proxy", namespace="apps", pod="a"}'
        values: 0x35
      - series: 'envoy_listener_ssl_fail_verify_error{job="istio-proxy", namespace="apps", pod="b"}'
        values: 3x35
      - series: 'envoy_listener_ssl_fail_verify_san{job="istio-proxy", namespace="apps", pod="b"}'
        values: 0x35
    alert_rule_test:
      - { eval_time: 10m, alertname: MeshHandshakesFail, exp_alerts: [] }
      - eval_time: 25m
        alertname: MeshHandshakesFail
        exp_alerts:
          - exp_labels: { namespace: apps, pod: a, severity: warning }
            exp_annotations:
              summary: "TLS handshakes with a are failing"
              description: The proxy of apps/a rejects clients with untrusted certificates.
              runbook_url: docs/runbooks/mesh-certificates.md
  - name: one call in ten fails with one version, one in a hundred with the other
    interval: 1m
    input_series:
      - series: 'envoy_cluster_upstream_rq{job="istio-proxy", pod="a", cluster_name="outbound|8080|v0-2|svcb.apps.svc.cluster.local", response_code_class="2xx"}'
        values: 0+90x30
      - series: 'envoy_cluster_upstream_rq{job="istio-proxy", pod="a", cluster_name="outbound|8080|v0-2|svcb.apps.svc.cluster.local", response_code_class="5xx"}'
        values: 0+10x30
      - series: 'envoy_cluster_upstream_rq{job="istio-proxy", pod="a", cluster_name="outbound|8080|v0-1|svcb.apps.svc.cluster.local", response_code_class="2xx"}'
        values: 0+99x30
      - series: 'envoy_cluster_upstream_rq{job="istio-proxy", pod="a", cluster_name="outbound|8080|v0-1|svcb.apps.svc.cluster.local", response_code_class="5xx"}'
        values: 0+1x30
    alert_rule_test:
      - { eval_time: 9m, alertname: MeshRequestsFail, exp_alerts: [] }
      - eval_time: 20m
        alertname: MeshRequestsFail
        exp_alerts:
          - exp_labels: { cluster_name: "outbound|8080|v0-2|svcb.apps.svc.cluster.local", severity: warning }
            exp_annotations:
              summary: "Mesh requests to outbound|8080|v0-2|svcb.apps.svc.cluster.local are failing"
              description: >-
                10% of the requests to outbound|8080|v0-2|svcb.apps.svc.cluster.local (port, version, host) get an
                error.
              runbook_url: docs/runbooks/mesh-requests.md
  - name: one gRPC call in ten fails with HTTP status 200 in one version, and the other has only client errors
    interval: 1m
    input_series:
      - series: 'envoy_cluster_upstream_rq{job="istio-proxy", pod="a", cluster_name="outbound|50051|v0-2|pricing.apps.svc.cluster.local", response_code_class="2xx"}'
        values: 0+100x30
      - series: 'envoy_cluster_grpc_14{job="istio-proxy", pod="a", cluster_name="outbound|50051|v0-2|pricing.apps.svc.cluster.local"}'
        values: 0+6x30
      - series: 'envoy_cluster_grpc_2{job="istio-proxy", pod="a", cluster_name="outbound|50051|v0-2|pricing.apps.svc.cluster.local"}'
        values: 0+4x30
      - series: 'envoy_cluster_upstream_rq{job="istio-proxy", pod="a", cluster_name="outbound|50051|v0-1|pricing.apps.svc.cluster.local", response_code_class="2xx"}'
        values: 0+100x30
      - series: 'envoy_cluster_grpc_5{job="istio-proxy", pod="a", cluster_name="outbound|50051|v0-1|pricing.apps.svc.cluster.local"}'
        values: 0+50x30
    alert_rule_test:
      - { eval_time: 9m, alertname: MeshRequestsFail, exp_alerts: [] }
      - eval_time: 20m
        alertname: MeshRequestsFail
        exp_alerts:
          - exp_labels: { cluster_name: "outbound|50051|v0-2|pricing.apps.svc.cluster.local", severity: warning }
            exp_annotations:
              summary: "Mesh requests to outbound|50051|v0-2|pricing.apps.svc.cluster.local are failing"
              description: >-
                10% of the requests to outbound|50051|v0-2|pricing.apps.svc.cluster.local (port, version, host) get an
                error.
              runbook_url: docs/runbooks/mesh-requests.md
  - name: a pod is ejected for long, one of another version briefly
    interval: 1m
    input_series:
      - series: 'envoy_cluster_outlier_detection_ejections_active{job="istio-proxy", pod="a", cluster_name="outbound|8080|v0-2|svcb.apps.svc.cluster.local"}'
        values: 0x5 1x30
      - series: 'envoy_cluster_outlier_detection_ejections_active{job="istio-proxy", pod="a", cluster_name="outbound|8080|v0-1|svcb.apps.svc.cluster.local"}'
        values: 0x5 1x3 0x30
    alert_rule_test:
      - { eval_time: 10m, alertname: MeshPodsEjected, exp_alerts: [] }
      - eval_time: 20m
        alertname: MeshPodsEjected
        exp_alerts:
          - exp_labels: { cluster_name: "outbound|8080|v0-2|svcb.apps.svc.cluster.local", severity: warning }
            exp_annotations:
              summary: "Pods of outbound|8080|v0-2|svcb.apps.svc.cluster.local are ejected by outlier detection"
              description: >-
                1 pods of outbound|8080|v0-2|svcb.apps.svc.cluster.local (port, version, host) fail so often that
                clients exclude them.
              runbook_url: docs/runbooks/mesh-requests.md
  - name: calls exceed the limits of one version
    interval: 1m
    input_series:
      - series: 'envoy_cluster_upstream_rq_pending_overflow{job="istio-proxy", pod="a", cluster_name="outbound|8080|v0-2|svcb.apps.svc.cluster.local"}'
        values: 0x5 0+60x30
      - series: 'envoy_cluster_upstream_cx_overflow{job="istio-proxy", pod="a", cluster_name="outbound|8080|v0-2|svcb.apps.svc.cluster.local"}'
        values: 0x35
      - series: 'envoy_cluster_upstream_rq_pending_overflow{job="istio-proxy", pod="a", cluster_name="outbound|8080|v0-1|svcb.apps.svc.cluster.local"}'
        values: 7x35
      - series: 'envoy_cluster_upstream_cx_overflow{job="istio-proxy", pod="a", cluster_name="outbound|8080|v0-1|svcb.apps.svc.cluster.local"}'
        values: 0x35
    alert_rule_test:
      - { eval_time: 10m, alertname: MeshOverload, exp_alerts: [] }
      - eval_time: 25m
        alertname: MeshOverload
        exp_alerts:
          - exp_labels: { cluster_name: "outbound|8080|v0-2|svcb.apps.svc.cluster.local", severity: warning }
            exp_annotations:
              summary: "The circuit breaker of outbound|8080|v0-2|svcb.apps.svc.cluster.local is open"
              description: >-
                1 requests per second to outbound|8080|v0-2|svcb.apps.svc.cluster.local (port, version, host) exceed its
                limits and get 503.
              runbook_url: docs/runbooks/mesh-requests.md
  - name: the egress gateway rejects certificates, fails, ejects a host and overflows, like the proxies of services
    interval: 1m
    input_series:
      - series: 'envoy_listener_ssl_fail_verify_error{job="istio-egress", namespace="istio-system", pod="istio-egress-a"}'
        values: 0x5 0+6x30
      - series: 'envoy_listener_ssl_fail_verify_san{job="istio-egress", namespace="istio-system", pod="istio-egress-a"}'
        values: 0x35
      - series: 'envoy_cluster_upstream_rq{job="istio-egress", pod="istio-egress-a", cluster_name="outbound|443||api.example.com", response_code_class="2xx"}'
        values: 0+90x30
      - series: 'envoy_cluster_upstream_rq{job="istio-egress", pod="istio-egress-a", cluster_name="outbound|443||api.example.com", response_code_class="5xx"}'
        values: 0+10x30
      - series: 'envoy_cluster_outlier_detection_ejections_active{job="istio-egress", pod="istio-egress-a", cluster_name="outbound|443||api.example.com"}'
        values: 1x30
      - series: 'envoy_cluster_upstream_rq_pending_overflow{job="istio-egress", pod="istio-egress-a", cluster_name="outbound|443||api.example.com"}'
        values: 0x35
      - series: 'envoy_cluster_upstream_cx_overflow{job="istio-egress", pod="istio-egress-a", cluster_name="outbound|443||api.example.com"}'
        values: 0x5 0+60x30
    alert_rule_test:
      - { eval_time: 9m, alertname: MeshHandshakesFail, exp_alerts: [] }
      - eval_time: 25m
        alertname: MeshHandshakesFail
        exp_alerts:
          - exp_labels: { namespace: istio-system, pod: istio-egress-a, severity: warning }
            exp_annotations:
              summary: "TLS handshakes with istio-egress-a are failing"
              description: The proxy of istio-system/istio-egress-a rejects clients with untrusted certificates.
              runbook_url: docs/runbooks/mesh-certificates.md
      - eval_time: 25m
        alertname: MeshRequestsFail
        exp_alerts:
          - exp_labels: { cluster_name: "outbound|443||api.example.com", severity: warning }
            exp_annotations:
              summary: "Mesh requests to outbound|443||api.example.com are failing"
              description: >-
                10% of the requests to outbound|443||api.example.com (port, version, host) get an error.
              runbook_url: docs/runbooks/mesh-requests.md
      - eval_time: 25m
        alertname: MeshPodsEjected
        exp_alerts:
          - exp_labels: { cluster_name: "outbound|443||api.example.com", severity: warning }
            exp_annotations:
              summary: "Pods of outbound|443||api.example.com are ejected by outlier detection"
              description: >-
                1 pods of outbound|443||api.example.com (port, version, host) fail so often that clients exclude them.
              runbook_url: docs/runbooks/mesh-requests.md
      - eval_time: 25m
        alertname: MeshOverload
        exp_alerts:
          - exp_labels: { cluster_name: "outbound|443||api.example.com", severity: warning }
            exp_annotations:
              summary: "The circuit breaker of outbound|443||api.example.com is open"
              description: >-
                1 requests per second to outbound|443||api.example.com (port, version, host) exceed its limits and get
                503.
              runbook_url: docs/runbooks/mesh-requests.md

# A service that is stopped or in maintenance pages no one, and is remembered after a day.
rule_files: [ingress.yaml, services.yaml, site-checks.yaml]
evaluation_interval: 1m
group_eval_order: [quorum-services-series, quorum-services, quorum-ingress, quorum-sites]
tests:
  - name: of three sites that answer 503, only the one without containment pages, also when that ends
    interval: 1m
    input_series:
      - { series: 'quorum:ingress_backend_info{backend="web", namespace="shop", service="web"}', values: 1x40 }
      - { series: 'quorum:ingress_backend_info{backend="api", namespace="shop", service="api"}', values: 1x40 }
      - { series: 'quorum:ingress_backend_info{backend="cart", namespace="shop", service="cart"}', values: 1x40 }
      - {
          series: 'traefik_router_requests_total{job="traefik", service="web", code="503"}',
          values: 0x4 60+60x14 900x20,
        }
      - {
          series: 'traefik_router_requests_total{job="traefik", service="api", code="503"}',
          values: 0x4 60+60x14 900x20,
        }
      - { series: 'traefik_router_requests_total{job="traefik", service="cart", code="503"}', values: 0x4 60+60x34 }
      - series: 'kube_service_annotations{namespace="shop", service="web", annotation_quorum_dev_override="{}"}'
        values: _x5 1x14 stale
      - series: 'probe_http_status_code{job="quorum-sites", namespace="shop", service="web", check="service", url="a"}'
        values: 200x40
      - series: 'probe_http_status_code{job="quorum-sites", namespace="shop", service="web", check="public", url="b"}'
        values: 200x4 503x14 200x20
      - {
          series: 'quorum:workload_info{namespace="shop", service="api", kind="Deployment", workload="api"}',
          values: 1x40,
        }
      - { series: 'kube_deployment_spec_replicas{namespace="shop", deployment="api"}', values: 1x4 0x14 1x20 }
      - series: 'kube_deployment_annotations{namespace="shop", deployment="api", annotation_quorum_dev_override="{}"}'
        values: _x5 1x14 stale
      # More pods are no stop.
      - {
          series: 'quorum:workload_info{namespace="shop", service="cart", kind="Deployment", workload="cart"}',
          values: 1x40,
        }
      - { series: 'kube_deployment_spec_replicas{namespace="shop", deployment="cart"}', values: 5x40 }
      - series: 'kube_deployment_annotations{namespace="shop", deployment="cart", annotation_quorum_dev_override="{}"}'
        values: 1x40
    promql_expr_test:
      - expr: group by (service) (max_over_time(ALERTS{alertstate="firing"}[40m]))
        eval_time: 39m
        exp_samples: [{ labels: '{service="cart"}', value: 1 }]
  - name: the reminder
    interval: 5m
    input_series:
      - {
          series: 'quorum:workload_info{namespace="shop", service="db", kind="StatefulSet", workload="db"}',
          values: 1x300,
        }
      - series: 'kube_statefulset_annotations{namespace="shop", statefulset="db", annotation_quorum_dev_override="{}"}'
        values: 1x300
      - series: 'kube_service_annotations{namespace="shop", service="web", annotation_quorum_dev_override="{}"}'
        values: 1x200
      - { series: 'quorum:cronjob_info{namespace="shop", cronjob="billing", kind="job"}', values: 1x300 }
      - series: 'kube_cronjob_annotations{namespace="shop", cronjob="billing", annotation_quorum_dev_override="{}"}'
        values: 1x300
    alert_rule_test:
      - { eval_time: 23h, alertname: ContainmentActive, exp_alerts: [] }
      - eval_time: 24h5m
        alertname: ContainmentActive
        exp_alerts:
          - exp_labels: { severity: warning, namespace: shop, service: db, command: scale }
            exp_annotations:
              summary: scale of db has been in effect for a day
              description: Someone has run scale for shop/db, and no deployment undoes that. npx quorum status names the person, and the command that does.
              runbook_url: docs/runbooks/containment.md
          - exp_labels: { severity: warning, namespace: shop, service: billing, command: job suspend }
            exp_annotations:
              summary: job suspend of billing has been in effect for a day
              description: Someone has run job suspend for shop/billing, and no deployment undoes that. npx quorum status names the person, and the command that does.
              runbook_url: docs/runbooks/containment.md

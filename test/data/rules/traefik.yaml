# The requests of services behind the stack's Traefik. The names are from a scrape in test/soak/no-cluster/traefik-alerts.test.ts.
rule_files: [ingress.yaml, services.yaml]
evaluation_interval: 1m
group_eval_order: [quorum-services-series, quorum-ingress]
tests:
  - name: with the names of Traefik 3.7.13, an Ingress and an HTTPRoute have no ready pods, and one fails and has streams
    interval: 1m
    input_series:
      - series: 'quorum:ingress_backend_info{backend="shop-web-web-80@kubernetesingressnginx", namespace="shop", service="web"}'
        values: 1x10
      - series: 'quorum:ingress_backend_info{backend="httproute-shop-api-gw-0@kubernetesgateway", namespace="shop", service="api-gw"}'
        values: 1x10
      - series: 'quorum:ingress_backend_info{backend="httproute-shop-cart-0@kubernetesgateway", namespace="shop", service="cart"}'
        values: 1x10
      - series: 'quorum:ingress_backend_info{backend="shop-cart-0@kubernetesgateway", namespace="shop", service="cart"}'
        values: 1x10
      - series: 'traefik_router_requests_total{job="traefik", namespace="ingress", service="shop-web-web-80@kubernetesingressnginx", code="503"}'
        values: 0+60x10
      - series: 'traefik_router_requests_total{job="traefik", namespace="ingress", service="httproute-shop-api-gw-gw-shop-quorum-ep-web-0-f43ad96a05cc3b7772b8-wrr@kubernetesgateway", code="503"}'
        values: 0+60x10
      - series: 'traefik_router_requests_total{job="traefik", namespace="ingress", service="httproute-shop-cart-gw-shop-quorum-ep-web-0-f43ad96a05cc3b7772b8-wrr@kubernetesgateway", code="500"}'
        values: 0+60x10
      - series: 'traefik_service_requests_total{job="traefik", namespace="ingress", service="httproute-shop-cart-gw-shop-quorum-ep-web-0-f43ad96a05cc3b7772b8-svc-shop-cart-0@kubernetesgateway", code="500"}'
        values: 0+60x10
      - series: 'traefik_service_request_duration_seconds_bucket{job="traefik", namespace="ingress", service="httproute-shop-cart-gw-shop-quorum-ep-web-0-f43ad96a05cc3b7772b8-svc-shop-cart-0@kubernetesgateway", code="200", protocol="sse", le="+Inf"}'
        values: 0+60x10
    promql_expr_test:
      - expr: sum by (service) (service:request_errors:rate5m)
        eval_time: 10m
        exp_samples:
          - { labels: '{service="web"}', value: 1 }
          - { labels: '{service="api-gw"}', value: 1 }
          - { labels: '{service="cart"}', value: 1 }
      - expr: count by (namespace, service) (ALERTS{alertname="IngressBackendsDown", alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - { labels: '{namespace="shop", service="web"}', value: 1 }
          - { labels: '{namespace="shop", service="api-gw"}', value: 1 }
      - { expr: "service:request_duration_seconds_bucket:rate5m", eval_time: 10m, exp_samples: [] }

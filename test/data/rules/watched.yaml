# Alerts on workloads of every kind, with and without metrics of their own. quorum:workload_info and quorum:ingress_backend_info, which
# the configuration records, are series here. Only names, severities and subjects are compared.
rule_files: [ingress.yaml, jobs.yaml, nodes.yaml, services.yaml, volumes.yaml, workloads.yaml]
evaluation_interval: 30s
group_eval_order: [quorum-nodes-series, quorum-workloads-series, quorum-services-series, quorum-services]
tests:
  - name: a Deployment without metrics has no available pod
    interval: 30s
    input_series:
      - {
          series: 'quorum:workload_info{namespace="apps", kind="Deployment", workload="web", service="web"}',
          values: 1x80,
        }
      - { series: 'kube_deployment_spec_replicas{namespace="apps", deployment="web"}', values: 2x80 }
      - { series: 'kube_deployment_status_replicas_available{namespace="apps", deployment="web"}', values: 2x20 0x60 }
      # Scaled to zero on purpose.
      - {
          series: 'quorum:workload_info{namespace="apps", kind="Deployment", workload="batch", service="batch"}',
          values: 1x80,
        }
      - { series: 'kube_deployment_spec_replicas{namespace="apps", deployment="batch"}', values: 2x20 0x60 }
      - { series: 'kube_deployment_status_replicas_available{namespace="apps", deployment="batch"}', values: 2x20 0x60 }
    promql_expr_test:
      - { expr: 'ALERTS{alertstate="firing", alertname="ServiceDown"}', eval_time: 10m, exp_samples: [] }
      - expr: 'count by (alertname, severity, service) (ALERTS{alertstate="firing", severity="critical"})'
        eval_time: 13m
        exp_samples: [{ labels: '{alertname="ServiceDown", severity="critical", service="web"}', value: 1 }]
  - name: a database with one pod is restarted, then it is gone
    interval: 30s
    input_series:
      - {
          series: 'quorum:workload_info{namespace="apps", kind="StatefulSet", workload="db", service="db"}',
          values: 1x100,
        }
      - { series: 'kube_statefulset_replicas{namespace="apps", statefulset="db"}', values: 1x100 }
      # Down for 4 minutes from minute 10, and permanently from minute 30.
      - {
          series: 'kube_statefulset_status_replicas_ready{namespace="apps", statefulset="db"}',
          values: 1x19 0x7 1x31 0x40,
        }
    promql_expr_test:
      - { expr: 'ALERTS{alertstate="firing", alertname="ServiceDown"}', eval_time: 14m, exp_samples: [] }
      - { expr: 'ALERTS{alertstate="firing", alertname="ServiceDown"}', eval_time: 34m, exp_samples: [] }
      - expr: 'count by (alertname, severity, service) (ALERTS{alertstate="firing", severity="critical"})'
        eval_time: 37m
        exp_samples: [{ labels: '{alertname="ServiceDown", severity="critical", service="db"}', value: 1 }]
  - name: the rollout of a scraped service with one pod, which starts in 100 s
    interval: 15s
    input_series:
      - { series: 'quorum:service_info{namespace="apps", service="keycloak"}', values: 1x200 }
      - {
          series: 'quorum:workload_info{namespace="apps", kind="Deployment", workload="keycloak", service="keycloak"}',
          values: 1x200,
        }
      - {
          series: 'up{job="business-metrics", namespace="apps", service="keycloak", pod="keycloak-0"}',
          values: 1x100 0x7 1x90,
        }
      - { series: 'kube_deployment_spec_replicas{namespace="apps", deployment="keycloak"}', values: 1x200 }
      - {
          series: 'kube_deployment_status_replicas_available{namespace="apps", deployment="keycloak"}',
          values: 1x100 0x7 1x90,
        }
    promql_expr_test:
      - { expr: 'ALERTS{alertstate="firing", namespace="apps"}', eval_time: 26m30s, exp_samples: [] }
      - {
          expr: "service:pods_available:sum",
          eval_time: 26m30s,
          exp_samples: [{ labels: 'service:pods_available:sum{namespace="apps", service="keycloak"}', value: 0 }],
        }
  - name: a DaemonSet of a manifest, and a service of which one version still runs
    interval: 30s
    input_series:
      - {
          series: 'quorum:workload_info{namespace="apps", kind="DaemonSet", workload="scanner", service="scanner"}',
          values: 1x80,
        }
      - {
          series: 'kube_daemonset_status_desired_number_scheduled{namespace="apps", daemonset="scanner"}',
          values: 3x80,
        }
      - { series: 'kube_daemonset_status_number_available{namespace="apps", daemonset="scanner"}', values: 3x20 0x60 }
      - {
          series: 'quorum:workload_info{namespace="apps", kind="Deployment", workload="shop-v1", service="shop"}',
          values: 1x80,
        }
      - {
          series: 'quorum:workload_info{namespace="apps", kind="Deployment", workload="shop-v2", service="shop"}',
          values: 1x80,
        }
      - { series: 'kube_deployment_spec_replicas{namespace="apps", deployment="shop-v1"}', values: 1x80 }
      - { series: 'kube_deployment_spec_replicas{namespace="apps", deployment="shop-v2"}', values: 1x80 }
      - { series: 'kube_deployment_status_replicas_available{namespace="apps", deployment="shop-v1"}', values: 1x80 }
      - { series: 'kube_deployment_status_replicas_available{namespace="apps", deployment="shop-v2"}', values: 0x80 }
    promql_expr_test:
      - expr: 'count by (alertname, severity, service) (ALERTS{alertstate="firing", severity="critical"})'
        eval_time: 25m
        exp_samples: [{ labels: '{alertname="ServiceDown", severity="critical", service="scanner"}', value: 1 }]
  - name: one scrape of kube-state-metrics fails in the middle of an outage
    interval: 15s
    input_series:
      - {
          series: 'quorum:workload_info{namespace="apps", kind="Deployment", workload="web", service="web"}',
          values: 1x500,
        }
      - { series: 'kube_deployment_spec_replicas{namespace="apps", deployment="web"}', values: 2x239 stale 2x200 }
      - {
          series: 'kube_deployment_status_replicas_available{namespace="apps", deployment="web"}',
          values: 2x39 0x199 stale 0x200,
        }
      - {
          series: 'kube_deployment_status_replicas_updated{namespace="apps", deployment="web"}',
          values: 2x239 stale 2x200,
        }
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 60m
        exp_samples:
          - { labels: '{alertname="DeploymentReplicasMissing"}', value: 1 }
          - { labels: '{alertname="ServiceDown"}', value: 1 }
  - name: a CronJob of a chart fails every night; a Job of a manifest fails; one that was started by hand is ignored
    interval: 5m
    input_series:
      - { series: 'kube_cronjob_created{namespace="apps", cronjob="billing-invoice"}', values: 0x20 }
      - { series: 'kube_cronjob_spec_suspend{namespace="apps", cronjob="billing-invoice"}', values: 0x20 }
      - {
          series: 'kube_cronjob_status_last_successful_time{namespace="apps", cronjob="billing-invoice"}',
          values: 300x20,
        }
      - {
          series: 'kube_job_owner{namespace="apps", job_name="billing-invoice-29000001", owner_kind="CronJob", owner_name="billing-invoice"}',
          values: 1x20,
        }
      - { series: 'kube_job_status_start_time{namespace="apps", job_name="billing-invoice-29000001"}', values: 600x20 }
      - {
          series: 'kube_job_failed{namespace="apps", job_name="billing-invoice-29000001", condition="true"}',
          values: 1x20,
        }
      - {
          series: 'quorum:workload_info{namespace="apps", kind="Job", workload="migrate", service="migrate"}',
          values: 1x20,
        }
      - {
          series: 'kube_job_owner{namespace="apps", job_name="migrate", owner_kind="<none>", owner_name="<none>"}',
          values: 1x20,
        }
      - { series: 'kube_job_failed{namespace="apps", job_name="migrate", condition="true"}', values: 1x20 }
      - { series: 'kube_job_owner{namespace="apps", job_name="by-hand", owner_kind="", owner_name=""}', values: 1x20 }
      - { series: 'kube_job_failed{namespace="apps", job_name="by-hand", condition="true"}', values: 1x20 }
    promql_expr_test:
      - expr: 'count by (alertname, severity, cronjob, job_name) (ALERTS{alertstate="firing"})'
        eval_time: 60m
        exp_samples:
          - { labels: '{alertname="ScheduledJobFailed", severity="warning", cronjob="billing-invoice"}', value: 1 }
          - { labels: '{alertname="OneOffJobFailed", severity="warning", job_name="migrate"}', value: 1 }
  - name: half of all requests fail and take 8 s, by OpenTelemetry's metrics; spans and the ingress controller counted the same requests
    interval: 1m
    input_series:
      - {
          series: 'http_server_request_duration_seconds_count{namespace="apps", service="cart", pod="cart-1", http_route="/cart", http_response_status_code="200"}',
          values: 0+300x90,
        }
      - {
          series: 'http_server_request_duration_seconds_count{namespace="apps", service="cart", pod="cart-1", http_route="/cart", http_response_status_code="500"}',
          values: 0+300x90,
        }
      # Kubelet probes do not count as requests.
      - {
          series: 'http_server_request_duration_seconds_count{namespace="apps", service="cart", pod="cart-1", http_route="/healthz", http_response_status_code="200"}',
          values: 0+6000x90,
        }
      - {
          series: 'http_server_request_duration_seconds_bucket{namespace="apps", service="cart", pod="cart-1", http_route="/cart", le="5"}',
          values: 0+300x90,
        }
      - {
          series: 'http_server_request_duration_seconds_bucket{namespace="apps", service="cart", pod="cart-1", http_route="/cart", le="10"}',
          values: 0+600x90,
        }
      - {
          series: 'http_server_request_duration_seconds_bucket{namespace="apps", service="cart", pod="cart-1", http_route="/cart", le="+Inf"}',
          values: 0+600x90,
        }
      - {
          series: 'traces_span_metrics_calls_total{namespace="apps", service="cart", span_kind="SPAN_KIND_SERVER", status_code="STATUS_CODE_UNSET"}',
          values: 0+300x90,
        }
      - {
          series: 'traces_span_metrics_calls_total{namespace="apps", service="cart", span_kind="SPAN_KIND_SERVER", status_code="STATUS_CODE_ERROR"}',
          values: 0+300x90,
        }
      - {
          series: 'quorum:ingress_backend_info{backend="apps-cart-80@kubernetes", namespace="apps", service="cart"}',
          values: 1x90,
        }
      - {
          series: 'traefik_service_requests_total{job="traefik", pod="t-1", service="apps-cart-80@kubernetes", code="200"}',
          values: 0+600x90,
        }
    promql_expr_test:
      - {
          expr: "service:requests:rate5m",
          eval_time: 60m,
          exp_samples: [{ labels: 'service:requests:rate5m{namespace="apps", service="cart"}', value: 10 }],
        }
      - {
          expr: "service:requests:error_ratio_rate5m",
          eval_time: 60m,
          exp_samples:
            [{ labels: 'service:requests:error_ratio_rate5m{namespace="apps", service="cart"}', value: 0.5 }],
        }
      - expr: 'count by (alertname, severity, service) (ALERTS{alertstate="firing"})'
        eval_time: 60m
        exp_samples:
          - { labels: '{alertname="ServiceErrorsHigh", severity="critical", service="cart"}', value: 1 }
          - { labels: '{alertname="ServiceErrorsHigh", severity="warning", service="cart"}', value: 1 }
          - { labels: '{alertname="ServiceSlow", severity="warning", service="cart"}', value: 1 }
  - name: Spring Boot's own counters, and an app that has only spans
    interval: 1m
    input_series:
      - {
          series: 'http_server_requests_seconds_count{job="business-metrics", namespace="apps", service="shop", pod="shop-1", uri="/orders", status="200"}',
          values: 0+300x90,
        }
      - {
          series: 'http_server_requests_seconds_count{job="business-metrics", namespace="apps", service="shop", pod="shop-1", uri="/orders", status="500"}',
          values: 0+300x90,
        }
      - {
          series: 'traces_span_metrics_calls_total{namespace="apps", service="mail", span_kind="SPAN_KIND_SERVER", status_code="STATUS_CODE_ERROR"}',
          values: 0+60x90,
        }
      # Its outgoing calls do not count as requests to it.
      - {
          series: 'traces_span_metrics_calls_total{namespace="apps", service="mail", span_kind="SPAN_KIND_CLIENT", status_code="STATUS_CODE_UNSET"}',
          values: 0+6000x90,
        }
    promql_expr_test:
      - expr: 'count by (alertname, severity, service) (ALERTS{alertstate="firing", severity="critical"})'
        eval_time: 60m
        exp_samples:
          - { labels: '{alertname="ServiceErrorsHigh", severity="critical", service="shop"}', value: 1 }
          - { labels: '{alertname="ServiceErrorsHigh", severity="critical", service="mail"}', value: 1 }
  - name: every request gets 500 from an app without metrics, behind Traefik and behind ingress-nginx
    interval: 1m
    input_series:
      - {
          series: 'quorum:ingress_backend_info{backend="apps-web-8000@kubernetes", namespace="apps", service="web"}',
          values: 1x120,
        }
      - {
          series: 'traefik_service_requests_total{job="traefik", pod="t-1", service="apps-web-8000@kubernetes", code="200"}',
          values: 0+600x30 18000x90,
        }
      - {
          series: 'traefik_service_requests_total{job="traefik", pod="t-1", service="apps-web-8000@kubernetes", code="500"}',
          values: 0x30 0+600x90,
        }
      - {
          series: 'nginx_ingress_controller_requests{namespace="apps", ingress="blog", service="blog", status="200"}',
          values: 0+600x30 18000x90,
        }
      - {
          series: 'nginx_ingress_controller_requests{namespace="apps", ingress="blog", service="blog", status="500"}',
          values: 0x30 0+600x90,
        }
    promql_expr_test:
      - expr: 'count by (alertname, severity, service) (ALERTS{alertstate="firing", severity="critical"})'
        eval_time: 60m
        exp_samples:
          - { labels: '{alertname="ServiceErrorsHigh", severity="critical", service="web"}', value: 1 }
          - { labels: '{alertname="ServiceErrorsHigh", severity="critical", service="blog"}', value: 1 }
  - name: one failed request at night does not page
    interval: 15s
    input_series:
      # Six calls an hour, of which one ends in 500.
      - {
          series: 'application_api{job="business-metrics", namespace="apps", service="report", pod="r-1", response="200"}',
          values: 100x39 101x39 102x39 103x39 104x39 105x200,
        }
      - {
          series: 'application_api{job="business-metrics", namespace="apps", service="report", pod="r-1", response="500"}',
          values: 1x219 2x200,
        }
      # One 502 while a pod is replaced.
      - {
          series: 'traefik_service_requests_total{job="traefik", pod="t-1", service="apps-wiki-80@kubernetes", code="200"}',
          values: 4711x400,
        }
      - {
          series: 'traefik_service_requests_total{job="traefik", pod="t-1", service="apps-wiki-80@kubernetes", code="502"}',
          values: 1x219 2x200,
        }
    promql_expr_test:
      - { expr: 'ALERTS{alertstate="firing", severity="critical"}', eval_time: 58m, exp_samples: [] }
  - name: a proxy of the mesh counts in milliseconds; requests of 50 ms are not slow
    interval: 1m
    input_series:
      - series: 'quorum:workload_info{namespace="apps", kind="StatefulSet", workload="pay", service="pay"}'
        values: 1x30
      - series: 'kube_pod_info{namespace="apps", pod="pay-0", created_by_kind="StatefulSet", created_by_name="pay"}'
        values: 1x30
      - series: 'envoy_cluster_upstream_rq_time_bucket{job="istio-proxy", namespace="apps", pod="pay-0", cluster_name="inbound|80||", le="0.5"}'
        values: 0x30
      - series: 'envoy_cluster_upstream_rq_time_bucket{job="istio-proxy", namespace="apps", pod="pay-0", cluster_name="inbound|80||", le="25.0"}'
        values: 0x30
      - series: 'envoy_cluster_upstream_rq_time_bucket{job="istio-proxy", namespace="apps", pod="pay-0", cluster_name="inbound|80||", le="75.0"}'
        values: 0+600x30
      - series: 'envoy_cluster_upstream_rq_time_bucket{job="istio-proxy", namespace="apps", pod="pay-0", cluster_name="inbound|80||", le="1.8e+06"}'
        values: 0+600x30
      - series: 'envoy_cluster_upstream_rq_time_bucket{job="istio-proxy", namespace="apps", pod="pay-0", cluster_name="inbound|80||", le="+Inf"}'
        values: 0+600x30
    promql_expr_test:
      - expr: round(1000 * service:request_duration_seconds:p50_5m)
        eval_time: 25m
        exp_samples: [{ labels: '{namespace="apps", service="pay"}', value: 50 }]
      - { expr: 'ALERTS{alertname="ServiceSlow"}', eval_time: 25m, exp_samples: [] }
  - name: Micrometer's series of a chart count for its workload, and those of Zipkin for none
    interval: 1m
    input_series:
      - series: 'quorum:workload_info{namespace="apps", kind="StatefulSet", workload="sso", service="sso"}'
        values: 1x10
      - series: 'kube_pod_info{namespace="apps", pod="sso-0", created_by_kind="StatefulSet", created_by_name="sso"}'
        values: 1x10
      - series: 'http_server_requests_seconds_count{job="sso-sso", namespace="apps", pod="sso-0", status="200"}'
        values: 0+60x10
      - series: 'http_server_requests_seconds_count{job="zipkin", namespace="monitoring", pod="zipkin-1", status="500"}'
        values: 0+60x10
    promql_expr_test:
      - expr: service:requests:rate5m
        eval_time: 10m
        exp_samples: [{ labels: 'service:requests:rate5m{namespace="apps", service="sso"}', value: 1 }]

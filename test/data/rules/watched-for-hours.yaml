# Like watched.yaml, for cases that last hours: the rules are evaluated less often.
rule_files: [ingress.yaml, jobs.yaml, nodes.yaml, services.yaml, volumes.yaml, workloads.yaml]
evaluation_interval: 4m
group_eval_order: [quorum-nodes-series, quorum-workloads-series, quorum-services-series, quorum-services]
tests:
  - name: a large volume that stays 91 % full; an autoscaler that has its desired replicas
    interval: 1m
    input_series:
      - {
          series: 'kubelet_volume_stats_capacity_bytes{job="kubelet", namespace="apps", persistentvolumeclaim="archive"}',
          values: 2199023255552x400,
        }
      - {
          series: 'kubelet_volume_stats_available_bytes{job="kubelet", namespace="apps", persistentvolumeclaim="archive"}',
          values: 197568495616x400,
        }
      - {
          series: 'kube_horizontalpodautoscaler_spec_max_replicas{namespace="apps", horizontalpodautoscaler="web"}',
          values: 5x400,
        }
      - {
          series: 'kube_horizontalpodautoscaler_spec_min_replicas{namespace="apps", horizontalpodautoscaler="web"}',
          values: 1x400,
        }
      - {
          series: 'kube_horizontalpodautoscaler_status_desired_replicas{namespace="apps", horizontalpodautoscaler="web"}',
          values: 5x400,
        }
      - {
          series: 'kube_horizontalpodautoscaler_status_condition{namespace="apps", horizontalpodautoscaler="web", condition="ScalingLimited", status="false"}',
          values: 1x400,
        }
    promql_expr_test:
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 390m, exp_samples: [] }

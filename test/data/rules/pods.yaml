# The owners of pods, as kube-state-metrics reports them.
rule_files: [workloads.yaml]
evaluation_interval: 30s
tests:
  - name: pods are mapped to their workloads
    interval: 30s
    input_series:
      - series: kube_pod_info{namespace="apps", pod="shop-5b6c7d8e9f-22222", node="a", created_by_kind="ReplicaSet", created_by_name="shop-5b6c7d8e9f"}
        values: 1x4
      - series: kube_pod_info{namespace="apps", pod="db-0", node="a", created_by_kind="StatefulSet", created_by_name="db"}
        values: 1x4
      - series: kube_pod_info{namespace="apps", pod="wake-29431234-abcde", node="a", created_by_kind="Job", created_by_name="wake-29431234"}
        values: 1x4
      - series: kube_pod_info{namespace="apps", pod="pi-xyz", node="a", created_by_kind="Job", created_by_name="pi-0a1b2c3d4e"}
        values: 1x4
      - series: kube_pod_info{namespace="kube-system", pod="etcd-a", node="a", created_by_kind="Node", created_by_name="a"}
        values: 1x4
      - series: kube_pod_info{namespace="apps", pod="by-hand", node="", created_by_kind="", created_by_name=""}
        values: 1x4
    promql_expr_test:
      - expr: sum by (pod, workload) (pod:workload:info)
        eval_time: 1m
        exp_samples:
          - { labels: '{pod="shop-5b6c7d8e9f-22222", workload="shop"}', value: 1 }
          - { labels: '{pod="db-0", workload="db"}', value: 1 }
          - { labels: '{pod="wake-29431234-abcde", workload="wake"}', value: 1 }
          - { labels: '{pod="pi-xyz", workload="pi-0a1b2c3d4e"}', value: 1 }
          - { labels: '{pod="etcd-a", workload="etcd-a"}', value: 1 }
          - { labels: '{pod="by-hand", workload="by-hand"}', value: 1 }

# Each alert on quotas, firing and quiet, on series as kube-state-metrics writes them.
rule_files: [quota.yaml]
evaluation_interval: 1m
group_eval_order: [quorum-quota-series, quorum-quota]
tests:
  - name: a quota that is almost used up, one that is, and one that forbids
    interval: 1m
    input_series:
      - series: kube_resourcequota{namespace="apps", resourcequota="quorum", resource="limits.memory", type="used"}
        values: 95x20 100x30
      - series: kube_resourcequota{namespace="apps", resourcequota="quorum", resource="limits.memory", type="hard"}
        values: 100x50
      - series: kube_resourcequota{namespace="apps", resourcequota="quorum", resource="pods", type="used"}
        values: 5x50
      - series: kube_resourcequota{namespace="apps", resourcequota="quorum", resource="pods", type="hard"}
        values: 50x50
      - series: kube_resourcequota{namespace="apps", resourcequota="quorum", resource="services.nodeports", type="used"}
        values: 0x50
      - series: kube_resourcequota{namespace="apps", resourcequota="quorum", resource="services.nodeports", type="hard"}
        values: 0x50
    alert_rule_test:
      - { eval_time: 14m, alertname: QuotaAlmostFull, exp_alerts: [] }
      - eval_time: 16m
        alertname: QuotaAlmostFull
        exp_alerts:
          - exp_labels: { severity: info, namespace: apps, resourcequota: quorum, resource: limits.memory }
            exp_annotations:
              summary: Namespace apps is close to its quota for limits.memory
              description: >-
                apps uses 95% of limits.memory in its quota quorum. A rollout needs quota for one additional pod.
              runbook_url: docs/runbooks/quota-full.md
      - { eval_time: 30m, alertname: QuotaFull, exp_alerts: [] }
      - eval_time: 32m
        alertname: QuotaFull
        exp_alerts:
          - exp_labels: { severity: warning, namespace: apps, resourcequota: quorum, resource: limits.memory }
            exp_annotations:
              summary: Namespace apps has reached its quota for limits.memory
              description: >-
                apps uses all of limits.memory in its quota quorum: new pods are rejected, also in rollouts.
              runbook_url: docs/runbooks/quota-full.md
      # One alert, not two.
      - { eval_time: 32m, alertname: QuotaAlmostFull, exp_alerts: [] }

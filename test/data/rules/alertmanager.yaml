# Each alert on Alertmanager, firing and quiet. The rules generated from a configuration are added as
# test/data/rules/api-server.yaml describes: two replicas.
rule_files: [alertmanager.yaml, configured-scrapes.yaml]
evaluation_interval: 1m
# Prometheus evaluates groups concurrently; a fixed order makes the times below deterministic.
group_eval_order: [quorum-prometheus-configured, quorum-alertmanager]
tests:
  - name: one of two replicas is missing, then both
    interval: 1m
    input_series:
      - series: 'up{job="alertmanager", instance="a"}'
        values: 1x20 0x20
      - series: 'up{job="alertmanager", instance="b"}'
        values: 1x5 stale
    alert_rule_test:
      - { eval_time: 5m, alertname: AlertmanagerMemberMissing, exp_alerts: [] }
      - eval_time: 12m
        alertname: AlertmanagerMemberMissing
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: An Alertmanager replica is down
              description: Fewer than 2 Alertmanager replicas are up. If another one fails, notifications may stop.
              runbook_url: docs/runbooks/alertmanager-down.md
      - { eval_time: 20m, alertname: AlertmanagerDown, exp_alerts: [] }
      - { eval_time: 22m, alertname: AlertmanagerDown, exp_alerts: [] }
      - eval_time: 26m
        alertname: AlertmanagerDown
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: Alertmanager is down
              description: Prometheus cannot scrape any Alertmanager replica. No notifications are sent.
              runbook_url: docs/runbooks/alertmanager-down.md
      - { eval_time: 40m, alertname: AlertmanagerMemberMissing, exp_alerts: [] }
  - name: a replica rejects its configuration, so the two disagree
    interval: 1m
    input_series:
      - series: 'alertmanager_config_last_reload_successful{job="alertmanager", instance="a"}'
        values: 1x5 0x30
      - series: 'alertmanager_config_last_reload_successful{job="alertmanager", instance="b"}'
        values: 1x35
      - series: 'alertmanager_config_hash{job="alertmanager", instance="a"}'
        values: 17x35
      - series: 'alertmanager_config_hash{job="alertmanager", instance="b"}'
        values: 17x5 23x30
    alert_rule_test:
      - { eval_time: 9m, alertname: AlertmanagerReloadFailed, exp_alerts: [] }
      - eval_time: 18m
        alertname: AlertmanagerReloadFailed
        exp_alerts:
          - exp_labels: { instance: a, job: alertmanager, severity: critical }
            exp_annotations:
              summary: Alertmanager failed to reload its configuration
              description: Alertmanager at a could not load its configuration, and uses the previous one.
              runbook_url: docs/runbooks/alertmanager-config.md
      - { eval_time: 14m, alertname: AlertmanagerMembersDisagree, exp_alerts: [] }
      - eval_time: 18m
        alertname: AlertmanagerMembersDisagree
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: Alertmanager replicas have different configurations
              description: >-
                The Alertmanager replicas have 2 different configurations, so notifications depend on the replica that
                sends them.
              runbook_url: docs/runbooks/alertmanager-config.md
  - name: a replica sees only itself
    interval: 1m
    input_series:
      - series: 'alertmanager_cluster_members{job="alertmanager", instance="a"}'
        values: 1x20
      - series: 'alertmanager_cluster_members{job="alertmanager", instance="b"}'
        values: 2x20
    alert_rule_test:
      - { eval_time: 9m, alertname: AlertmanagerClusterSplit, exp_alerts: [] }
      - eval_time: 12m
        alertname: AlertmanagerClusterSplit
        exp_alerts:
          - exp_labels: { instance: a, job: alertmanager, severity: warning }
            exp_annotations:
              summary: The Alertmanager cluster is split
              description: >-
                Alertmanager at a sees only 1 cluster members, including itself. Notifications can be sent twice.
              runbook_url: docs/runbooks/alertmanager-down.md
  - name: no replica can send by webhook; one can send by email
    interval: 1m
    input_series:
      - series: 'alertmanager_notifications_failed_total{job="alertmanager", instance="a", integration="webhook"}'
        values: 0+1x30
      - series: 'alertmanager_notifications_total{job="alertmanager", instance="a", integration="webhook"}'
        values: 0+2x30
      - series: 'alertmanager_notifications_failed_total{job="alertmanager", instance="b", integration="webhook"}'
        values: 0+1x30
      - series: 'alertmanager_notifications_total{job="alertmanager", instance="b", integration="webhook"}'
        values: 0+1x30
      - series: 'alertmanager_notifications_failed_total{job="alertmanager", instance="a", integration="email"}'
        values: 0+1x30
      - series: 'alertmanager_notifications_total{job="alertmanager", instance="a", integration="email"}'
        values: 0+1x30
      - series: 'alertmanager_notifications_failed_total{job="alertmanager", instance="b", integration="email"}'
        values: 0x30
      - series: 'alertmanager_notifications_total{job="alertmanager", instance="b", integration="email"}'
        values: 0+1x30
      - series: 'alertmanager_notifications_failed_total{job="alertmanager", instance="a", integration="slack"}'
        values: 0x30
      - series: 'alertmanager_notifications_total{job="alertmanager", instance="a", integration="slack"}'
        values: 0x30
    alert_rule_test:
      - { eval_time: 4m, alertname: AlertmanagerNotificationsFail, exp_alerts: [] }
      - eval_time: 15m
        alertname: AlertmanagerNotificationsFail
        exp_alerts:
          - exp_labels: { integration: webhook, severity: critical }
            exp_annotations:
              summary: Alertmanager fails to send notifications by webhook
              description: >-
                50% of the notifications to webhook fail, from all Alertmanager replicas.
              runbook_url: docs/runbooks/alerts-not-delivered.md
  - name: one of a few notifications fails
    interval: 1m
    input_series:
      - series: 'alertmanager_notifications_failed_total{job="alertmanager", instance="a", integration="slack"}'
        values: 0x10 1x30
      - series: 'alertmanager_notifications_total{job="alertmanager", instance="a", integration="slack"}'
        values: 0x10 1x5 2x25
    alert_rule_test:
      - { eval_time: 18m, alertname: AlertmanagerNotificationsFail, exp_alerts: [] }

# The alert on the base backups of CloudNativePG, which takes days.
rule_files: [postgres-clusters.yaml]
evaluation_interval: 1h
tests:
  - name: backups that have stopped, but not those that continue
    interval: 1h
    input_series:
      - series: barman_cloud_cloudnative_pg_io_last_available_backup_timestamp{namespace="apps", pod="shop-db-1"}
        values: 0x200
      - series: barman_cloud_cloudnative_pg_io_last_available_backup_timestamp{namespace="apps", pod="other-1"}
        values: 0+3600x200
    alert_rule_test:
      - { eval_time: 195h, alertname: PostgresClusterBackupMissing, exp_alerts: [] }
      - eval_time: 196h
        alertname: PostgresClusterBackupMissing
        exp_alerts:
          - exp_labels: { severity: critical, namespace: apps, service: shop-db }
            exp_annotations:
              summary: Database shop-db has no recent base backup, so a recovery is slow or impossible
              description: The Cluster apps/shop-db has no base backup of the last eight days.
              runbook_url: docs/runbooks/postgres-cluster.md

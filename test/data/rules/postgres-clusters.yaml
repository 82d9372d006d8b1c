# Each alert on the Clusters of CloudNativePG, firing and quiet.
rule_files: [postgres-clusters.yaml]
evaluation_interval: 1m
tests:
  - name: a Cluster loses a replica and then its primary, while another is still being recovered
    interval: 1m
    input_series:
      - { series: 'quorum:postgres_cluster_instances{namespace="apps", service="shop-db"}', values: 3x40 }
      - { series: 'quorum:postgres_cluster_needed_instances{namespace="apps", service="shop-db"}', values: 2x40 }
      - { series: 'quorum:postgres_cluster_instances{namespace="apps", service="recovered"}', values: 1x40 }
      - { series: 'quorum:postgres_cluster_needed_instances{namespace="apps", service="recovered"}', values: 1x40 }
      - { series: 'cnpg_pg_replication_in_recovery{namespace="apps", pod="shop-db-1"}', values: 0x24 stale }
      - { series: 'cnpg_pg_replication_streaming_replicas{namespace="apps", pod="shop-db-1"}', values: 2x4 1x19 stale }
      - { series: 'cnpg_pg_replication_in_recovery{namespace="apps", pod="shop-db-2"}', values: 1x40 }
      - { series: 'cnpg_pg_replication_streaming_replicas{namespace="apps", pod="shop-db-2"}', values: 0x40 }
    alert_rule_test:
      - { eval_time: 19m, alertname: PostgresClusterDegraded, exp_alerts: [] }
      - eval_time: 20m
        alertname: PostgresClusterDegraded
        exp_alerts:
          - exp_labels: { severity: warning, namespace: apps, service: shop-db }
            exp_annotations:
              summary: Database shop-db lacks a replica, so it may not survive another failure
              description: Only 2 of the instances of the Cluster apps/shop-db have its latest data.
              runbook_url: docs/runbooks/postgres-cluster.md
      - { eval_time: 27m, alertname: PostgresClusterDown, exp_alerts: [] }
      - eval_time: 28m
        alertname: PostgresClusterDown
        exp_alerts:
          - exp_labels: { severity: critical, namespace: apps, service: shop-db }
            exp_annotations:
              summary: Database shop-db takes no writes, so requests that need it fail
              description: The Cluster apps/shop-db has had no primary, or too few synchronous replicas, for three minutes.
              runbook_url: docs/runbooks/postgres-cluster.md
  - name: WAL that waits, but not an idle database, nor a busy one that keeps archiving
    interval: 1m
    input_series:
      - {
          series: 'cnpg_collector_pg_wal_archive_status{namespace="apps", pod="shop-db-1", value="ready"}',
          values: 0x1 2x9,
        }
      - {
          series: 'cnpg_pg_stat_archiver_seconds_since_last_archival{namespace="apps", pod="shop-db-1"}',
          values: 0+60x10,
        }
      - { series: 'cnpg_collector_pg_wal_archive_status{namespace="apps", pod="idle-1", value="ready"}', values: 0x10 }
      - { series: 'cnpg_pg_stat_archiver_seconds_since_last_archival{namespace="apps", pod="idle-1"}', values: 0+60x10 }
      - { series: 'cnpg_collector_pg_wal_archive_status{namespace="apps", pod="busy-1", value="ready"}', values: 1x10 }
      - { series: 'cnpg_pg_stat_archiver_seconds_since_last_archival{namespace="apps", pod="busy-1"}', values: 2x10 }
    alert_rule_test:
      - { eval_time: 4m, alertname: PostgresClusterArchiveFails, exp_alerts: [] }
      - eval_time: 5m
        alertname: PostgresClusterArchiveFails
        exp_alerts:
          - exp_labels: { severity: critical, namespace: apps, service: shop-db }
            exp_annotations:
              summary: Database shop-db cannot archive its WAL, so no backup has its latest writes
              description: The primary of the Cluster apps/shop-db keeps all WAL files that it has not archived, now 2, until its disk is full.
              runbook_url: docs/runbooks/postgres-cluster.md

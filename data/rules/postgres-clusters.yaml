# The Clusters of CloudNativePG, by the metrics of its default queries. Only a stack that has a Cluster gets these rules.
groups:
  - name: quorum-postgres-clusters
    rules:
      # The primary and the replicas that stream from it. An instance's pod has the name of its Cluster and a number.
      - record: postgres_cluster:instances:max
        expr: |
          max by (namespace, service) (
            label_replace(1 + cnpg_pg_replication_streaming_replicas and cnpg_pg_replication_in_recovery == 0, "service", "$1", "pod", "(.+)-[0-9]+")
          )
            or
          0 * quorum:postgres_cluster_instances
      # A Cluster that has never taken writes is still being imported or recovered.
      - alert: PostgresClusterDown
        expr: |
          postgres_cluster:instances:max < quorum:postgres_cluster_needed_instances
            and
          max_over_time(postgres_cluster:instances:max[3d]) >= quorum:postgres_cluster_needed_instances
        for: 3m
        keep_firing_for: 2m
        labels:
          severity: critical
        annotations:
          summary: Database {{ $labels.service }} takes no writes, so requests that need it fail
          description: >-
            The Cluster {{ $labels.namespace }}/{{ $labels.service }} has had no primary, or too few synchronous replicas, for three minutes.
          runbook_url: docs/runbooks/postgres-cluster.md
      - alert: PostgresClusterDegraded
        expr: postgres_cluster:instances:max > 0 < quorum:postgres_cluster_instances
        for: 15m
        keep_firing_for: 2m
        labels:
          severity: warning
        annotations:
          summary: Database {{ $labels.service }} lacks a replica, so it may not survive another failure
          description: >-
            Only {{ $value }} of the instances of the Cluster {{ $labels.namespace }}/{{ $labels.service }} have its latest data.
          runbook_url: docs/runbooks/postgres-cluster.md
      # A store that hangs counts no failure, so this looks for files that wait. The age is -1 until one has been archived.
      - alert: PostgresClusterArchiveFails
        expr: |
          max by (namespace, service) (
            label_replace(
              cnpg_collector_pg_wal_archive_status{value="ready"} > 0
                and on (namespace, pod)
              (cnpg_pg_stat_archiver_seconds_since_last_archival > 60 or cnpg_pg_stat_archiver_seconds_since_last_archival == -1),
              "service", "$1", "pod", "(.+)-[0-9]+"
            )
          )
        for: 3m
        keep_firing_for: 2m
        labels:
          severity: critical
        annotations:
          summary: Database {{ $labels.service }} cannot archive its WAL, so no backup has its latest writes
          description: >-
            The primary of the Cluster {{ $labels.namespace }}/{{ $labels.service }} keeps all WAL files that it has not archived, now {{ $value }},
            until its disk is full.
          runbook_url: docs/runbooks/postgres-cluster.md
      # The time is 0 until the first backup. Eight days allow for a weekly schedule.
      - alert: PostgresClusterBackupMissing
        expr: |
          max by (namespace, service) (
            label_replace(barman_cloud_cloudnative_pg_io_last_available_backup_timestamp, "service", "$1", "pod", "(.+)-[0-9]+")
          ) < time() - 8 * 86400
        for: 3h
        keep_firing_for: 2m
        labels:
          severity: critical
        annotations:
          summary: Database {{ $labels.service }} has no recent base backup, so a recovery is slow or impossible
          description: >-
            The Cluster {{ $labels.namespace }}/{{ $labels.service }} has no base backup of the last eight days.
          runbook_url: docs/runbooks/postgres-cluster.md

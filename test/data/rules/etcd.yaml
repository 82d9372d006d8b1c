# Each alert on etcd, firing and quiet. The rules generated from a configuration are added as test/data/rules/api-server.yaml
# describes.
rule_files: [etcd.yaml, configured-scrapes.yaml]
evaluation_interval: 1m
# Prometheus evaluates groups concurrently; a fixed order makes the times below deterministic.
group_eval_order: [quorum-prometheus-configured, quorum-etcd]
tests:
  - name: a single healthy member of a new cluster, and nothing fires
    interval: 1m
    input_series:
      - series: 'up{job="etcd", instance="10.0.0.1:2381", node="a"}'
        values: 1x60
      - series: 'etcd_server_has_leader{job="etcd", instance="10.0.0.1:2381", node="a"}'
        values: 1x60
      - series: 'etcd_server_leader_changes_seen_total{job="etcd", instance="10.0.0.1:2381", node="a"}'
        values: 1x60
      - series: 'etcd_server_proposals_failed_total{job="etcd", instance="10.0.0.1:2381", node="a"}'
        values: 0x60
      - series: 'etcd_mvcc_db_total_size_in_bytes{job="etcd", instance="10.0.0.1:2381", node="a"}'
        values: 4000000+1000x60
      - series: 'etcd_mvcc_db_total_size_in_use_in_bytes{job="etcd", instance="10.0.0.1:2381", node="a"}'
        values: 1500000x60
      - series: 'etcd_server_quota_backend_bytes{job="etcd", instance="10.0.0.1:2381", node="a"}'
        values: 2147483648x60
      - series: 'etcd_server_slow_apply_total{job="etcd", instance="10.0.0.1:2381", node="a"}'
        values: 0+1x60
      - series: 'etcd_server_proposals_applied_total{job="etcd", instance="10.0.0.1:2381", node="a"}'
        values: 0+100x60
      - series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="etcd", instance="10.0.0.1:2381", node="a", le="0.016"}'
        values: 0+100x60
      - series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="etcd", instance="10.0.0.1:2381", node="a", le="0.032"}'
        values: 0+100x60
      - series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="etcd", instance="10.0.0.1:2381", node="a", le="+Inf"}'
        values: 0+100x60
      - series: 'etcd_disk_backend_commit_duration_seconds_bucket{job="etcd", instance="10.0.0.1:2381", node="a", le="0.016"}'
        values: 0+100x60
      - series: 'etcd_disk_backend_commit_duration_seconds_bucket{job="etcd", instance="10.0.0.1:2381", node="a", le="0.032"}'
        values: 0+100x60
      - series: 'etcd_disk_backend_commit_duration_seconds_bucket{job="etcd", instance="10.0.0.1:2381", node="a", le="+Inf"}'
        values: 0+100x60
    alert_rule_test:
      - { eval_time: 50m, alertname: EtcdQuorumLost, exp_alerts: [] }
      - { eval_time: 50m, alertname: EtcdMembersMissing, exp_alerts: [] }
      - { eval_time: 50m, alertname: EtcdMemberDown, exp_alerts: [] }
      - { eval_time: 50m, alertname: EtcdNoLeader, exp_alerts: [] }
      - { eval_time: 50m, alertname: EtcdLeaderChanges, exp_alerts: [] }
      - { eval_time: 50m, alertname: EtcdProposalsFail, exp_alerts: [] }
      - { eval_time: 50m, alertname: EtcdDiskSlow, exp_alerts: [] }
      - { eval_time: 50m, alertname: EtcdCommitsSlow, exp_alerts: [] }
      - { eval_time: 50m, alertname: EtcdPeersSlow, exp_alerts: [] }
      - { eval_time: 50m, alertname: EtcdAppliesSlow, exp_alerts: [] }
      - { eval_time: 50m, alertname: EtcdQuotaFull, exp_alerts: [] }
      - { eval_time: 50m, alertname: EtcdQuotaSoonFull, exp_alerts: [] }
      - { eval_time: 50m, alertname: EtcdFragmented, exp_alerts: [] }
  - name: one of three members is lost, then two; events have a separate cluster
    interval: 1m
    input_series:
      - series: 'up{job="etcd", instance="a"}'
        values: 0x60
      - series: 'up{job="etcd", instance="b"}'
        values: 1x20 0x40
      - series: 'up{job="etcd", instance="c"}'
        values: 1x60
      - series: 'up{job="etcd-events", instance="a"}'
        values: 1x60
      - series: 'up{job="etcd-events", instance="b"}'
        values: 1x60
      - series: 'up{job="etcd-events", instance="c"}'
        values: 1x60
      - series: 'etcd_network_peer_sent_failures_total{job="etcd", instance="b", To="8e9e05c52164694d"}'
        values: 0+6x20 120x40
    alert_rule_test:
      - { eval_time: 9m, alertname: EtcdMemberDown, exp_alerts: [] }
      - eval_time: 15m
        alertname: EtcdMemberDown
        exp_alerts:
          - exp_labels: { To: "8e9e05c52164694d", job: etcd, severity: warning }
            exp_annotations:
              summary: A member of etcd is down
              description: >-
                A member of etcd (8e9e05c52164694d) does not respond to Prometheus or the other members. Until it is
                repaired, the failure tolerance is lower.
              runbook_url: docs/runbooks/etcd-quorum.md
          - exp_labels: { instance: a, job: etcd, severity: warning }
            exp_annotations:
              summary: A member of etcd is down
              description: >-
                A member of etcd (a) does not respond to Prometheus or the other members. Until it is repaired, the
                failure tolerance is lower.
              runbook_url: docs/runbooks/etcd-quorum.md
      - { eval_time: 20m, alertname: EtcdQuorumLost, exp_alerts: [] }
      - { eval_time: 23m, alertname: EtcdQuorumLost, exp_alerts: [] }
      - eval_time: 25m
        alertname: EtcdQuorumLost
        exp_alerts:
          - exp_labels: { job: etcd, severity: critical }
            exp_annotations:
              summary: etcd has lost its quorum
              description: >-
                Only 1 members of etcd are up, fewer than its quorum: the API server cannot write.
              runbook_url: docs/runbooks/etcd-quorum.md
  - name: the single member is lost
    interval: 1m
    input_series:
      - series: 'up{job="etcd", instance="10.0.0.1:2381", node="a"}'
        values: 1x5 0x20
    alert_rule_test:
      - { eval_time: 8m, alertname: EtcdQuorumLost, exp_alerts: [] }
      - eval_time: 10m
        alertname: EtcdQuorumLost
        exp_alerts:
          - exp_labels: { job: etcd, severity: critical }
            exp_annotations:
              summary: etcd has lost its quorum
              description: >-
                Only 0 members of etcd are up, fewer than its quorum: the API server cannot write.
              runbook_url: docs/runbooks/etcd-quorum.md
  - name: no member is found
    interval: 1m
    input_series:
      - series: 'up{job="etcd", instance="a"}'
        values: 1x5 stale
    alert_rule_test:
      - { eval_time: 8m, alertname: EtcdMembersMissing, exp_alerts: [] }
      - eval_time: 12m
        alertname: EtcdMembersMissing
        exp_alerts:
          - exp_labels: { job: etcd, severity: critical }
            exp_annotations:
              summary: No members of etcd are discovered
              description: Prometheus discovers no member of etcd, so etcd is not monitored.
              runbook_url: docs/runbooks/etcd-quorum.md
  - name: a member has no leader
    interval: 1m
    input_series:
      - series: 'etcd_server_has_leader{job="etcd", instance="a"}'
        values: 1 1 0x10
      - series: 'etcd_server_has_leader{job="etcd", instance="b"}'
        values: 1x12
    alert_rule_test:
      - { eval_time: 2m, alertname: EtcdNoLeader, exp_alerts: [] }
      - eval_time: 4m
        alertname: EtcdNoLeader
        exp_alerts:
          - exp_labels: { instance: a, job: etcd, severity: critical }
            exp_annotations:
              summary: The etcd member at a has no leader
              description: >-
                The etcd member at a has no leader: it is disconnected, or the cluster has no quorum.
              runbook_url: docs/runbooks/etcd-quorum.md
  - name: frequent leader changes
    interval: 1m
    input_series:
      - series: 'etcd_server_leader_changes_seen_total{job="etcd", instance="a"}'
        values: 1x15 2x5 3x5 5x5 7x30
      - series: 'etcd_server_leader_changes_seen_total{job="etcd", instance="b"}'
        values: 1x60
    alert_rule_test:
      - { eval_time: 22m, alertname: EtcdLeaderChanges, exp_alerts: [] }
      - eval_time: 36m
        alertname: EtcdLeaderChanges
        exp_alerts:
          - exp_labels: { job: etcd, severity: warning }
            exp_annotations:
              summary: etcd has frequent leader changes
              description: >-
                etcd had 4.286 leader changes in 15 minutes; each blocks writes for about a second. Disks or the network
                are too slow for its timeouts.
              runbook_url: docs/runbooks/etcd-disk-slow.md
      - { eval_time: 55m, alertname: EtcdLeaderChanges, exp_alerts: [] }
  - name: writes fail
    interval: 1m
    input_series:
      - series: 'etcd_server_proposals_failed_total{job="etcd", instance="a"}'
        values: 0+600x20
      - series: 'etcd_server_proposals_failed_total{job="etcd", instance="b"}'
        values: 0+60x20
    alert_rule_test:
      - { eval_time: 5m, alertname: EtcdProposalsFail, exp_alerts: [] }
      - eval_time: 15m
        alertname: EtcdProposalsFail
        exp_alerts:
          - exp_labels: { instance: a, job: etcd, severity: warning }
            exp_annotations:
              summary: Proposals of etcd are failing
              description: >-
                10 proposals per second fail at the etcd member at a.
              runbook_url: docs/runbooks/etcd-quorum.md
  - name: disks are slow, very slow, and fast enough
    interval: 1m
    input_series:
      - series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="etcd", instance="slow", le="0.512"}'
        values: 0+90x40
      - series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="etcd", instance="slow", le="1.024"}'
        values: 0+100x40
      - series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="etcd", instance="slow", le="+Inf"}'
        values: 0+100x40
      - series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="etcd", instance="slower", le="1.024"}'
        values: 0+90x40
      - series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="etcd", instance="slower", le="2.048"}'
        values: 0+100x40
      - series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="etcd", instance="slower", le="+Inf"}'
        values: 0+100x40
      - series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="etcd", instance="quick", le="0.256"}'
        values: 0+100x40
      - series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="etcd", instance="quick", le="0.512"}'
        values: 0+100x40
      - series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="etcd", instance="quick", le="+Inf"}'
        values: 0+100x40
      - series: 'etcd_disk_backend_commit_duration_seconds_bucket{job="etcd", instance="slow", le="0.256"}'
        values: 0+90x40
      - series: 'etcd_disk_backend_commit_duration_seconds_bucket{job="etcd", instance="slow", le="0.512"}'
        values: 0+100x40
      - series: 'etcd_disk_backend_commit_duration_seconds_bucket{job="etcd", instance="slow", le="+Inf"}'
        values: 0+100x40
      - series: 'etcd_disk_backend_commit_duration_seconds_bucket{job="etcd", instance="quick", le="0.128"}'
        values: 0+100x40
      - series: 'etcd_disk_backend_commit_duration_seconds_bucket{job="etcd", instance="quick", le="0.256"}'
        values: 0+100x40
      - series: 'etcd_disk_backend_commit_duration_seconds_bucket{job="etcd", instance="quick", le="+Inf"}'
        values: 0+100x40
    alert_rule_test:
      - { eval_time: 9m, alertname: EtcdDiskSlow, exp_alerts: [] }
      - eval_time: 30m
        alertname: EtcdDiskSlow
        exp_alerts:
          - exp_labels: { instance: slow, job: etcd, severity: warning }
            exp_annotations:
              summary: The etcd member at slow has slow WAL fsyncs
              description: >-
                The p99 latency of WAL fsyncs of the etcd member at slow is above 972.8ms, which delays every write of
                the cluster.
              runbook_url: docs/runbooks/etcd-disk-slow.md
          - exp_labels: { instance: slower, job: etcd, severity: critical }
            exp_annotations:
              summary: The etcd member at slower has slow WAL fsyncs
              description: >-
                The p99 latency of WAL fsyncs of the etcd member at slower is above 1.946s, which delays every write of
                the cluster.
              runbook_url: docs/runbooks/etcd-disk-slow.md
          - exp_labels: { instance: slower, job: etcd, severity: warning }
            exp_annotations:
              summary: The etcd member at slower has slow WAL fsyncs
              description: >-
                The p99 latency of WAL fsyncs of the etcd member at slower is above 1.946s, which delays every write of
                the cluster.
              runbook_url: docs/runbooks/etcd-disk-slow.md
      - { eval_time: 9m, alertname: EtcdCommitsSlow, exp_alerts: [] }
      - eval_time: 30m
        alertname: EtcdCommitsSlow
        exp_alerts:
          - exp_labels: { instance: slow, job: etcd, severity: warning }
            exp_annotations:
              summary: The etcd member at slow has slow backend commits
              description: The p99 latency of backend commits of the etcd member at slow is above 486.4ms.
              runbook_url: docs/runbooks/etcd-disk-slow.md
  - name: the connection to another member is slow
    interval: 1m
    input_series:
      - series: 'etcd_network_peer_round_trip_time_seconds_bucket{job="etcd", instance="a", To="8e9e05c52164694d", le="0.1024"}'
        values: 0+90x40
      - series: 'etcd_network_peer_round_trip_time_seconds_bucket{job="etcd", instance="a", To="8e9e05c52164694d", le="0.2048"}'
        values: 0+100x40
      - series: 'etcd_network_peer_round_trip_time_seconds_bucket{job="etcd", instance="a", To="8e9e05c52164694d", le="+Inf"}'
        values: 0+100x40
      - series: 'etcd_network_peer_round_trip_time_seconds_bucket{job="etcd", instance="b", To="8e9e05c52164694d", le="0.1024"}'
        values: 0+100x40
      - series: 'etcd_network_peer_round_trip_time_seconds_bucket{job="etcd", instance="b", To="8e9e05c52164694d", le="0.2048"}'
        values: 0+100x40
      - series: 'etcd_network_peer_round_trip_time_seconds_bucket{job="etcd", instance="b", To="8e9e05c52164694d", le="+Inf"}'
        values: 0+100x40
    alert_rule_test:
      - { eval_time: 9m, alertname: EtcdPeersSlow, exp_alerts: [] }
      - eval_time: 30m
        alertname: EtcdPeersSlow
        exp_alerts:
          - exp_labels: { To: "8e9e05c52164694d", instance: a, job: etcd, severity: warning }
            exp_annotations:
              summary: The etcd member at a has slow peer round trips
              description: >-
                The p99 round-trip time of the etcd member at a to member 8e9e05c52164694d is above 194.6ms. From one
                second on, leaders are lost.
              runbook_url: docs/runbooks/etcd-disk-slow.md
  - name: one request in ten is slow
    interval: 1m
    input_series:
      - series: 'etcd_server_slow_apply_total{job="etcd", instance="a"}'
        values: 0+10x40
      - series: 'etcd_server_proposals_applied_total{job="etcd", instance="a"}'
        values: 0+100x40
    alert_rule_test:
      - { eval_time: 14m, alertname: EtcdAppliesSlow, exp_alerts: [] }
      - eval_time: 30m
        alertname: EtcdAppliesSlow
        exp_alerts:
          - exp_labels: { instance: a, job: etcd, severity: warning }
            exp_annotations:
              summary: The etcd member at a applies requests slowly
              description: >-
                10% of the requests of the etcd member at a take longer than 100 ms to apply: its disk or CPU is too
                slow, or requests are too large.
              runbook_url: docs/runbooks/etcd-disk-slow.md
  - name: "the database fills up: three quarters, then nearly all"
    interval: 1m
    input_series:
      - series: 'etcd_mvcc_db_total_size_in_bytes{job="etcd", instance="a"}'
        values: 1500000000x20 1800000000x20 2100000000x20
      - series: 'etcd_server_quota_backend_bytes{job="etcd", instance="a"}'
        values: 2147483648x60
      - series: 'etcd_mvcc_db_total_size_in_use_in_bytes{job="etcd", instance="a"}'
        values: 1400000000x60
    alert_rule_test:
      - { eval_time: 19m, alertname: EtcdQuotaFull, exp_alerts: [] }
      - eval_time: 35m
        alertname: EtcdQuotaFull
        exp_alerts:
          - exp_labels: { instance: a, job: etcd, severity: warning }
            exp_annotations:
              summary: The etcd database at a is close to its quota
              description: >-
                The database of the etcd member at a uses 83.82% of its quota. When it is full, the cluster rejects all
                writes.
              runbook_url: docs/runbooks/etcd-quota.md
      - eval_time: 55m
        alertname: EtcdQuotaFull
        exp_alerts:
          - exp_labels: { instance: a, job: etcd, severity: critical }
            exp_annotations:
              summary: The etcd database at a is close to its quota
              description: >-
                The database of the etcd member at a uses 97.79% of its quota. When it is full, the cluster rejects all
                writes.
              runbook_url: docs/runbooks/etcd-quota.md
          - exp_labels: { instance: a, job: etcd, severity: warning }
            exp_annotations:
              summary: The etcd database at a is close to its quota
              description: >-
                The database of the etcd member at a uses 97.79% of its quota. When it is full, the cluster rejects all
                writes.
              runbook_url: docs/runbooks/etcd-quota.md
  - name: the database grows so that it is full in 4 hours
    interval: 1m
    input_series:
      - series: 'etcd_mvcc_db_total_size_in_bytes{job="etcd", instance="a"}'
        values: 500000000+8000000x120
      - series: 'etcd_server_quota_backend_bytes{job="etcd", instance="a"}'
        values: 2147483648x120
    alert_rule_test:
      - { eval_time: 30m, alertname: EtcdQuotaSoonFull, exp_alerts: [] }
      - eval_time: 1h
        alertname: EtcdQuotaSoonFull
        exp_alerts:
          - exp_labels: { instance: a, job: etcd, severity: warning }
            exp_annotations:
              summary: The etcd database at a reaches its quota within 4 hours
              description: >-
                At the rate of the last hour, the database of the etcd member at a will have 2.701GiB in 4 hours, more
                than its quota. Then the cluster rejects all writes.
              runbook_url: docs/runbooks/etcd-quota.md
  - name: half of the file is unused, which counts if it is large
    interval: 1m
    input_series:
      - series: 'etcd_mvcc_db_total_size_in_bytes{job="etcd", instance="a"}'
        values: 200000000x20
      - series: 'etcd_mvcc_db_total_size_in_use_in_bytes{job="etcd", instance="a"}'
        values: 50000000x20
      - series: 'etcd_mvcc_db_total_size_in_bytes{job="etcd", instance="b"}'
        values: 90000000x20
      - series: 'etcd_mvcc_db_total_size_in_use_in_bytes{job="etcd", instance="b"}'
        values: 1000000x20
    alert_rule_test:
      - { eval_time: 9m, alertname: EtcdFragmented, exp_alerts: [] }
      - eval_time: 12m
        alertname: EtcdFragmented
        exp_alerts:
          - exp_labels: { instance: a, job: etcd, severity: info }
            exp_annotations:
              summary: The etcd database at a is fragmented
              description: >-
                Only 25% of the database file of the etcd member at a is in use. The rest counts against its quota until
                it is defragmented.
              runbook_url: docs/runbooks/etcd-quota.md

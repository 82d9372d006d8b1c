# Each alert on etcd backup and maintenance, firing and quiet. Backups and maintenance are hourly, at most 7800 s old;
# restore drills are daily, at most 93600 s old.
rule_files: [etcd-care.yaml, configured-care.yaml]
evaluation_interval: 4m
# Prometheus evaluates groups concurrently; a fixed order makes the times below deterministic.
group_eval_order: [quorum-etcd-care-configured, quorum-etcd-care-series, quorum-etcd-care]
tests:
  - name: every task succeeds, alternating between two hosts, and nothing fires
    interval: 1m
    input_series:
      - series: quorum_etcd_backup_last_success_timestamp_seconds{instance="a"}
        values: 0x30 1800x30 3600x60 7200x60
      - series: quorum_etcd_backup_last_run_timestamp_seconds{instance="a"}
        values: 0x30 1800x30 3600x60 7200x60
      - series: quorum_etcd_backup_last_run_succeeded{instance="a"}
        values: 1x180
      - series: quorum_etcd_backup_keys{instance="a"}
        values: 1000+1x180
      # An hour ago it failed on the other host, which has an old, lower key count.
      - series: quorum_etcd_backup_last_success_timestamp_seconds{instance="b"}
        values: 0x180
      - series: quorum_etcd_backup_last_run_timestamp_seconds{instance="b"}
        values: 0x180
      - series: quorum_etcd_backup_last_run_succeeded{instance="b"}
        values: 0x180
      - series: quorum_etcd_backup_keys{instance="b"}
        values: 10x180
      - series: quorum_restore_drill_last_success_timestamp_seconds{instance="a"}
        values: 0x180
      - series: quorum_restore_drill_last_run_timestamp_seconds{instance="a"}
        values: 0x180
      - series: quorum_restore_drill_last_run_succeeded{instance="a"}
        values: 1x180
      - series: quorum_etcd_maintenance_last_success_timestamp_seconds{instance="a"}
        values: 0x60 3600x60 7200x60
      - series: quorum_etcd_maintenance_last_run_timestamp_seconds{instance="a"}
        values: 0x60 3600x60 7200x60
      - series: quorum_etcd_maintenance_last_run_succeeded{instance="a"}
        values: 1x180
    alert_rule_test:
      - { eval_time: 170m, alertname: EtcdBackupTooOld, exp_alerts: [] }
      - { eval_time: 170m, alertname: EtcdBackupMissing, exp_alerts: [] }
      - { eval_time: 170m, alertname: EtcdBackupFailed, exp_alerts: [] }
      - { eval_time: 170m, alertname: EtcdBackupShrunk, exp_alerts: [] }
      - { eval_time: 170m, alertname: RestoreDrillFailed, exp_alerts: [] }
      - { eval_time: 170m, alertname: RestoreDrillTooOld, exp_alerts: [] }
      - { eval_time: 170m, alertname: RestoreDrillMissing, exp_alerts: [] }
      - { eval_time: 170m, alertname: EtcdMaintenanceFailed, exp_alerts: [] }
      - { eval_time: 170m, alertname: EtcdMaintenanceTooOld, exp_alerts: [] }
      - { eval_time: 170m, alertname: EtcdMaintenanceMissing, exp_alerts: [] }
  - name: no task has ever run, or its metrics are lost
    interval: 4m
    input_series: []
    alert_rule_test:
      - { eval_time: 110m, alertname: EtcdBackupMissing, exp_alerts: [] }
      - eval_time: 130m
        alertname: EtcdBackupMissing
        exp_alerts:
          - exp_labels: { severity: critical, task: backup }
            exp_annotations:
              summary: No etcd backup exists
              description: >-
                etcd backups are configured, but no host reports a successful one: none has succeeded, or the metrics
                were lost.
              runbook_url: docs/runbooks/etcd-backup.md
      - { eval_time: 25h, alertname: RestoreDrillMissing, exp_alerts: [] }
      - eval_time: 27h
        alertname: RestoreDrillMissing
        exp_alerts:
          - exp_labels: { severity: warning, task: drill }
            exp_annotations:
              summary: No etcd restore drill has succeeded yet
              description: Restore drills are configured, but no host reports a successful one.
              runbook_url: docs/runbooks/restore-drill.md
      - eval_time: 27h
        alertname: EtcdMaintenanceMissing
        exp_alerts:
          - exp_labels: { severity: warning, task: maintenance }
            exp_annotations:
              summary: No etcd maintenance has succeeded yet
              description: etcd maintenance is configured, but no host reports a successful run.
              runbook_url: docs/runbooks/etcd-maintenance.md
  - name: backups, maintenance and restore drills stop running
    interval: 4m
    input_series:
      - series: quorum_etcd_backup_last_success_timestamp_seconds{instance="a"}
        values: 0x500
      - series: quorum_restore_drill_last_success_timestamp_seconds{instance="a"}
        values: 0x500
      - series: quorum_etcd_maintenance_last_success_timestamp_seconds{instance="a"}
        values: 0x500
    alert_rule_test:
      - { eval_time: 120m, alertname: EtcdBackupTooOld, exp_alerts: [] }
      - eval_time: 140m
        alertname: EtcdBackupTooOld
        exp_alerts:
          - exp_labels: { severity: critical, task: backup }
            exp_annotations:
              summary: The last etcd backup is too old
              description: >-
                The last successful etcd backup was 2h 20m 0s ago. Later changes would be lost with the hosts.
              runbook_url: docs/runbooks/etcd-backup.md
      - eval_time: 140m
        alertname: EtcdMaintenanceTooOld
        exp_alerts:
          - exp_labels: { severity: warning, task: maintenance }
            exp_annotations:
              summary: The last successful etcd maintenance is too old
              description: >-
                The last successful etcd maintenance was 2h 20m 0s ago: databases grow, and control plane certificates
                are not checked.
              runbook_url: docs/runbooks/etcd-maintenance.md
      - { eval_time: 25h, alertname: RestoreDrillTooOld, exp_alerts: [] }
      - eval_time: 27h
        alertname: RestoreDrillTooOld
        exp_alerts:
          - exp_labels: { severity: warning, task: drill }
            exp_annotations:
              summary: The last successful etcd restore drill is too old
              description: >-
                The last successful restore drill was 1d 3h 0m 0s ago: it is unknown whether later backups can be
                restored.
              runbook_url: docs/runbooks/restore-drill.md
  - name: the last run of each failed, and then succeeded
    interval: 1m
    input_series:
      - series: quorum_etcd_backup_last_run_timestamp_seconds{instance="a"}
        values: 60x30 1800x60
      - series: quorum_etcd_backup_last_run_succeeded{instance="a"}
        values: 0x30 1x60
      - series: quorum_restore_drill_last_run_timestamp_seconds{instance="a"}
        values: 60x30 1800x60
      - series: quorum_restore_drill_last_run_succeeded{instance="a"}
        values: 0x30 1x60
      - series: quorum_etcd_maintenance_last_run_timestamp_seconds{instance="a"}
        values: 60x30 1800x60
      - series: quorum_etcd_maintenance_last_run_succeeded{instance="a"}
        values: 0x30 1x60
    alert_rule_test:
      - eval_time: 10m
        alertname: EtcdBackupFailed
        exp_alerts:
          - exp_labels: { severity: warning, task: backup }
            exp_annotations:
              summary: The last etcd backup failed
              description: >-
                The last etcd backup failed: no member could be saved, the snapshot was incomplete, or it could not be
                stored. Earlier archives still exist.
              runbook_url: docs/runbooks/etcd-backup.md
      - eval_time: 10m
        alertname: RestoreDrillFailed
        exp_alerts:
          - exp_labels: { severity: critical, task: drill }
            exp_annotations:
              summary: The last etcd restore drill failed
              description: >-
                The last restore drill failed: the stored archive is corrupt, or the restored data differs from the
                backup. Do not rely on backups until this is fixed.
              runbook_url: docs/runbooks/restore-drill.md
      - eval_time: 10m
        alertname: EtcdMaintenanceFailed
        exp_alerts:
          - exp_labels: { severity: warning, task: maintenance }
            exp_annotations:
              summary: The last etcd maintenance failed
              description: >-
                The last etcd maintenance stopped, because a member was unhealthy before or after its defragmentation.
                The remaining members were not changed.
              runbook_url: docs/runbooks/etcd-maintenance.md
      - { eval_time: 40m, alertname: EtcdBackupFailed, exp_alerts: [] }
      - { eval_time: 40m, alertname: RestoreDrillFailed, exp_alerts: [] }
      - { eval_time: 40m, alertname: EtcdMaintenanceFailed, exp_alerts: [] }
  - name: a backup has far fewer keys than earlier ones
    interval: 1m
    input_series:
      - series: quorum_etcd_backup_last_success_timestamp_seconds{instance="a"}
        values: 0x30 1800x60
      - series: quorum_etcd_backup_keys{instance="a"}
        values: 1000x30 400x60
    alert_rule_test:
      - { eval_time: 25m, alertname: EtcdBackupShrunk, exp_alerts: [] }
      - eval_time: 40m
        alertname: EtcdBackupShrunk
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: The last etcd backup has far fewer keys than earlier ones
              description: >-
                The last etcd backup has 400 keys, less than half of the maximum in the last two days. If this was not
                intentional, the cluster has lost data that older archives contain; none of them was deleted.
              runbook_url: docs/runbooks/etcd-backup.md
  - name: one database has much unused space, another little, and nothing shrinks it
    interval: 4m
    input_series:
      - series: etcd_mvcc_db_total_size_in_bytes{job="etcd", instance="a"}
        values: 500000000x60
      - series: etcd_mvcc_db_total_size_in_use_in_bytes{job="etcd", instance="a"}
        values: 100000000x60
      - series: etcd_server_quota_backend_bytes{job="etcd", instance="a"}
        values: 2147483648x60
      - series: etcd_mvcc_db_total_size_in_bytes{job="etcd", instance="b"}
        values: 500000000x60
      - series: etcd_mvcc_db_total_size_in_use_in_bytes{job="etcd", instance="b"}
        values: 400000000x60
      - series: etcd_server_quota_backend_bytes{job="etcd", instance="b"}
        values: 2147483648x60
    alert_rule_test:
      - { eval_time: 170m, alertname: EtcdDefragmentationNeeded, exp_alerts: [] }
      - eval_time: 200m
        alertname: EtcdDefragmentationNeeded
        exp_alerts:
          - exp_labels: { severity: warning, job: etcd, instance: a }
            exp_annotations:
              summary: The etcd database at a needs defragmentation
              description: >-
                For three hours the database of the etcd member at a has had more than 200 MiB of free space, or used
                more than 80 % of its quota, without a successful defragmentation.
              runbook_url: docs/runbooks/etcd-maintenance.md

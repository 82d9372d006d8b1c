# Each alert on backups, firing and quiet. The backup is apps/backup-shop-data: daily, at most 133200 s old.
rule_files: [jobs.yaml, backups.yaml, configured-jobs.yaml]
evaluation_interval: 1m
# Prometheus evaluates groups concurrently; a fixed order makes the times below deterministic.
group_eval_order: [quorum-jobs-configured, quorum-jobs, quorum-backups]
tests:
  - name: a backup did not start
    interval: 1m
    input_series:
      - series: kube_cronjob_next_schedule_time{namespace="apps", cronjob="backup-shop-data"}
        values: 600x90
      - series: kube_cronjob_spec_starting_deadline_seconds{namespace="apps", cronjob="backup-shop-data"}
        values: 3600x90
    alert_rule_test:
      - { eval_time: 70m, alertname: VolumeBackupMissed, exp_alerts: [] }
      - eval_time: 75m
        alertname: VolumeBackupMissed
        exp_alerts:
          - exp_labels: { severity: warning, namespace: apps, cronjob: backup-shop-data, kind: backup }
            exp_annotations:
              summary: Volume backup backup-shop-data missed its schedule
              description: >-
                The backup apps/backup-shop-data that was due 1h 5m 0s ago has not started, and its deadline is over.
              runbook_url: docs/runbooks/jobs.md
      - { eval_time: 75m, alertname: ScheduledJobMissed, exp_alerts: [] }
  - name: a backup failed, and the next one did not
    interval: 1m
    input_series:
      - series: kube_cronjob_created{namespace="apps", cronjob="backup-shop-data"}
        values: 0x20
      - series: kube_cronjob_status_last_successful_time{namespace="apps", cronjob="backup-shop-data"}
        values: _x10 600x10
      - series: kube_job_status_start_time{namespace="apps", job_name="backup-shop-data-1"}
        values: 60x20
      - series: kube_job_failed{namespace="apps", job_name="backup-shop-data-1", condition="true"}
        values: 1x20
      - series: kube_job_owner{namespace="apps", job_name="backup-shop-data-1", owner_kind="CronJob", owner_name="backup-shop-data", owner_is_controller="true"}
        values: 1x20
    alert_rule_test:
      - eval_time: 5m
        alertname: VolumeBackupFailed
        exp_alerts:
          - exp_labels: { severity: warning, namespace: apps, cronjob: backup-shop-data, kind: backup }
            exp_annotations:
              summary: Volume backup backup-shop-data failed
              description: >-
                A run of the backup apps/backup-shop-data has failed with all retries, and none has succeeded since.
              runbook_url: docs/runbooks/volume-backup.md
      - { eval_time: 15m, alertname: VolumeBackupFailed, exp_alerts: [] }
      - { eval_time: 5m, alertname: ScheduledJobFailed, exp_alerts: [] }
  - name: the last backup is too old
    interval: 1m
    input_series:
      - series: kube_cronjob_status_last_successful_time{namespace="apps", cronjob="backup-shop-data"}
        values: 0x2400
    alert_rule_test:
      - { eval_time: 36h, alertname: VolumeBackupTooOld, exp_alerts: [] }
      - eval_time: 38h
        alertname: VolumeBackupTooOld
        exp_alerts:
          - exp_labels: { severity: critical, namespace: apps, cronjob: backup-shop-data, kind: backup }
            exp_annotations:
              summary: Volume backup backup-shop-data is too old
              description: >-
                The last successful backup of apps/backup-shop-data was 1d 14h 0m 0s ago. Later changes would be lost
                with the volume.
              runbook_url: docs/runbooks/volume-backup.md
      - { eval_time: 38h, alertname: ScheduledJobTooOld, exp_alerts: [] }
  - name: a drill failed, and the next one did not
    interval: 1m
    input_series:
      - series: kube_cronjob_created{namespace="apps", cronjob="drill-shop-data"}
        values: 0x20
      - series: kube_cronjob_status_last_successful_time{namespace="apps", cronjob="drill-shop-data"}
        values: _x10 600x10
      - series: kube_job_status_start_time{namespace="apps", job_name="drill-shop-data-1"}
        values: 60x20
      - series: kube_job_failed{namespace="apps", job_name="drill-shop-data-1", condition="true"}
        values: 1x20
      - series: kube_job_owner{namespace="apps", job_name="drill-shop-data-1", owner_kind="CronJob", owner_name="drill-shop-data", owner_is_controller="true"}
        values: 1x20
    alert_rule_test:
      - eval_time: 5m
        alertname: VolumeBackupDrillFailed
        exp_alerts:
          - exp_labels: { severity: warning, namespace: apps, cronjob: drill-shop-data, kind: drill }
            exp_annotations:
              summary: Restore drill drill-shop-data failed
              description: >-
                The drill apps/drill-shop-data could not restore the latest backup, or had no room for it. A real
                restore may fail too.
              runbook_url: docs/runbooks/volume-backup.md
      - { eval_time: 16m, alertname: VolumeBackupDrillFailed, exp_alerts: [] }
      - { eval_time: 5m, alertname: VolumeBackupFailed, exp_alerts: [] }
      - { eval_time: 5m, alertname: ScheduledJobFailed, exp_alerts: [] }
  - name: a drill ran for ten minutes, its failed Job is deleted, and a later drill succeeds
    interval: 1m
    input_series:
      - series: kube_cronjob_status_last_successful_time{namespace="apps", cronjob="drill-shop-data"}
        values: -600000x19 1200x10
      - series: kube_cronjob_status_last_schedule_time{namespace="apps", cronjob="drill-shop-data"}
        values: 0x30
      - series: kube_cronjob_status_active{namespace="apps", cronjob="drill-shop-data"}
        values: 1x9 0x20
    alert_rule_test:
      - { eval_time: 8m, alertname: VolumeBackupDrillFailed, exp_alerts: [] }
      - eval_time: 12m
        alertname: VolumeBackupDrillFailed
        exp_alerts:
          - exp_labels: { severity: warning, namespace: apps, cronjob: drill-shop-data, kind: drill }
            exp_annotations:
              summary: Restore drill drill-shop-data failed
              description: >-
                The drill apps/drill-shop-data could not restore the latest backup, or had no room for it. A real
                restore may fail too.
              runbook_url: docs/runbooks/volume-backup.md
      - { eval_time: 28m, alertname: VolumeBackupDrillFailed, exp_alerts: [] }
  - name: the last drill is too old, which it is after 651600 s
    interval: 1m
    input_series:
      - series: kube_cronjob_status_last_successful_time{namespace="apps", cronjob="drill-shop-data"}
        values: -648000x120
    alert_rule_test:
      - { eval_time: 55m, alertname: VolumeBackupDrillTooOld, exp_alerts: [] }
      - eval_time: 2h
        alertname: VolumeBackupDrillTooOld
        exp_alerts:
          - exp_labels: { severity: critical, namespace: apps, cronjob: drill-shop-data, kind: drill }
            exp_annotations:
              summary: Restore drill drill-shop-data is overdue
              description: >-
                The last successful drill apps/drill-shop-data was 7d 14h 0m 0s ago. Nothing shows that later backups
                can be restored.
              runbook_url: docs/runbooks/volume-backup.md

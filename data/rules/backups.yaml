# Alerts on volume backups, with the series that data/rules/jobs.yaml records.
groups:
  - name: quorum-backups
    rules:
      - alert: VolumeBackupMissed
        expr: |
          quorum:cronjob_late_seconds{kind="backup"}
            > on (namespace, cronjob) group_left ()
          max by (namespace, cronjob) (kube_cronjob_spec_starting_deadline_seconds)
        for: 2m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: Volume backup {{ $labels.cronjob }} missed its schedule
          description: >-
            The backup {{ $labels.namespace }}/{{ $labels.cronjob }} that was due {{ $value | humanizeDuration }} ago
            has not started, and its deadline is over.
          runbook_url: docs/runbooks/jobs.md
      - alert: VolumeBackupFailed
        expr: quorum:cronjob_failed_time_seconds{kind="backup"}
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: Volume backup {{ $labels.cronjob }} failed
          description: >-
            A run of the backup {{ $labels.namespace }}/{{ $labels.cronjob }} has failed with all retries, and none has
            succeeded since.
          runbook_url: docs/runbooks/volume-backup.md
      - alert: VolumeBackupTooOld
        expr: quorum:cronjob_success_age_seconds{kind="backup"} > quorum:cronjob_max_age_seconds{kind="backup"}
        for: 1m
        keep_firing_for: 5m
        labels:
          severity: critical
        annotations:
          summary: Volume backup {{ $labels.cronjob }} is too old
          description: >-
            The last successful backup of {{ $labels.namespace }}/{{ $labels.cronjob }} was
            {{ $value | humanizeDuration }} ago. Later changes would be lost with the volume.
          runbook_url: docs/runbooks/volume-backup.md
      - alert: VolumeBackupDrillFailed
        expr: quorum:cronjob_failed_time_seconds{kind="drill"}
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: Restore drill {{ $labels.cronjob }} failed
          description: >-
            The drill {{ $labels.namespace }}/{{ $labels.cronjob }} could not restore the latest backup, or had no
            room for it. A real restore may fail too.
          runbook_url: docs/runbooks/volume-backup.md
      - alert: VolumeBackupDrillTooOld
        expr: quorum:cronjob_success_age_seconds{kind="drill"} > quorum:cronjob_max_age_seconds{kind="drill"}
        for: 1m
        keep_firing_for: 5m
        labels:
          severity: critical
        annotations:
          summary: Restore drill {{ $labels.cronjob }} is overdue
          description: >-
            The last successful drill {{ $labels.namespace }}/{{ $labels.cronjob }} was
            {{ $value | humanizeDuration }} ago. Nothing shows that later backups can be restored.
          runbook_url: docs/runbooks/volume-backup.md

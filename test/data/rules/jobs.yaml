# Each alert on jobs, firing and quiet, on series as kube-state-metrics writes them. test/data/rules/rules.test.ts adds the
# rules of these jobs: apps/run-api-job (every minute, at most 860 s old), apps/nightly (daily, 87200 s) and apps/pi
# (once).
rule_files: [jobs.yaml, backups.yaml, configured-jobs.yaml]
evaluation_interval: 30s
# Prometheus evaluates groups concurrently; a fixed order makes the times below deterministic.
group_eval_order: [quorum-jobs-configured, quorum-jobs, quorum-backups]
tests:
  - name: the next run did not start, and its deadline has passed
    interval: 30s
    input_series:
      - series: kube_cronjob_next_schedule_time{namespace="apps", cronjob="run-api-job", instance="a"}
        values: 60x40
      - series: kube_cronjob_spec_starting_deadline_seconds{namespace="apps", cronjob="run-api-job", instance="a"}
        values: 200x40
    alert_rule_test:
      # Late by 200 s, which is the deadline.
      - { eval_time: 260s, alertname: ScheduledJobMissed, exp_alerts: [] }
      # Late by more, for less than 2 minutes.
      - { eval_time: 360s, alertname: ScheduledJobMissed, exp_alerts: [] }
      - eval_time: 420s
        alertname: ScheduledJobMissed
        exp_alerts:
          - exp_labels: { severity: warning, namespace: apps, cronjob: run-api-job, kind: job }
            exp_annotations:
              summary: CronJob run-api-job missed its schedule
              description: >-
                The run of apps/run-api-job that was due 6m 0s ago has not started, and its deadline is over. Either the
                previous run takes too long, or the cluster cannot start one.
              runbook_url: docs/runbooks/jobs.md
      - { eval_time: 420s, alertname: VolumeBackupMissed, exp_alerts: [] }
  - name: runs start on schedule
    interval: 30s
    input_series:
      - series: kube_cronjob_next_schedule_time{namespace="apps", cronjob="run-api-job"}
        values: 60 60 120 120 180 180 240 240 300 300 360 360 420 420 480 480 540 540 600 600
      - series: kube_cronjob_spec_starting_deadline_seconds{namespace="apps", cronjob="run-api-job"}
        values: 200x20
    alert_rule_test:
      - { eval_time: 9m, alertname: ScheduledJobMissed, exp_alerts: [] }
  - name: a suspended job fires no alert for missed runs, failures or age
    interval: 1m
    input_series:
      - series: kube_cronjob_next_schedule_time{namespace="apps", cronjob="run-api-job"}
        values: 60x60
      - series: kube_cronjob_spec_starting_deadline_seconds{namespace="apps", cronjob="run-api-job"}
        values: 200x60
      - series: kube_cronjob_created{namespace="apps", cronjob="run-api-job"}
        values: 0x60
      - series: kube_cronjob_spec_suspend{namespace="apps", cronjob="run-api-job"}
        values: 1x60
      - series: kube_job_status_start_time{namespace="apps", job_name="run-api-job-1"}
        values: 60x60
      - series: kube_job_failed{namespace="apps", job_name="run-api-job-1", condition="true"}
        values: 1x60
      - series: kube_job_owner{namespace="apps", job_name="run-api-job-1", owner_kind="CronJob", owner_name="run-api-job", owner_is_controller="true"}
        values: 1x60
    alert_rule_test:
      - { eval_time: 50m, alertname: ScheduledJobMissed, exp_alerts: [] }
      - { eval_time: 50m, alertname: ScheduledJobFailed, exp_alerts: [] }
      - { eval_time: 50m, alertname: ScheduledJobTooOld, exp_alerts: [] }
  - name: a run failed after the last success, until one succeeds again
    interval: 30s
    input_series:
      - series: kube_cronjob_created{namespace="apps", cronjob="run-api-job"}
        values: 0x40
      - series: kube_cronjob_status_last_successful_time{namespace="apps", cronjob="run-api-job"}
        values: 61x9 361x30
      - series: kube_cronjob_spec_suspend{namespace="apps", cronjob="run-api-job"}
        values: 0x40
      # An older failure, followed by a success.
      - series: kube_job_status_start_time{namespace="apps", job_name="run-api-job-0"}
        values: 30x40
      - series: kube_job_failed{namespace="apps", job_name="run-api-job-0", condition="true"}
        values: 1x40
      - series: kube_job_owner{namespace="apps", job_name="run-api-job-0", owner_kind="CronJob", owner_name="run-api-job", owner_is_controller="true"}
        values: 1x40
      - series: kube_job_status_start_time{namespace="apps", job_name="run-api-job-2"}
        values: _x4 120x40
      - series: kube_job_failed{namespace="apps", job_name="run-api-job-2", condition="true"}
        values: _x4 0x2 1x40
      - series: kube_job_owner{namespace="apps", job_name="run-api-job-2", owner_kind="CronJob", owner_name="run-api-job", owner_is_controller="true"}
        values: _x4 1x40
    alert_rule_test:
      - { eval_time: 60s, alertname: ScheduledJobFailed, exp_alerts: [] }
      - eval_time: 270s
        alertname: ScheduledJobFailed
        exp_alerts:
          - exp_labels: { severity: warning, namespace: apps, cronjob: run-api-job, kind: job }
            exp_annotations:
              summary: The last run of CronJob run-api-job failed
              description: A run of apps/run-api-job has failed with all retries, and none has succeeded since.
              runbook_url: docs/runbooks/jobs.md
      - { eval_time: 12m, alertname: ScheduledJobFailed, exp_alerts: [] }
      # A failed scheduled run is not a one-off job.
      - { eval_time: 270s, alertname: OneOffJobFailed, exp_alerts: [] }
  - name: the very first run failed
    interval: 30s
    input_series:
      - series: kube_cronjob_created{namespace="apps", cronjob="nightly"}
        values: 0x20
      - series: kube_job_status_start_time{namespace="apps", job_name="nightly-1"}
        values: 60x20
      - series: kube_job_failed{namespace="apps", job_name="nightly-1", condition="true"}
        values: 1x20
      - series: kube_job_owner{namespace="apps", job_name="nightly-1", owner_kind="CronJob", owner_name="nightly", owner_is_controller="true"}
        values: 1x20
    alert_rule_test:
      - eval_time: 5m
        alertname: ScheduledJobFailed
        exp_alerts:
          - exp_labels: { severity: warning, namespace: apps, cronjob: nightly, kind: job }
            exp_annotations:
              summary: The last run of CronJob nightly failed
              description: A run of apps/nightly has failed with all retries, and none has succeeded since.
              runbook_url: docs/runbooks/jobs.md
  - name: the last success is older than the schedule and the deadlines allow
    interval: 1m
    input_series:
      - series: kube_cronjob_status_last_successful_time{namespace="apps", cronjob="run-api-job"}
        values: 60x60
      - series: kube_cronjob_created{namespace="apps", cronjob="nightly"}
        values: 0x60
      # Created by an operator, with an unknown schedule.
      - series: kube_cronjob_created{namespace="apps", cronjob="other"}
        values: 0x60
      # From a chart, which is less urgent.
      - series: kube_cronjob_created{namespace="apps", cronjob="billing"}
        values: 0x60
    alert_rule_test:
      - { eval_time: 15m, alertname: ScheduledJobTooOld, exp_alerts: [] }
      - eval_time: 20m
        alertname: ScheduledJobTooOld
        exp_alerts:
          - exp_labels: { severity: critical, namespace: apps, cronjob: run-api-job, kind: job }
            exp_annotations:
              summary: CronJob run-api-job has not succeeded for too long
              description: >-
                The last successful run of apps/run-api-job was 19m 0s ago, longer than its schedule and deadlines
                allow.
              runbook_url: docs/runbooks/jobs.md
          - exp_labels: { severity: warning, namespace: apps, cronjob: billing, kind: addition }
            exp_annotations:
              summary: CronJob billing has not succeeded for too long
              description: >-
                The last successful run of apps/billing was 20m 0s ago, longer than its schedule and deadlines allow.
              runbook_url: docs/runbooks/jobs.md
  - name: a one-off job failed
    interval: 1m
    input_series:
      - series: kube_job_failed{namespace="apps", job_name="pi-0e70337c7a", condition="true"}
        values: 0x5 1x10
      - series: kube_job_failed{namespace="apps", job_name="pi-0e70337c7a", condition="false"}
        values: 0x15
      # The same name, but not managed by the stack.
      - series: kube_job_failed{namespace="other", job_name="pi-0e70337c7a", condition="true"}
        values: 1x15
      - series: kube_job_failed{namespace="apps", job_name="by-hand", condition="true"}
        values: 1x15
    alert_rule_test:
      - { eval_time: 4m, alertname: OneOffJobFailed, exp_alerts: [] }
      - eval_time: 8m
        alertname: OneOffJobFailed
        exp_alerts:
          - exp_labels: { severity: warning, namespace: apps, job_name: pi-0e70337c7a, one_off_job: pi }
            exp_annotations:
              summary: Job pi failed
              description: >-
                The one-off job apps/pi-0e70337c7a has failed with all retries. It does not run again automatically.
              runbook_url: docs/runbooks/jobs.md

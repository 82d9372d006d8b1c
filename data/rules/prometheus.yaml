# Prometheus itself, and whether it scrapes all expected targets. The expected numbers of servers, jobs and series are recorded by
# rules that are generated from the configuration (quorum:prometheus_replicas, quorum:scrape_job_info, quorum:prometheus_expected_series,
# quorum:prometheus_samples_per_target, and quorum:scrape_job_samples_per_target for jobs with their own sample limit).
groups:
  - name: quorum-targets
    rules:
      # Here and below, jobs with a separate alert for this are excluded. This alert also excludes targets on nodes that are down, and
      # kubelets without a host, which may expose no metrics.
      - alert: TargetsDown
        expr: |
          1 - avg by (job) (
            up{job!~"alertmanager|business-metrics|etcd.*|prometheus"}
              unless on (node) node:up:max == 0
              unless on (job, node) (up{job=~"cadvisor|kubelet"} and on (node) node:without_host:max)
          ) > 0.1
        for: 10m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: Targets of scrape job {{ $labels.job }} are down
          description: >-
            {{ $value | humanizePercentage }} of the targets of job {{ $labels.job }} are down, so they are not
            monitored.
          runbook_url: docs/runbooks/targets-down.md
      - alert: TargetsMissing
        expr: |
          quorum:scrape_job_info{job!~"alertmanager|apiserver|coredns|etcd.*|kube-controller-manager|kube-scheduler|loki|otel-.*|prometheus|traefik|victoria-logs|zipkin"}
          unless on (job) up
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Scrape job {{ $labels.job }} has no targets
          description: Prometheus discovers no targets for job {{ $labels.job }}, although this stack should have some.
          runbook_url: docs/runbooks/targets-down.md
      # kube-state-metrics keeps exposing the last known objects, so alerts may not fire or not resolve.
      - alert: KubeStateMetricsListErrors
        expr: |
          sum(rate(kube_state_metrics_list_total{job="kube-state-metrics", result="error"}[5m]))
            / sum(rate(kube_state_metrics_list_total{job="kube-state-metrics"}[5m]))
            > 0.01
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: kube-state-metrics cannot list objects
          description: >-
            {{ $value | humanizePercentage }} of its list requests fail: its metrics of nodes, pods and jobs are missing
            or outdated.
          runbook_url: docs/runbooks/kube-state-metrics.md
      - alert: KubeStateMetricsWatchErrors
        expr: |
          sum(rate(kube_state_metrics_watch_total{job="kube-state-metrics", result="error"}[5m]))
            / sum(rate(kube_state_metrics_watch_total{job="kube-state-metrics"}[5m]))
            > 0.01
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: kube-state-metrics cannot watch objects
          description: >-
            {{ $value | humanizePercentage }} of its watches fail: its metrics of nodes, pods and jobs are outdated.
          runbook_url: docs/runbooks/kube-state-metrics.md
      # The whole scrape fails, so that no samples are silently missing.
      - alert: ScrapeBudgetExceeded
        expr: |
          label_replace(increase(prometheus_target_scrapes_exceeded_sample_limit_total[10m]) > 0, "limit", "samples", "", "")
          or
          label_replace(increase(prometheus_target_scrapes_exceeded_body_size_limit_total[10m]) > 0, "limit", "bytes", "", "")
          or
          label_replace(increase(prometheus_target_scrape_pool_exceeded_label_limits_total[10m]) > 0, "limit", "labels", "", "")
          or
          label_replace(increase(prometheus_target_scrape_pool_exceeded_target_limit_total[10m]) > 0, "limit", "targets", "", "")
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A target exceeds its sample limit
          description: >-
            {{ $value | humanize }} scrapes in 10 minutes exceeded the limit of {{ $labels.limit }}, and failed: their
            target is not monitored.
          runbook_url: docs/runbooks/prometheus-series.md
      - alert: ScrapeBudgetNearlyUsed
        expr: |
          scrape_samples_post_metric_relabeling / on (job) group_left () quorum:scrape_job_samples_per_target > 0.8
          or
          (scrape_samples_post_metric_relabeling unless on (job) quorum:scrape_job_samples_per_target)
          / on () group_left () quorum:prometheus_samples_per_target > 0.8
        for: 15m
        keep_firing_for: 5m
        labels:
          severity: info
        annotations:
          summary: "{{ $labels.instance }} is close to its sample limit"
          description: >-
            {{ $labels.instance }} of job {{ $labels.job }} has {{ $value | humanizePercentage }} of the maximum number
            of samples per target. Above it, scrapes fail.
          runbook_url: docs/runbooks/prometheus-series.md
      - alert: SamplesRefused
        expr: |
          rate(prometheus_target_scrapes_sample_out_of_order_total[5m])
          + rate(prometheus_target_scrapes_sample_duplicate_timestamp_total[5m])
          + rate(prometheus_target_scrapes_sample_out_of_bounds_total[5m])
          > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Prometheus rejects samples
          description: >-
            {{ $labels.instance }} rejects {{ $value | humanize }} samples per second, because of their timestamps or
            duplicate series.
          runbook_url: docs/runbooks/samples-refused.md
  - name: quorum-prometheus
    rules:
      - alert: PrometheusReplicaMissing
        expr: quorum:prometheus_replicas > on () (sum(up{job="prometheus"}) or vector(0))
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A Prometheus replica is down
          description: >-
            Fewer than {{ $value }} Prometheus servers are up. The series of the missing one have a gap, and another
            failure can stop the monitoring.
          runbook_url: docs/runbooks/prometheus-down.md
      - alert: PrometheusReloadFailed
        expr: max_over_time(prometheus_config_last_reload_successful[5m]) == 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: Prometheus failed to reload its configuration
          description: >-
            Prometheus at {{ $labels.instance }} could not load its configuration or a rule file, and uses the previous
            ones.
          runbook_url: docs/runbooks/prometheus-rules.md
      - alert: PrometheusRulesFail
        expr: |
          sum by (instance, rule_group) (increase(prometheus_rule_evaluation_failures_total[10m])) > 0
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: Prometheus rule evaluations are failing
          description: >-
            {{ $value | humanize }} evaluations of {{ $labels.rule_group }} failed in 10 minutes at
            {{ $labels.instance }}: its alerts cannot fire.
          runbook_url: docs/runbooks/prometheus-rules.md
      - alert: PrometheusRulesSlow
        expr: |
          sum by (instance, rule_group) (increase(prometheus_rule_group_iterations_missed_total[10m])) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Prometheus rule evaluations are late
          description: >-
            {{ $value | humanize }} evaluations of {{ $labels.rule_group }} were skipped in 10 minutes at
            {{ $labels.instance }}, because the previous ones took too long.
          runbook_url: docs/runbooks/prometheus-rules.md
      - alert: PrometheusStorageFails
        expr: |
          label_replace(increase(prometheus_tsdb_compactions_failed_total[1h]) > 0, "operation", "compaction", "", "")
          or
          label_replace(increase(prometheus_tsdb_reloads_failures_total[1h]) > 0, "operation", "reload of blocks", "", "")
          or
          label_replace(increase(prometheus_tsdb_head_truncations_failed_total[1h]) > 0, "operation", "truncation", "", "")
          or
          label_replace(increase(prometheus_tsdb_checkpoint_creations_failed_total[1h]) > 0, "operation", "checkpoint", "", "")
          or
          label_replace(increase(prometheus_tsdb_wal_writes_failed_total[1h]) > 0, "operation", "write to the log", "", "")
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: Prometheus storage is failing
          description: >-
            {{ $labels.operation }} failed {{ $value | humanize }} times in an hour at {{ $labels.instance }}. Its disk
            is full or faulty, and new samples will be lost.
          runbook_url: docs/runbooks/prometheus-storage.md
      # The counter increases while the server starts, so its first value counts too.
      - alert: PrometheusLogCorrupt
        expr: |
          increase(prometheus_tsdb_wal_corruptions_total[1h]) > 0
          or
          (prometheus_tsdb_wal_corruptions_total unless prometheus_tsdb_wal_corruptions_total offset 1h) > 0
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: The Prometheus write-ahead log is corrupt
          description: >-
            The write-ahead log of {{ $labels.instance }} had {{ $value | humanize }} corruptions. Later samples are
            lost: up to three hours.
          runbook_url: docs/runbooks/prometheus-storage.md
      # Blocks are deleted by the size limit before the retention time.
      - alert: PrometheusRetentionShort
        expr: |
          increase(prometheus_tsdb_size_retentions_total[1d]) > 0
          and
          time() - prometheus_tsdb_lowest_timestamp_seconds < prometheus_tsdb_retention_limit_seconds
        for: 1h
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: Prometheus retention is shorter than configured
          description: >-
            {{ $labels.instance }} deleted blocks because its volume is full, and stores less than the configured
            retention.
          runbook_url: docs/runbooks/prometheus-storage.md
      # The series of replaced pods count for up to three hours, and take little memory. So each level also needs a share of the limit.
      - alert: PrometheusTooManySeries
        expr: |
          prometheus_tsdb_head_series / on () group_left () quorum:prometheus_expected_series > 1
            unless on (instance)
          process_resident_memory_bytes{job="prometheus"} / on () group_left () quorum:prometheus_memory_limit_bytes < 0.6
        for: 15m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations: &series
          summary: Prometheus has more series than planned
          description: >-
            {{ $labels.instance }} has {{ $value | humanizePercentage }} of the series that its memory and volume are
            planned for.
          runbook_url: docs/runbooks/prometheus-series.md
      - alert: PrometheusTooManySeries
        expr: |
          prometheus_tsdb_head_series / on () group_left () quorum:prometheus_expected_series > 1.5
            unless on (instance)
          process_resident_memory_bytes{job="prometheus"} / on () group_left () quorum:prometheus_memory_limit_bytes < 0.8
        for: 5m
        keep_firing_for: 5m
        labels:
          severity: critical
        annotations: *series
      # Alerts of a single failed request are sent again within a minute, less than the 5 minutes of this alert.
      - alert: PrometheusAlertsNotDelivered
        expr: |
          label_replace(increase(prometheus_notifications_dropped_total[4m]) > 0, "reason", "dropped", "", "")
          or
          label_replace(
            prometheus_notifications_queue_length / prometheus_notifications_queue_capacity > 0.5,
            "reason", "queue is filling up", "", ""
          )
          or
          label_replace(
            max by (instance) (increase(prometheus_notifications_errors_total[10m])) > 0
            unless on (instance)
            min by (instance) (
              increase(prometheus_notifications_errors_total[10m])
              / (increase(prometheus_notifications_sent_total[10m]) > 0)
            )
            < 0.5,
            "reason", "no Alertmanager takes them", "", ""
          )
        for: 5m
        keep_firing_for: 5m
        labels:
          severity: critical
        annotations:
          summary: Prometheus fails to send alerts to Alertmanager
          description: >-
            Prometheus at {{ $labels.instance }} cannot send alerts to Alertmanager ({{ $labels.reason }}):
            notifications may be missing.
          runbook_url: docs/runbooks/alerts-not-delivered.md
      - alert: PrometheusWithoutAlertmanager
        expr: |
          prometheus_notifications_alertmanagers_discovered < 1 and on () quorum:alertmanager_members
        for: 5m
        keep_firing_for: 5m
        labels:
          severity: critical
        annotations:
          summary: Prometheus discovers no Alertmanager
          description: Prometheus at {{ $labels.instance }} has no Alertmanager to send alerts to.
          runbook_url: docs/runbooks/alerts-not-delivered.md
      - alert: PrometheusRemoteWriteBehind
        expr: |
          max by (instance, remote_name) (
            prometheus_remote_storage_highest_timestamp_in_seconds
              - ignoring (remote_name, url) group_right ()
            prometheus_remote_storage_queue_highest_sent_timestamp_seconds
          ) > 300
        for: 10m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: Remote write to {{ $labels.remote_name }} is behind
          description: >-
            The remote write of {{ $labels.instance }} to {{ $labels.remote_name }} is {{ $value | humanizeDuration }}
            behind. After two hours, the oldest samples are lost there.
          runbook_url: docs/runbooks/remote-write.md
      - alert: PrometheusRemoteWriteRefused
        expr: |
          sum by (instance, remote_name) (increase(prometheus_remote_storage_samples_failed_total[10m])) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Remote write to {{ $labels.remote_name }} is rejected
          description: >-
            {{ $labels.remote_name }} has rejected {{ $value | humanize }} samples of {{ $labels.instance }} in 10
            minutes. They are not sent again.
          runbook_url: docs/runbooks/remote-write.md
      - alert: PrometheusDiscoveryFails
        expr: |
          sum by (instance) (increase(prometheus_sd_kubernetes_failures_total[10m])) > 5
          or
          max by (instance) (prometheus_sd_failed_configs) > 0
        for: 10m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: Prometheus service discovery is failing
          description: >-
            {{ $labels.instance }} cannot discover targets in the API server, and only scrapes those that it already
            has.
          runbook_url: docs/runbooks/targets-down.md

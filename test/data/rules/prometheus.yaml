# Each alert on Prometheus and its targets, firing and quiet. The rules generated from a configuration are added as
# test/data/rules/api-server.yaml describes.
rule_files: [prometheus.yaml, nodes.yaml, configured-scrapes.yaml]
evaluation_interval: 1m
# Prometheus evaluates groups concurrently; a fixed order makes the times below deterministic.
group_eval_order: [quorum-prometheus-configured, quorum-nodes-series, quorum-targets, quorum-prometheus]
tests:
  - name: targets on a node that is down, and a kubelet without a host that has no metrics
    interval: 1m
    input_series:
      - series: 'up{job="kubelet", node="a"}'
        values: 1x30
      - series: 'up{job="kubelet", node="b"}'
        values: 0x30
      - series: 'up{job="kubelet", node="virtual"}'
        values: 0x30
      - series: 'kube_node_spec_taint{node="virtual", key="virtual-kubelet.io/provider", value="azure", effect="NoSchedule"}'
        values: 1x30
      - series: 'up{job="kube-proxy", node="a"}'
        values: 1x30
      - series: 'up{job="kube-proxy", node="b"}'
        values: 0x30
    alert_rule_test:
      - { eval_time: 25m, alertname: TargetsDown, exp_alerts: [] }
  - name: half of one job's targets are down, and one in ten of another's
    interval: 1m
    input_series:
      - series: 'up{job="kubelet", instance="a"}'
        values: 1x20
      - series: 'up{job="kubelet", instance="b"}'
        values: 0x20
      - series: 'up{job="node-exporter", instance="1"}'
        values: 0x20
      - series: 'up{job="node-exporter", instance="2"}'
        values: 1x20
      - series: 'up{job="node-exporter", instance="3"}'
        values: 1x20
      - series: 'up{job="node-exporter", instance="4"}'
        values: 1x20
      - series: 'up{job="node-exporter", instance="5"}'
        values: 1x20
      - series: 'up{job="node-exporter", instance="6"}'
        values: 1x20
      - series: 'up{job="node-exporter", instance="7"}'
        values: 1x20
      - series: 'up{job="node-exporter", instance="8"}'
        values: 1x20
      - series: 'up{job="node-exporter", instance="9"}'
        values: 1x20
      - series: 'up{job="node-exporter", instance="10"}'
        values: 1x20
      - series: 'up{job="business-metrics", instance="a"}'
        values: 0x20
      - series: 'up{job="etcd", instance="a"}'
        values: 0x20
    alert_rule_test:
      - { eval_time: 9m, alertname: TargetsDown, exp_alerts: [] }
      - eval_time: 12m
        alertname: TargetsDown
        exp_alerts:
          - exp_labels: { job: kubelet, severity: warning }
            exp_annotations:
              summary: Targets of scrape job kubelet are down
              description: >-
                50% of the targets of job kubelet are down, so they are not monitored.
              runbook_url: docs/runbooks/targets-down.md
  - name: a job has no target; others have
    interval: 1m
    input_series:
      - series: 'up{job="kube-proxy", instance="a"}'
        values: 1x5 stale
      - series: 'up{job="kubelet", instance="a"}'
        values: 1x30
      - series: 'up{job="istiod", instance="a"}'
        values: 1x30
    alert_rule_test:
      - { eval_time: 14m, alertname: TargetsMissing, exp_alerts: [] }
      - eval_time: 18m
        alertname: TargetsMissing
        exp_alerts:
          - exp_labels: { job: kube-proxy, severity: warning }
            exp_annotations:
              summary: Scrape job kube-proxy has no targets
              description: Prometheus discovers no targets for job kube-proxy, although this stack should have some.
              runbook_url: docs/runbooks/targets-down.md
      - { eval_time: 3m, alertname: TargetsMissing, exp_alerts: [] }
  - name: targets exceed their scrape limits
    interval: 1m
    input_series:
      - series: 'prometheus_target_scrapes_exceeded_sample_limit_total{job="prometheus", instance="p0"}'
        values: 0x5 1+1x30
      - series: 'prometheus_target_scrapes_exceeded_body_size_limit_total{job="prometheus", instance="p0"}'
        values: 0x40
      - series: 'prometheus_target_scrape_pool_exceeded_label_limits_total{job="prometheus", instance="p0"}'
        values: 3x40
      - series: 'prometheus_target_scrape_pool_exceeded_target_limit_total{job="prometheus", instance="p0"}'
        values: 0x40
      - series: 'scrape_samples_post_metric_relabeling{job="apiserver", instance="a"}'
        values: 18000x40
      - series: 'scrape_samples_post_metric_relabeling{job="kubelet", instance="a"}'
        values: 15000x40
      # It has a higher sample limit than the others.
      - series: 'scrape_samples_post_metric_relabeling{job="kube-state-metrics", instance="b"}'
        values: 29000x25 135000x15
    alert_rule_test:
      - { eval_time: 5m, alertname: ScrapeBudgetExceeded, exp_alerts: [] }
      - eval_time: 20m
        alertname: ScrapeBudgetExceeded
        exp_alerts:
          - exp_labels: { instance: p0, job: prometheus, limit: samples, severity: warning }
            exp_annotations:
              summary: A target exceeds its sample limit
              description: >-
                10 scrapes in 10 minutes exceeded the limit of samples, and failed: their target is not monitored.
              runbook_url: docs/runbooks/prometheus-series.md
      - { eval_time: 10m, alertname: ScrapeBudgetNearlyUsed, exp_alerts: [] }
      - eval_time: 20m
        alertname: ScrapeBudgetNearlyUsed
        exp_alerts:
          - exp_labels: { instance: a, job: apiserver, severity: info }
            exp_annotations:
              summary: a is close to its sample limit
              description: >-
                a of job apiserver has 90% of the maximum number of samples per target. Above it, scrapes fail.
              runbook_url: docs/runbooks/prometheus-series.md
      - eval_time: 42m
        alertname: ScrapeBudgetNearlyUsed
        exp_alerts:
          - exp_labels: { instance: a, job: apiserver, severity: info }
            exp_annotations:
              summary: a is close to its sample limit
              description: >-
                a of job apiserver has 90% of the maximum number of samples per target. Above it, scrapes fail.
              runbook_url: docs/runbooks/prometheus-series.md
          - exp_labels: { instance: b, job: kube-state-metrics, severity: info }
            exp_annotations:
              summary: b is close to its sample limit
              description: >-
                b of job kube-state-metrics has 90% of the maximum number of samples per target. Above it, scrapes fail.
              runbook_url: docs/runbooks/prometheus-series.md
  - name: samples are rejected
    interval: 1m
    input_series:
      - series: 'prometheus_target_scrapes_sample_out_of_order_total{job="prometheus", instance="p0"}'
        values: 0x40
      - series: 'prometheus_target_scrapes_sample_duplicate_timestamp_total{job="prometheus", instance="p0"}'
        values: 0+60x40
      - series: 'prometheus_target_scrapes_sample_out_of_bounds_total{job="prometheus", instance="p0"}'
        values: 0x40
      - series: 'prometheus_target_scrapes_sample_out_of_order_total{job="prometheus", instance="p1"}'
        values: 7x40
      - series: 'prometheus_target_scrapes_sample_duplicate_timestamp_total{job="prometheus", instance="p1"}'
        values: 0x40
      - series: 'prometheus_target_scrapes_sample_out_of_bounds_total{job="prometheus", instance="p1"}'
        values: 0x40
    alert_rule_test:
      - { eval_time: 10m, alertname: SamplesRefused, exp_alerts: [] }
      - eval_time: 20m
        alertname: SamplesRefused
        exp_alerts:
          - exp_labels: { instance: p0, job: prometheus, severity: warning }
            exp_annotations:
              summary: Prometheus rejects samples
              description: p0 rejects 1 samples per second, because of their timestamps or duplicate series.
              runbook_url: docs/runbooks/samples-refused.md
  - name: one of two servers is missing
    interval: 1m
    input_series:
      - series: 'up{job="prometheus", instance="p0"}'
        values: 1x30
      - series: 'up{job="prometheus", instance="p1"}'
        values: 1x5 stale
    alert_rule_test:
      - { eval_time: 5m, alertname: PrometheusReplicaMissing, exp_alerts: [] }
      - eval_time: 12m
        alertname: PrometheusReplicaMissing
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: A Prometheus replica is down
              description: >-
                Fewer than 2 Prometheus servers are up. The series of the missing one have a gap, and another failure
                can stop the monitoring.
              runbook_url: docs/runbooks/prometheus-down.md
  - name: a new configuration is rejected, rules fail, and others are late
    interval: 1m
    input_series:
      - series: 'prometheus_config_last_reload_successful{job="prometheus", instance="p0"}'
        values: 1x5 0x30
      - series: 'prometheus_config_last_reload_successful{job="prometheus", instance="p1"}'
        values: 1 0 1x30
      - series: 'prometheus_rule_evaluation_failures_total{job="prometheus", instance="p0", rule_group="/etc/rules/shop.rules.yml;shop"}'
        values: 0+2x30
      - series: 'prometheus_rule_evaluation_failures_total{job="prometheus", instance="p0", rule_group="/etc/rules/jobs.rules.yml;quorum-jobs"}'
        values: 4x30
      - series: 'prometheus_rule_group_iterations_missed_total{job="prometheus", instance="p0", rule_group="/etc/rules/shop.rules.yml;shop"}'
        values: 0+1x40
      - series: 'prometheus_rule_group_iterations_missed_total{job="prometheus", instance="p0", rule_group="/etc/rules/jobs.rules.yml;quorum-jobs"}'
        values: 0x40
    alert_rule_test:
      - { eval_time: 9m, alertname: PrometheusReloadFailed, exp_alerts: [] }
      - eval_time: 18m
        alertname: PrometheusReloadFailed
        exp_alerts:
          - exp_labels: { instance: p0, job: prometheus, severity: critical }
            exp_annotations:
              summary: Prometheus failed to reload its configuration
              description: Prometheus at p0 could not load its configuration or a rule file, and uses the previous ones.
              runbook_url: docs/runbooks/prometheus-rules.md
      - { eval_time: 8m, alertname: PrometheusRulesFail, exp_alerts: [] }
      - eval_time: 20m
        alertname: PrometheusRulesFail
        exp_alerts:
          - exp_labels: { instance: p0, rule_group: "/etc/rules/shop.rules.yml;shop", severity: critical }
            exp_annotations:
              summary: Prometheus rule evaluations are failing
              description: >-
                20 evaluations of /etc/rules/shop.rules.yml;shop failed in 10 minutes at p0: its alerts cannot fire.
              runbook_url: docs/runbooks/prometheus-rules.md
      - { eval_time: 12m, alertname: PrometheusRulesSlow, exp_alerts: [] }
      - eval_time: 30m
        alertname: PrometheusRulesSlow
        exp_alerts:
          - exp_labels: { instance: p0, rule_group: "/etc/rules/shop.rules.yml;shop", severity: warning }
            exp_annotations:
              summary: Prometheus rule evaluations are late
              description: >-
                10 evaluations of /etc/rules/shop.rules.yml;shop were skipped in 10 minutes at p0, because the previous
                ones took too long.
              runbook_url: docs/runbooks/prometheus-rules.md
  - name: blocks cannot be written
    interval: 1m
    input_series:
      - series: 'prometheus_tsdb_compactions_failed_total{job="prometheus", instance="p0"}'
        values: 0x10 1+1x20
      - series: 'prometheus_tsdb_reloads_failures_total{job="prometheus", instance="p0"}'
        values: 0x30
      - series: 'prometheus_tsdb_head_truncations_failed_total{job="prometheus", instance="p0"}'
        values: 0x30
      - series: 'prometheus_tsdb_checkpoint_creations_failed_total{job="prometheus", instance="p0"}'
        values: 0x30
      - series: 'prometheus_tsdb_wal_writes_failed_total{job="prometheus", instance="p0"}'
        values: 0x10 2x20
    alert_rule_test:
      - { eval_time: 12m, alertname: PrometheusStorageFails, exp_alerts: [] }
      - eval_time: 20m
        alertname: PrometheusStorageFails
        exp_alerts:
          - exp_labels: { instance: p0, job: prometheus, operation: compaction, severity: critical }
            exp_annotations:
              summary: Prometheus storage is failing
              description: >-
                compaction failed 10 times in an hour at p0. Its disk is full or faulty, and new samples will be lost.
              runbook_url: docs/runbooks/prometheus-storage.md
          - exp_labels: { instance: p0, job: prometheus, operation: "write to the log", severity: critical }
            exp_annotations:
              summary: Prometheus storage is failing
              description: >-
                write to the log failed 2 times in an hour at p0. Its disk is full or faulty, and new samples will be
                lost.
              runbook_url: docs/runbooks/prometheus-storage.md
  - name: a server finds its log corrupt when it starts; another does not
    interval: 1m
    input_series:
      - series: 'prometheus_tsdb_wal_corruptions_total{job="prometheus", instance="p0"}'
        values: _x5 1x100
      - series: 'prometheus_tsdb_wal_corruptions_total{job="prometheus", instance="p1"}'
        values: _x5 0x100
    alert_rule_test:
      - { eval_time: 3m, alertname: PrometheusLogCorrupt, exp_alerts: [] }
      - eval_time: 10m
        alertname: PrometheusLogCorrupt
        exp_alerts:
          - exp_labels: { instance: p0, job: prometheus, severity: warning }
            exp_annotations:
              summary: The Prometheus write-ahead log is corrupt
              description: >-
                The write-ahead log of p0 had 1 corruptions. Later samples are lost: up to three hours.
              runbook_url: docs/runbooks/prometheus-storage.md
      - { eval_time: 90m, alertname: PrometheusLogCorrupt, exp_alerts: [] }
  - name: blocks are deleted because of the size limit, on one server before the retention time
    interval: 5m
    input_series:
      - series: 'prometheus_tsdb_size_retentions_total{job="prometheus", instance="p0"}'
        values: 0x3 1x40
      - series: 'prometheus_tsdb_lowest_timestamp_seconds{job="prometheus", instance="p0"}'
        values: 0x44
      - series: 'prometheus_tsdb_retention_limit_seconds{job="prometheus", instance="p0"}'
        values: 1296000x44
      - series: 'prometheus_tsdb_size_retentions_total{job="prometheus", instance="p1"}'
        values: 0x3 1x40
      - series: 'prometheus_tsdb_lowest_timestamp_seconds{job="prometheus", instance="p1"}'
        values: "-1300000x44"
      - series: 'prometheus_tsdb_retention_limit_seconds{job="prometheus", instance="p1"}'
        values: 1296000x44
    alert_rule_test:
      - { eval_time: 1h, alertname: PrometheusRetentionShort, exp_alerts: [] }
      - eval_time: 2h
        alertname: PrometheusRetentionShort
        exp_alerts:
          - exp_labels: { instance: p0, job: prometheus, severity: warning }
            exp_annotations:
              summary: Prometheus retention is shorter than configured
              description: p0 deleted blocks because its volume is full, and stores less than the configured retention.
              runbook_url: docs/runbooks/prometheus-storage.md
  - name: more series than planned for, and then 50 % more
    interval: 1m
    input_series:
      - series: 'prometheus_tsdb_head_series{job="prometheus", instance="p0"}'
        values: 60000x20 80000x20
      - series: 'prometheus_tsdb_head_series{job="prometheus", instance="p1"}'
        values: 50000x40
    alert_rule_test:
      - { eval_time: 14m, alertname: PrometheusTooManySeries, exp_alerts: [] }
      - eval_time: 18m
        alertname: PrometheusTooManySeries
        exp_alerts:
          - exp_labels: { instance: p0, job: prometheus, severity: warning }
            exp_annotations:
              summary: Prometheus has more series than planned
              description: p0 has 120% of the series that its memory and volume are planned for.
              runbook_url: docs/runbooks/prometheus-series.md
      - eval_time: 30m
        alertname: PrometheusTooManySeries
        exp_alerts:
          - exp_labels: { instance: p0, job: prometheus, severity: critical }
            exp_annotations:
              summary: Prometheus has more series than planned
              description: p0 has 160% of the series that its memory and volume are planned for.
              runbook_url: docs/runbooks/prometheus-series.md
          - exp_labels: { instance: p0, job: prometheus, severity: warning }
            exp_annotations:
              summary: Prometheus has more series than planned
              description: p0 has 160% of the series that its memory and volume are planned for.
              runbook_url: docs/runbooks/prometheus-series.md
  - name: the series of replaced pods alert only as the memory fills
    interval: 1m
    input_series:
      - series: 'prometheus_tsdb_head_series{job="prometheus", instance="p0"}'
        values: 80000x70
      - series: 'process_resident_memory_bytes{job="prometheus", instance="p0"}'
        values: 188e6x25 380e6x20 480e6x25
    alert_rule_test:
      - { eval_time: 25m, alertname: PrometheusTooManySeries, exp_alerts: [] }
    promql_expr_test:
      - expr: count by (severity) (ALERTS{alertname="PrometheusTooManySeries", alertstate="firing"})
        eval_time: 45m
        exp_samples: [{ labels: '{severity="warning"}', value: 1 }]
      - expr: count by (severity) (ALERTS{alertname="PrometheusTooManySeries", alertstate="firing"})
        eval_time: 60m
        exp_samples: [{ labels: '{severity="warning"}', value: 1 }, { labels: '{severity="critical"}', value: 1 }]
  - name: alerts are dropped and queued, as no Alertmanager accepts them; another server loses one of two Alertmanagers
    interval: 1m
    input_series:
      - series: 'prometheus_notifications_dropped_total{job="prometheus", instance="p0"}'
        values: 0+1x20
      - series: 'prometheus_notifications_queue_length{job="prometheus", instance="p0"}'
        values: 6000x20
      - series: 'prometheus_notifications_queue_capacity{job="prometheus", instance="p0"}'
        values: 10000x20
      - series: 'prometheus_notifications_errors_total{job="prometheus", instance="p0", alertmanager="a"}'
        values: 0+2x20
      - series: 'prometheus_notifications_sent_total{job="prometheus", instance="p0", alertmanager="a"}'
        values: 0+2x20
      - series: 'prometheus_notifications_dropped_total{job="prometheus", instance="p1"}'
        values: 3x20
      - series: 'prometheus_notifications_queue_length{job="prometheus", instance="p1"}'
        values: 0x20
      - series: 'prometheus_notifications_queue_capacity{job="prometheus", instance="p1"}'
        values: 10000x20
      - series: 'prometheus_notifications_errors_total{job="prometheus", instance="p1", alertmanager="a"}'
        values: 0+2x20
      - series: 'prometheus_notifications_sent_total{job="prometheus", instance="p1", alertmanager="a"}'
        values: 0+2x20
      - series: 'prometheus_notifications_errors_total{job="prometheus", instance="p1", alertmanager="b"}'
        values: 0x20
      - series: 'prometheus_notifications_sent_total{job="prometheus", instance="p1", alertmanager="b"}'
        values: 0+2x20
    alert_rule_test:
      - { eval_time: 4m, alertname: PrometheusAlertsNotDelivered, exp_alerts: [] }
      - eval_time: 12m
        alertname: PrometheusAlertsNotDelivered
        exp_alerts:
          - exp_labels: { instance: p0, job: prometheus, reason: dropped, severity: critical }
            exp_annotations:
              summary: Prometheus fails to send alerts to Alertmanager
              description: >-
                Prometheus at p0 cannot send alerts to Alertmanager (dropped): notifications may be missing.
              runbook_url: docs/runbooks/alerts-not-delivered.md
          - exp_labels: { instance: p0, job: prometheus, reason: "queue is filling up", severity: critical }
            exp_annotations:
              summary: Prometheus fails to send alerts to Alertmanager
              description: >-
                Prometheus at p0 cannot send alerts to Alertmanager (queue is filling up): notifications may be missing.
              runbook_url: docs/runbooks/alerts-not-delivered.md
          - exp_labels: { instance: p0, reason: "no Alertmanager takes them", severity: critical }
            exp_annotations:
              summary: Prometheus fails to send alerts to Alertmanager
              description: >-
                Prometheus at p0 cannot send alerts to Alertmanager (no Alertmanager takes them): notifications may be
                missing.
              runbook_url: docs/runbooks/alerts-not-delivered.md
  - name: a server has no Alertmanager, and its service discovery fails
    interval: 1m
    input_series:
      - series: 'prometheus_notifications_alertmanagers_discovered{job="prometheus", instance="p0"}'
        values: 0x20
      - series: 'prometheus_notifications_alertmanagers_discovered{job="prometheus", instance="p1"}'
        values: 2x20
      - series: 'prometheus_sd_kubernetes_failures_total{job="prometheus", instance="p0"}'
        values: 0+2x30
      - series: 'prometheus_sd_kubernetes_failures_total{job="prometheus", instance="p1"}'
        values: 4x30
      - series: 'prometheus_sd_failed_configs{job="prometheus", instance="p0", config="kubelet", name="scrape"}'
        values: 0x30
    alert_rule_test:
      - { eval_time: 4m, alertname: PrometheusWithoutAlertmanager, exp_alerts: [] }
      - eval_time: 7m
        alertname: PrometheusWithoutAlertmanager
        exp_alerts:
          - exp_labels: { instance: p0, job: prometheus, severity: critical }
            exp_annotations:
              summary: Prometheus discovers no Alertmanager
              description: Prometheus at p0 has no Alertmanager to send alerts to.
              runbook_url: docs/runbooks/alerts-not-delivered.md
      - { eval_time: 9m, alertname: PrometheusDiscoveryFails, exp_alerts: [] }
      - eval_time: 25m
        alertname: PrometheusDiscoveryFails
        exp_alerts:
          - exp_labels: { instance: p0, severity: warning }
            exp_annotations:
              summary: Prometheus service discovery is failing
              description: p0 cannot discover targets in the API server, and only scrapes those that it already has.
              runbook_url: docs/runbooks/targets-down.md
  - name: kube-state-metrics is not allowed to list pods, and its watches fail
    interval: 1m
    input_series:
      - series: kube_state_metrics_list_total{job="kube-state-metrics", endpoint="self", resource="*v1.Pod", result="error"}
        values: 0x5 0+10x40
      - series: kube_state_metrics_list_total{job="kube-state-metrics", endpoint="self", resource="*v1.Node", result="success"}
        values: 0+10x45
      - series: kube_state_metrics_watch_total{job="kube-state-metrics", endpoint="self", resource="*v1.Pod", result="error"}
        values: 0x5 0+10x40
      - series: kube_state_metrics_watch_total{job="kube-state-metrics", endpoint="self", resource="*v1.Node", result="success"}
        values: 0+30x45
    alert_rule_test:
      - { eval_time: 15m, alertname: KubeStateMetricsListErrors, exp_alerts: [] }
      - { eval_time: 15m, alertname: KubeStateMetricsWatchErrors, exp_alerts: [] }
      - eval_time: 30m
        alertname: KubeStateMetricsListErrors
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: kube-state-metrics cannot list objects
              description: >-
                50% of its list requests fail: its metrics of nodes, pods and jobs are missing or outdated.
              runbook_url: docs/runbooks/kube-state-metrics.md
      - eval_time: 30m
        alertname: KubeStateMetricsWatchErrors
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: kube-state-metrics cannot watch objects
              description: >-
                25% of its watches fail: its metrics of nodes, pods and jobs are outdated.
              runbook_url: docs/runbooks/kube-state-metrics.md
  - name: one of two remote write stores is down, and the other rejects some samples
    interval: 1m
    input_series:
      - series: prometheus_remote_storage_highest_timestamp_in_seconds{job="prometheus", instance="p"}
        values: 0+60x60
      - series: prometheus_remote_storage_queue_highest_sent_timestamp_seconds{job="prometheus", instance="p", remote_name="1-a", url="http://a"}
        values: 0+60x5 300x55
      - series: prometheus_remote_storage_queue_highest_sent_timestamp_seconds{job="prometheus", instance="p", remote_name="2-b", url="http://b"}
        values: 0+60x60
      - series: prometheus_remote_storage_samples_failed_total{job="prometheus", instance="p", remote_name="1-a", url="http://a"}
        values: 0x60
      - series: prometheus_remote_storage_samples_failed_total{job="prometheus", instance="p", remote_name="2-b", url="http://b"}
        values: 0x5 0+10x55
    alert_rule_test:
      - { eval_time: 10m, alertname: PrometheusRemoteWriteBehind, exp_alerts: [] }
      - eval_time: 25m
        alertname: PrometheusRemoteWriteBehind
        exp_alerts:
          - exp_labels: { severity: warning, instance: p, remote_name: 1-a }
            exp_annotations:
              summary: Remote write to 1-a is behind
              description: >-
                The remote write of p to 1-a is 20m 0s behind. After two hours, the oldest samples are lost there.
              runbook_url: docs/runbooks/remote-write.md
      - { eval_time: 5m, alertname: PrometheusRemoteWriteRefused, exp_alerts: [] }
      - eval_time: 25m
        alertname: PrometheusRemoteWriteRefused
        exp_alerts:
          - exp_labels: { severity: warning, instance: p, remote_name: 2-b }
            exp_annotations:
              summary: Remote write to 2-b is rejected
              description: >-
                2-b has rejected 100 samples of p in 10 minutes. They are not sent again.
              runbook_url: docs/runbooks/remote-write.md
  - name: one of two Alertmanagers restarts, so that one request fails
    interval: 1m
    input_series:
      - series: 'prometheus_notifications_dropped_total{job="prometheus", instance="p0", alertmanager="a"}'
        values: 0x10 4x20
    alert_rule_test:
      - { eval_time: 17m, alertname: PrometheusAlertsNotDelivered, exp_alerts: [] }

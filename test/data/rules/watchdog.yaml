# The Watchdog: here it is good news when it fires.
rule_files: [watchdog.yaml]
evaluation_interval: 30s
tests:
  - name: one target that is up is enough
    interval: 30s
    input_series:
      - { series: 'up{job="prometheus", instance="a"}', values: 1x20 }
      - { series: 'up{job="business-metrics", instance="a"}', values: 1x20 }
      - { series: 'up{job="business-metrics", instance="b"}', values: 1x4 0x16 }
    alert_rule_test:
      - eval_time: 0s
        alertname: Watchdog
        exp_alerts: &fires
          - exp_labels: { severity: info }
            exp_annotations:
              summary: Watchdog alert, which always fires
              description: >-
                This alert always fires while Prometheus works. It is only sent to the dead man's switch, which raises
                the alarm when notifications stop.
              runbook_url: docs/runbooks/watchdog.md
      # The same alert as before, not another one, though one target is down now.
      - { eval_time: 10m, alertname: Watchdog, exp_alerts: *fires }
  - name: it stops when Prometheus sees only itself, and starts again
    interval: 30s
    input_series:
      - { series: 'up{job="prometheus", instance="a"}', values: 1x40 }
      - { series: 'up{job="business-metrics", instance="a"}', values: 1x4 0x15 1x20 }
    alert_rule_test:
      - { eval_time: 2m, alertname: Watchdog, exp_alerts: *fires }
      - { eval_time: 3m, alertname: Watchdog, exp_alerts: [] }
      - { eval_time: 15m, alertname: Watchdog, exp_alerts: *fires }
  - name: it does not fire without targets
    interval: 30s
    input_series:
      - { series: 'up{job="prometheus", instance="a"}', values: 1x10 }
    alert_rule_test:
      - { eval_time: 5m, alertname: Watchdog, exp_alerts: [] }

# Each alert on control-plane components other than the API server and etcd, firing and quiet. The rules generated from
# a configuration are added as test/data/rules/api-server.yaml describes.
rule_files: [control-plane.yaml, configured-scrapes.yaml]
evaluation_interval: 1m
# Prometheus evaluates groups concurrently; a fixed order makes the times below deterministic.
group_eval_order: [quorum-prometheus-configured, quorum-control-plane, quorum-dns]
tests:
  - name: the controller manager, the scheduler and CoreDNS are down
    interval: 1m
    input_series:
      - series: 'up{job="kube-controller-manager", instance="a"}'
        values: 1x5 0x20
      - series: 'up{job="kube-scheduler", instance="a"}'
        values: 1x5 stale
      - series: 'up{job="coredns", instance="a"}'
        values: 1x5 0x20
      - series: 'up{job="coredns", instance="b"}'
        values: 1x5 0x20
    alert_rule_test:
      - { eval_time: 9m, alertname: ControllerManagerDown, exp_alerts: [] }
      - eval_time: 12m
        alertname: ControllerManagerDown
        exp_alerts:
          - exp_labels: { job: kube-controller-manager, severity: critical }
            exp_annotations:
              summary: kube-controller-manager is down
              description: >-
                Prometheus cannot scrape any kube-controller-manager. Without it, pods are not replaced, jobs do not
                start, and lost nodes are not detected.
              runbook_url: docs/runbooks/control-plane-part-down.md
      - { eval_time: 9m, alertname: SchedulerDown, exp_alerts: [] }
      - eval_time: 12m
        alertname: SchedulerDown
        exp_alerts:
          - exp_labels: { job: kube-scheduler, severity: critical }
            exp_annotations:
              summary: kube-scheduler is down
              description: Prometheus cannot scrape any kube-scheduler. Without it, new pods stay Pending.
              runbook_url: docs/runbooks/control-plane-part-down.md
      - { eval_time: 7m, alertname: CoreDnsDown, exp_alerts: [] }
      - eval_time: 10m
        alertname: CoreDnsDown
        exp_alerts:
          - exp_labels: { job: coredns, severity: critical }
            exp_annotations:
              summary: CoreDNS is down
              description: >-
                Prometheus cannot scrape any CoreDNS replica. Without CoreDNS, pods cannot resolve Services and external
                names.
              runbook_url: docs/runbooks/coredns.md
  - name: they are up
    interval: 1m
    input_series:
      - series: 'up{job="kube-controller-manager", instance="a"}'
        values: 1x20
      - series: 'up{job="kube-scheduler", instance="a"}'
        values: 1x20
      - series: 'up{job="kube-scheduler", instance="b"}'
        values: 0x20
      - series: 'up{job="coredns", instance="a"}'
        values: 1x20
    alert_rule_test:
      - { eval_time: 15m, alertname: ControllerManagerDown, exp_alerts: [] }
      - { eval_time: 15m, alertname: SchedulerDown, exp_alerts: [] }
      - { eval_time: 15m, alertname: CoreDnsDown, exp_alerts: [] }
  - name: controller and scheduler fall behind; queues that drain again do not count
    interval: 1m
    input_series:
      - series: 'workqueue_depth{job="kube-controller-manager", instance="a", name="replicaset"}'
        values: 100x40
      - series: 'workqueue_depth{job="kube-controller-manager", instance="a", name="job"}'
        values: 100 0 100 0 100 0 100 0 100 0 100 0 100 0 100 0 100 0 100 0 100 0 100
      - series: 'scheduler_pending_pods{job="kube-scheduler", instance="a", queue="active"}'
        values: 10x40
      - series: 'scheduler_pending_pods{job="kube-scheduler", instance="a", queue="unschedulable"}'
        values: 3x40
    alert_rule_test:
      - { eval_time: 4m, alertname: ControllerFallsBehind, exp_alerts: [] }
      - eval_time: 20m
        alertname: ControllerFallsBehind
        exp_alerts:
          - exp_labels: { instance: a, job: kube-controller-manager, name: replicaset, severity: warning }
            exp_annotations:
              summary: Controller replicaset is falling behind
              description: >-
                At least 100 objects have been in the queue of the controller replicaset for 10 minutes: changes are
                processed too late.
              runbook_url: docs/runbooks/control-plane-slow.md
      - { eval_time: 4m, alertname: SchedulerFallsBehind, exp_alerts: [] }
      - eval_time: 20m
        alertname: SchedulerFallsBehind
        exp_alerts:
          - exp_labels: { instance: a, job: kube-scheduler, queue: active, severity: warning }
            exp_annotations:
              summary: kube-scheduler is falling behind
              description: At least 10 pods have been in the scheduler's queue for 10 minutes.
              runbook_url: docs/runbooks/control-plane-slow.md
      - { eval_time: 19m, alertname: PodsUnschedulable, exp_alerts: [] }
      - eval_time: 25m
        alertname: PodsUnschedulable
        exp_alerts:
          - exp_labels: { job: kube-scheduler, severity: warning }
            exp_annotations:
              summary: 3 pods are unschedulable
              description: >-
                3 pods have been Pending for 30 minutes, because no node has enough capacity or matches their
                constraints.
              runbook_url: docs/runbooks/pod-pending.md
  - name: all pods are scheduled
    interval: 1m
    input_series:
      - series: 'scheduler_pending_pods{job="kube-scheduler", instance="a", queue="active"}'
        values: 0x40
      - series: 'scheduler_pending_pods{job="kube-scheduler", instance="a", queue="unschedulable"}'
        values: 0x40
    alert_rule_test:
      - { eval_time: 35m, alertname: SchedulerFallsBehind, exp_alerts: [] }
      - { eval_time: 35m, alertname: PodsUnschedulable, exp_alerts: [] }
  - name: kube-proxy is slow on one node, and stuck on another
    interval: 1m
    input_series:
      - series: 'kubeproxy_sync_proxy_rules_duration_seconds_sum{job="kube-proxy", node="a", ip_family="IPv4"}'
        values: 0+10x40
      - series: 'kubeproxy_sync_proxy_rules_duration_seconds_count{job="kube-proxy", node="a", ip_family="IPv4"}'
        values: 0+1x40
      - series: 'kubeproxy_sync_proxy_rules_duration_seconds_sum{job="kube-proxy", node="b", ip_family="IPv4"}'
        values: 0+1x40
      - series: 'kubeproxy_sync_proxy_rules_duration_seconds_count{job="kube-proxy", node="b", ip_family="IPv4"}'
        values: 0+1x40
      - series: 'kubeproxy_sync_proxy_rules_last_queued_timestamp_seconds{job="kube-proxy", node="b", ip_family="IPv4"}'
        values: 300x40
      - series: 'kubeproxy_sync_proxy_rules_last_timestamp_seconds{job="kube-proxy", node="b", ip_family="IPv4"}'
        values: 100x40
      - series: 'kubeproxy_sync_proxy_rules_last_queued_timestamp_seconds{job="kube-proxy", node="a", ip_family="IPv4"}'
        values: 300x40
      - series: 'kubeproxy_sync_proxy_rules_last_timestamp_seconds{job="kube-proxy", node="a", ip_family="IPv4"}'
        values: 301x40
    alert_rule_test:
      - { eval_time: 9m, alertname: KubeProxySyncSlow, exp_alerts: [] }
      - eval_time: 20m
        alertname: KubeProxySyncSlow
        exp_alerts:
          - exp_labels: { ip_family: IPv4, job: kube-proxy, node: a, severity: warning }
            exp_annotations:
              summary: kube-proxy on a is slow to sync its rules
              description: >-
                kube-proxy on a takes 10s on average to sync the rules of Services. Until then, traffic goes to deleted
                pods.
              runbook_url: docs/runbooks/control-plane-slow.md
      - { eval_time: 4m, alertname: KubeProxySyncStale, exp_alerts: [] }
      - eval_time: 10m
        alertname: KubeProxySyncStale
        exp_alerts:
          - exp_labels: { ip_family: IPv4, job: kube-proxy, node: b, severity: warning }
            exp_annotations:
              summary: kube-proxy on b does not sync its rules
              description: kube-proxy on b has been unable to apply a change of Services for 3m 20s.
              runbook_url: docs/runbooks/control-plane-slow.md
  - name: a kubelet evicts pods; another evicted one
    interval: 1m
    input_series:
      - series: 'kubelet_evictions{job="kubelet", node="a", eviction_signal="memory.available"}'
        values: _x5 5x60
      - series: 'kubelet_evictions{job="kubelet", node="b", eviction_signal="nodefs.available"}'
        values: _x5 1x60
    alert_rule_test:
      - { eval_time: 4m, alertname: KubeletEvictsPods, exp_alerts: [] }
      - eval_time: 10m
        alertname: KubeletEvictsPods
        exp_alerts:
          - exp_labels: { eviction_signal: "memory.available", node: a, severity: warning }
            exp_annotations:
              summary: The kubelet on a is evicting pods
              description: >-
                5 pods were evicted from a in 15 minutes, because of memory.available.
              runbook_url: docs/runbooks/kubelet-evictions.md
      - { eval_time: 40m, alertname: KubeletEvictsPods, exp_alerts: [] }
  - name: a kubelet lists its containers slowly
    interval: 1m
    input_series:
      - series: 'kubelet_pleg_relist_duration_seconds_bucket{job="kubelet", node="a", le="5"}'
        values: 0+50x20
      - series: 'kubelet_pleg_relist_duration_seconds_bucket{job="kubelet", node="a", le="25"}'
        values: 0+100x20
      - series: 'kubelet_pleg_relist_duration_seconds_bucket{job="kubelet", node="a", le="+Inf"}'
        values: 0+100x20
      - series: 'kubelet_pleg_relist_duration_seconds_bucket{job="kubelet", node="b", le="5"}'
        values: 0+100x20
      - series: 'kubelet_pleg_relist_duration_seconds_bucket{job="kubelet", node="b", le="25"}'
        values: 0+100x20
      - series: 'kubelet_pleg_relist_duration_seconds_bucket{job="kubelet", node="b", le="+Inf"}'
        values: 0+100x20
    alert_rule_test:
      - { eval_time: 4m, alertname: KubeletPlegSlow, exp_alerts: [] }
      - eval_time: 12m
        alertname: KubeletPlegSlow
        exp_alerts:
          - exp_labels: { node: a, severity: warning }
            exp_annotations:
              summary: PLEG relists on a are slow
              description: >-
                The kubelet of a takes 24.6s to list its containers, which delays restarts. Above three minutes the node
                becomes NotReady.
              runbook_url: docs/runbooks/control-plane-slow.md
  - name: CoreDNS fails, is slow and panics
    interval: 1m
    input_series:
      - series: 'coredns_dns_responses_total{job="coredns", instance="a", plugin="", rcode="SERVFAIL", zone="."}'
        values: 0+10x40
      - series: 'coredns_dns_responses_total{job="coredns", instance="a", plugin="errors", rcode="NOERROR", zone="."}'
        values: 0+90x40
      - series: 'coredns_forward_healthcheck_broken_total{job="coredns", instance="a"}'
        values: 0x40
      - series: 'coredns_dns_request_duration_seconds_bucket{job="coredns", instance="a", zone=".", le="1.024"}'
        values: 0+90x40
      - series: 'coredns_dns_request_duration_seconds_bucket{job="coredns", instance="a", zone=".", le="2.048"}'
        values: 0+100x40
      - series: 'coredns_dns_request_duration_seconds_bucket{job="coredns", instance="a", zone=".", le="+Inf"}'
        values: 0+100x40
      - series: 'coredns_panics_total{job="coredns", instance="a"}'
        values: 0x20 2x20
    alert_rule_test:
      - { eval_time: 9m, alertname: CoreDnsErrors, exp_alerts: [] }
      - eval_time: 20m
        alertname: CoreDnsErrors
        exp_alerts:
          - exp_labels: { job: coredns, severity: critical }
            exp_annotations:
              summary: CoreDNS returns SERVFAIL
              description: >-
                10% of the DNS queries get SERVFAIL from CoreDNS.
              runbook_url: docs/runbooks/coredns.md
      - { eval_time: 20m, alertname: CoreDnsUpstreamDown, exp_alerts: [] }
      - { eval_time: 9m, alertname: CoreDnsSlow, exp_alerts: [] }
      - eval_time: 20m
        alertname: CoreDnsSlow
        exp_alerts:
          - exp_labels: { instance: a, job: coredns, severity: warning }
            exp_annotations:
              summary: CoreDNS at a is slow
              description: The p99 latency of CoreDNS at a is above 1.946s.
              runbook_url: docs/runbooks/coredns.md
      - { eval_time: 20m, alertname: CoreDnsPanics, exp_alerts: [] }
      - eval_time: 22m
        alertname: CoreDnsPanics
        exp_alerts:
          - exp_labels: { instance: a, job: coredns, severity: warning }
            exp_annotations:
              summary: CoreDNS at a panicked
              description: CoreDNS at a had 2 panics in 10 minutes, and dropped the queries.
              runbook_url: docs/runbooks/coredns.md
      - { eval_time: 35m, alertname: CoreDnsPanics, exp_alerts: [] }
  - name: the upstream DNS server does not respond
    interval: 1m
    input_series:
      - series: 'coredns_dns_responses_total{job="coredns", instance="a", plugin="", rcode="SERVFAIL", zone="."}'
        values: 0+10x40
      - series: 'coredns_dns_responses_total{job="coredns", instance="a", plugin="errors", rcode="NOERROR", zone="."}'
        values: 0+90x40
      - series: 'coredns_forward_healthcheck_broken_total{job="coredns", instance="a"}'
        values: 0+10x40
      - series: 'coredns_dns_request_duration_seconds_bucket{job="coredns", instance="a", zone=".", le="0.512"}'
        values: 0+100x40
      - series: 'coredns_dns_request_duration_seconds_bucket{job="coredns", instance="a", zone=".", le="1.024"}'
        values: 0+100x40
      - series: 'coredns_dns_request_duration_seconds_bucket{job="coredns", instance="a", zone=".", le="+Inf"}'
        values: 0+100x40
    alert_rule_test:
      - { eval_time: 20m, alertname: CoreDnsErrors, exp_alerts: [] }
      - { eval_time: 20m, alertname: CoreDnsSlow, exp_alerts: [] }
      - { eval_time: 4m, alertname: CoreDnsUpstreamDown, exp_alerts: [] }
      - eval_time: 20m
        alertname: CoreDnsUpstreamDown
        exp_alerts:
          - exp_labels: { job: coredns, severity: warning }
            exp_annotations:
              summary: CoreDNS has no healthy upstream
              description: >-
                100 queries for external names failed in 10 minutes, because all upstream DNS servers of CoreDNS are
                down.
              runbook_url: docs/runbooks/coredns.md
  - name: CoreDNS gets few queries, some of them for names that do not resolve
    interval: 1m
    input_series:
      - series: 'coredns_dns_responses_total{job="coredns", instance="a", plugin="", rcode="SERVFAIL", zone="."}'
        values: 0x4 1x3 2x3 3x3 4x3 5x3 6x3
      - series: 'coredns_dns_responses_total{job="coredns", instance="a", plugin="errors", rcode="NOERROR", zone="."}'
        values: 0+4x30
      - series: 'coredns_forward_healthcheck_broken_total{job="coredns", instance="a"}'
        values: 0x30
    alert_rule_test:
      - { eval_time: 24m, alertname: CoreDnsErrors, exp_alerts: [] }

# Each alert on nodes, firing and quiet, on series as kube-state-metrics and node-exporter write them.
rule_files: [nodes.yaml]
evaluation_interval: 1m
group_eval_order: [quorum-nodes-series, quorum-nodes]
tests:
  - name: a node that is lost, one that loses only its exporter, and one that restarts
    interval: 1m
    input_series:
      - series: kube_node_status_condition{node="a", condition="Ready", status="true"}
        values: 1x5 0x30
      - series: kube_node_status_condition{node="a", condition="Ready", status="unknown"}
        values: 0x5 1x30
      - series: kube_node_spec_unschedulable{node="a"}
        values: 0x35
      # For ten minutes.
      - series: kube_node_status_condition{node="b", condition="Ready", status="true"}
        values: 1x5 0x9 1x20
      - series: up{job="kubelet", node="b", instance="10.0.0.2:10250"}
        values: 1x5 0x9 1x20
      - series: up{job="kubelet", node="a", instance="10.0.0.1:10250"}
        values: 1x5 0x30
      - series: up{job="node-exporter", node="a", instance="10.0.0.1:9100"}
        values: 1x5 0x30
      - series: up{job="kubelet", node="c", instance="10.0.0.3:10250"}
        values: 1x35
      - series: up{job="node-exporter", node="c", instance="10.0.0.3:9100"}
        values: 0x35
    alert_rule_test:
      - { eval_time: 20m, alertname: NodeNotReady, exp_alerts: [] }
      - eval_time: 22m
        alertname: NodeNotReady
        exp_alerts:
          - exp_labels: { severity: warning, node: a }
            exp_annotations:
              summary: Node a is not ready
              description: >-
                The kubelet of a has not reported to the API server for 15 minutes. After five minutes its pods were
                replaced on other nodes, if possible.
              runbook_url: docs/runbooks/node-down.md
      - { eval_time: 20m, alertname: NodeDown, exp_alerts: [] }
      - eval_time: 22m
        alertname: NodeDown
        exp_alerts:
          - exp_labels: { severity: warning, node: a }
            exp_annotations:
              summary: Node a is down
              description: Prometheus has been unable to scrape the kubelet and node-exporter of a for 15 minutes.
              runbook_url: docs/runbooks/node-down.md
  - name: nodes that are down for maintenance or because they are being removed
    interval: 1m
    input_series:
      - series: kube_node_spec_unschedulable{node="cordoned"}
        values: 1x60
      - series: kube_node_status_condition{node="cordoned", condition="Ready", status="true"}
        values: 0x60
      - series: kube_node_status_condition{node="cordoned", condition="DiskPressure", status="true"}
        values: 1x60
      - series: up{job="kubelet", node="cordoned", instance="10.0.0.1:10250"}
        values: 0x60
      - series: kube_node_spec_taint{node="autoscaler", key="ToBeDeletedByClusterAutoscaler", value="1798000000", effect="NoSchedule"}
        values: 1x60
      - series: kube_node_status_condition{node="autoscaler", condition="Ready", status="true"}
        values: 0x60
      - series: up{job="kubelet", node="autoscaler", instance="10.0.0.2:10250"}
        values: 0x60
      - series: kube_node_spec_taint{node="karpenter", key="karpenter.sh/disrupted", value="", effect="NoSchedule"}
        values: 1x60
      - series: kube_node_status_condition{node="karpenter", condition="Ready", status="true"}
        values: 0x60
      - series: up{job="kubelet", node="karpenter", instance="10.0.0.3:10250"}
        values: 0x60
      - series: kube_node_spec_taint{node="spot", key="aws-node-termination-handler/spot-itn", value="x", effect="NoSchedule"}
        values: 1x60
      - series: up{job="kubelet", node="spot", instance="10.0.0.4:10250"}
        values: 0x60
    alert_rule_test:
      - { eval_time: 1h, alertname: NodeNotReady, exp_alerts: [] }
      - { eval_time: 1h, alertname: NodeDown, exp_alerts: [] }
      - { eval_time: 1h, alertname: NodePressure, exp_alerts: [] }
  - name: nodes without a host, whose kubelets have no metrics
    interval: 1m
    input_series:
      - series: kube_node_spec_taint{node="fargate-1", key="eks.amazonaws.com/compute-type", value="fargate", effect="NoSchedule"}
        values: 1x60
      - series: up{job="kubelet", node="fargate-1", instance="10.0.0.1:10250"}
        values: 0x60
      - series: kube_pod_info{namespace="apps", pod="shop-1", uid="a", node="fargate-1"}
        values: 1x60
      - series: kube_node_status_allocatable{node="fargate-1", resource="pods", unit="integer"}
        values: 1x60
      - series: kube_node_spec_taint{node="virtual", key="virtual-kubelet.io/provider", value="azure", effect="NoSchedule"}
        values: 1x60
      - series: up{job="kubelet", node="virtual", instance="10.0.0.2:10250"}
        values: 0x60
    alert_rule_test:
      - { eval_time: 1h, alertname: NodeDown, exp_alerts: [] }
      - { eval_time: 1h, alertname: NodeTooManyPods, exp_alerts: [] }
  - name: a node under resource pressure
    interval: 1m
    input_series:
      - series: kube_node_status_condition{node="a", condition="DiskPressure", status="true"}
        values: 0 0 1x5 0x20
      - series: kube_node_status_condition{node="a", condition="DiskPressure", status="false"}
        values: 1 1 0x5 1x20
      - series: kube_node_status_condition{node="a", condition="MemoryPressure", status="true"}
        values: 0x30
    alert_rule_test:
      - { eval_time: 2m, alertname: NodePressure, exp_alerts: [] }
      - eval_time: 4m
        alertname: NodePressure
        exp_alerts:
          - exp_labels: { severity: warning, node: a, condition: DiskPressure }
            exp_annotations:
              summary: Node a has DiskPressure
              description: >-
                a has the condition DiskPressure: its kubelet evicts pods, and no new ones are scheduled there.
              runbook_url: docs/runbooks/node-pressure.md
      - { eval_time: 14m, alertname: NodePressure, exp_alerts: [] }
  - name: overloaded CPUs, memory and disk
    interval: 1m
    input_series:
      - series: node_cpu_seconds_total{job="node-exporter", node="a", cpu="0", mode="idle"}
        values: 0+1.2x60
      - series: node_cpu_seconds_total{job="node-exporter", node="a", cpu="0", mode="iowait"}
        values: 0+0x60
      - series: node_cpu_seconds_total{job="node-exporter", node="a", cpu="0", mode="user"}
        values: 0+58.8x60
      # In I/O wait half of the time: its CPU is free.
      - series: node_cpu_seconds_total{job="node-exporter", node="b", cpu="0", mode="idle"}
        values: 0+20x60
      - series: node_cpu_seconds_total{job="node-exporter", node="b", cpu="0", mode="iowait"}
        values: 0+30x60
      - series: node_cpu_seconds_total{job="node-exporter", node="b", cpu="0", mode="user"}
        values: 0+10x60
      - series: node_memory_MemAvailable_bytes{job="node-exporter", node="a"}
        values: 6x60
      - series: node_memory_MemTotal_bytes{job="node-exporter", node="a"}
        values: 100x60
      - series: node_memory_MemAvailable_bytes{job="node-exporter", node="b"}
        values: 20x60
      - series: node_memory_MemTotal_bytes{job="node-exporter", node="b"}
        values: 100x60
      - series: node_disk_io_time_weighted_seconds_total{job="node-exporter", node="a", device="sda"}
        values: 0+1200x60
      # Busy all the time, with one request at a time.
      - series: node_disk_io_time_weighted_seconds_total{job="node-exporter", node="b", device="sda"}
        values: 0+60x60
      - series: node_disk_io_time_seconds_total{job="node-exporter", node="b", device="sda"}
        values: 0+60x60
    alert_rule_test:
      - { eval_time: 30m, alertname: NodeCpuSaturated, exp_alerts: [] }
      - eval_time: 32m
        alertname: NodeCpuSaturated
        exp_alerts:
          - exp_labels: { severity: warning, node: a }
            exp_annotations:
              summary: CPU of node a is saturated
              description: >-
                The CPU of a has been busy for 98% of the time in the last 30 minutes, which slows down its pods.
              runbook_url: docs/runbooks/node-busy.md
      - { eval_time: 14m, alertname: NodeMemoryFull, exp_alerts: [] }
      - eval_time: 16m
        alertname: NodeMemoryFull
        exp_alerts:
          - exp_labels: { severity: warning, node: a }
            exp_annotations:
              summary: Node a is almost out of memory
              description: >-
                94% of the memory of a is in use. When it is full, the kubelet evicts pods, or the kernel kills
                processes.
              runbook_url: docs/runbooks/node-pressure.md
      - { eval_time: 30m, alertname: NodeDiskSaturated, exp_alerts: [] }
      - eval_time: 36m
        alertname: NodeDiskSaturated
        exp_alerts:
          - exp_labels: { severity: warning, node: a, device: sda }
            exp_annotations:
              summary: Disk sda of node a is saturated
              description: The queue of disk sda of a has had 20 requests on average for 30 minutes.
              runbook_url: docs/runbooks/node-busy.md
    promql_expr_test:
      - expr: node:disk_busy:ratio_rate5m
        eval_time: 16m
        exp_samples:
          - labels: node:disk_busy:ratio_rate5m{node="b", device="sda"}
            value: 1
  - name: a disk that a process fills within four hours
    interval: 2m
    input_series:
      - series: node_filesystem_avail_bytes{job="node-exporter", node="a", mountpoint="/", device="/dev/sda1", fstype="ext4"}
        values: 840x60 840-7x120
      - series: node_filesystem_size_bytes{job="node-exporter", node="a", mountpoint="/", device="/dev/sda1", fstype="ext4"}
        values: 1200x180
      - series: node_filesystem_readonly{job="node-exporter", node="a", mountpoint="/", device="/dev/sda1", fstype="ext4"}
        values: 0x180
    alert_rule_test:
      - { eval_time: 250m, alertname: NodeFilesystemFillingUp, exp_alerts: [] }
      # At 75 %, half an hour before the kubelet evicts pods.
      - eval_time: 274m
        alertname: NodeFilesystemFillingUp
        exp_alerts:
          - exp_labels: { severity: critical, node: a, mountpoint: /, device: /dev/sda1 }
            exp_annotations:
              summary: Filesystem / of a is predicted to be too full within two hours
              description: >-
                At the rate of the last half hour, more than 85% of the filesystem / of a will be in use in less than two hours.
              runbook_url: docs/runbooks/node-disk-full.md
          - exp_labels: { severity: warning, node: a, mountpoint: /, device: /dev/sda1 }
            exp_annotations:
              summary: Filesystem / of a is predicted to be too full within a day
              description: >-
                At the rate of the last six hours, more than 85% of the filesystem / of a will be in use in less than a day.
              runbook_url: docs/runbooks/node-disk-full.md
  - name: file systems that fill up, that are full, and that are read-only
    interval: 4m
    input_series:
      # 65 % used, and 3 % more each hour.
      - series: node_filesystem_avail_bytes{job="node-exporter", node="a", mountpoint="/", device="/dev/sda1", fstype="ext4"}
        values: 350-2x150
      - series: node_filesystem_size_bytes{job="node-exporter", node="a", mountpoint="/", device="/dev/sda1", fstype="ext4"}
        values: 1000x150
      - series: node_filesystem_readonly{job="node-exporter", node="a", mountpoint="/", device="/dev/sda1", fstype="ext4"}
        values: 0x150
      # Full by design: an image that is mounted read-only.
      - series: node_filesystem_avail_bytes{job="node-exporter", node="a", mountpoint="/media", device="/dev/sr0", fstype="ext4"}
        values: 0x150
      - series: node_filesystem_size_bytes{job="node-exporter", node="a", mountpoint="/media", device="/dev/sr0", fstype="ext4"}
        values: 1000x150
      - series: node_filesystem_readonly{job="node-exporter", node="a", mountpoint="/media", device="/dev/sr0", fstype="ext4"}
        values: 1x150
      # Fills as fast, and is almost empty.
      - series: node_filesystem_avail_bytes{job="node-exporter", node="a", mountpoint="/data", device="/dev/sdb1", fstype="ext4"}
        values: 900-2x150
      - series: node_filesystem_size_bytes{job="node-exporter", node="a", mountpoint="/data", device="/dev/sdb1", fstype="ext4"}
        values: 1000x150
      - series: node_filesystem_readonly{job="node-exporter", node="a", mountpoint="/data", device="/dev/sdb1", fstype="ext4"}
        values: 0x150
    alert_rule_test:
      - { eval_time: 90m, alertname: NodeFilesystemFillingUp, exp_alerts: [] }
      - eval_time: 130m
        alertname: NodeFilesystemFillingUp
        exp_alerts:
          - exp_labels: { severity: warning, node: a, mountpoint: /, device: /dev/sda1 }
            exp_annotations:
              summary: Filesystem / of a is predicted to be too full within a day
              description: >-
                At the rate of the last six hours, more than 85% of the filesystem / of a will be in use in less than a day.
              runbook_url: docs/runbooks/node-disk-full.md
      - { eval_time: 220m, alertname: NodeFilesystemAlmostFull, exp_alerts: [] }
      - eval_time: 280m
        alertname: NodeFilesystemAlmostFull
        exp_alerts:
          - exp_labels: { severity: warning, node: a, mountpoint: /, device: /dev/sda1 }
            exp_annotations:
              summary: Filesystem / of a is getting full
              description: >-
                79% of the filesystem / of a is in use.
              runbook_url: docs/runbooks/node-disk-full.md
  - name: a volume suddenly fills the disk, but not yet to the 85 % at which pods are evicted
    interval: 1m
    input_series:
      - series: node_filesystem_avail_bytes{job="node-exporter", node="a", mountpoint="/", device="/dev/sda1", fstype="ext4"}
        values: 600x4 190x5
      - series: node_filesystem_size_bytes{job="node-exporter", node="a", mountpoint="/", device="/dev/sda1", fstype="ext4"}
        values: 1000x10
      - series: node_filesystem_readonly{job="node-exporter", node="a", mountpoint="/", device="/dev/sda1", fstype="ext4"}
        values: 0x10
      - series: quorum_local_volume_used_bytes{job="node-exporter", node="a", device="/dev/sda1", claim="apps/data-db-0"}
        values: 536870912x10
      - series: quorum_local_volume_used_bytes{job="node-exporter", node="a", device="/dev/sda1", claim="apps/uploads"}
        values: 6442450944x10
      - series: quorum_local_volume_used_bytes{job="node-exporter", node="a", device="/dev/sda1", claim="apps/cache"}
        values: 1048576x10
      - series: quorum_local_volume_used_bytes{job="node-exporter", node="a", device="/dev/sda1", claim="apps/small"}
        values: 4096x10
      - series: quorum_local_volume_used_bytes{job="node-exporter", node="a", device="/dev/sdb1", claim="apps/other-disk"}
        values: 1099511627776x10
      - series: quorum_local_volume_used_bytes{job="node-exporter", node="b", device="/dev/sda1", claim="apps/other-node"}
        values: 1099511627776x10
    alert_rule_test:
      - eval_time: 6m
        alertname: NodeFilesystemAlmostFull
        exp_alerts:
          - exp_labels: { severity: critical, node: a, mountpoint: /, device: /dev/sda1 }
            exp_annotations:
              summary: Filesystem / of a is almost full
              description: >-
                81% of the filesystem / of a is in use. Its largest volumes: apps/uploads (6GiB), apps/data-db-0 (512MiB), apps/cache (1MiB)
              runbook_url: docs/runbooks/node-disk-full.md
  - name: in a cloud, unused images fill a disk to 84 %, and later something else to 88 %
    interval: 1m
    input_series:
      - series: node_filesystem_avail_bytes{job="node-exporter", node="a", mountpoint="/", device="/dev/sda1", fstype="ext4"}
        values: 160x40 120x5
      - series: node_filesystem_size_bytes{job="node-exporter", node="a", mountpoint="/", device="/dev/sda1", fstype="ext4"}
        values: 1000x46
      - series: node_filesystem_readonly{job="node-exporter", node="a", mountpoint="/", device="/dev/sda1", fstype="ext4"}
        values: 0x46
      - series: quorum:disk_tolerated_ratio
        values: 0.87x46
    alert_rule_test:
      - { eval_time: 40m, alertname: NodeFilesystemAlmostFull, exp_alerts: [] }
      - eval_time: 42m
        alertname: NodeFilesystemAlmostFull
        exp_alerts:
          - exp_labels: { severity: critical, node: a, mountpoint: /, device: /dev/sda1 }
            exp_annotations:
              summary: Filesystem / of a is almost full
              description: >-
                88% of the filesystem / of a is in use.
              runbook_url: docs/runbooks/node-disk-full.md
  - name: file systems without inodes
    interval: 1m
    input_series:
      - series: node_filesystem_files_free{job="node-exporter", node="a", mountpoint="/", device="/dev/sda1", fstype="ext4"}
        values: 50x30
      - series: node_filesystem_files{job="node-exporter", node="a", mountpoint="/", device="/dev/sda1", fstype="ext4"}
        values: 1000x30
      - series: node_filesystem_readonly{job="node-exporter", node="a", mountpoint="/", device="/dev/sda1", fstype="ext4"}
        values: 0x30
      # A file system without a fixed number of inodes.
      - series: node_filesystem_files_free{job="node-exporter", node="b", mountpoint="/", device="/dev/sda1", fstype="btrfs"}
        values: 0x30
      - series: node_filesystem_files{job="node-exporter", node="b", mountpoint="/", device="/dev/sda1", fstype="btrfs"}
        values: 0x30
      - series: node_filesystem_readonly{job="node-exporter", node="b", mountpoint="/", device="/dev/sda1", fstype="btrfs"}
        values: 0x30
    alert_rule_test:
      - { eval_time: 0m, alertname: NodeInodesAlmostFull, exp_alerts: [] }
      - eval_time: 14m
        alertname: NodeInodesAlmostFull
        exp_alerts:
          - exp_labels: { severity: critical, node: a, mountpoint: /, device: /dev/sda1 }
            exp_annotations:
              summary: Filesystem / of a is almost out of inodes
              description: >-
                95% of the inodes of / of a are in use. When none are free, no files can be created.
              runbook_url: docs/runbooks/node-disk-full.md
      - eval_time: 16m
        alertname: NodeInodesAlmostFull
        exp_alerts:
          - exp_labels: { severity: critical, node: a, mountpoint: /, device: /dev/sda1 }
            exp_annotations:
              summary: Filesystem / of a is almost out of inodes
              description: >-
                95% of the inodes of / of a are in use. When none are free, no files can be created.
              runbook_url: docs/runbooks/node-disk-full.md
          - exp_labels: { severity: warning, node: a, mountpoint: /, device: /dev/sda1 }
            exp_annotations:
              summary: Filesystem / of a is almost out of inodes
              description: >-
                95% of the inodes of / of a are in use. When none are free, no files can be created.
              runbook_url: docs/runbooks/node-disk-full.md
  - name: clocks
    interval: 1m
    input_series:
      # Ten seconds ahead; correct; correct, but not synchronized.
      - series: node_time_seconds{job="node-exporter", node="a"}
        values: 10+60x60
      - series: node_time_seconds{job="node-exporter", node="b"}
        values: 0.2+60x60
      - series: node_timex_sync_status{job="node-exporter", node="b"}
        values: 1x60
      - series: node_timex_maxerror_seconds{job="node-exporter", node="b"}
        values: 0.02x60
      - series: node_timex_sync_status{job="node-exporter", node="c"}
        values: 0x60
      - series: node_timex_maxerror_seconds{job="node-exporter", node="c"}
        values: 16x60
    alert_rule_test:
      - { eval_time: 4m, alertname: NodeClockSkewed, exp_alerts: [] }
      - eval_time: 6m
        alertname: NodeClockSkewed
        exp_alerts:
          - exp_labels: { severity: warning, node: a }
            exp_annotations:
              summary: The clock of node a is skewed
              description: The clocks of a and Prometheus differ by 10s.
              runbook_url: docs/runbooks/node-clock.md
      - { eval_time: 29m, alertname: NodeClockNotSynchronised, exp_alerts: [] }
      - eval_time: 31m
        alertname: NodeClockNotSynchronised
        exp_alerts:
          - exp_labels: { severity: info, node: c }
            exp_annotations:
              summary: The clock of node c is not synchronized
              description: The kernel of c reports that its clock is not synchronized, so it will drift.
              runbook_url: docs/runbooks/node-clock.md
  - name: a network that loses packets, and a full conntrack table
    interval: 1m
    input_series:
      - series: node_network_receive_errs_total{job="node-exporter", node="a", device="eth0"}
        values: 0+30x40
      - series: node_network_transmit_errs_total{job="node-exporter", node="a", device="eth0"}
        values: 0+10x40
      - series: node_network_receive_packets_total{job="node-exporter", node="a", device="eth0"}
        values: 0+1000x40
      - series: node_network_transmit_packets_total{job="node-exporter", node="a", device="eth0"}
        values: 0+1000x40
      - series: node_network_receive_errs_total{job="node-exporter", node="b", device="eth0"}
        values: 0+1x40
      - series: node_network_transmit_errs_total{job="node-exporter", node="b", device="eth0"}
        values: 0+0x40
      - series: node_network_receive_packets_total{job="node-exporter", node="b", device="eth0"}
        values: 0+1000x40
      - series: node_network_transmit_packets_total{job="node-exporter", node="b", device="eth0"}
        values: 0+1000x40
      - series: node_nf_conntrack_entries{job="node-exporter", node="a"}
        values: 80x40
      - series: node_nf_conntrack_entries_limit{job="node-exporter", node="a"}
        values: 100x40
      - series: node_nf_conntrack_entries{job="node-exporter", node="b"}
        values: 50x40
      - series: node_nf_conntrack_entries_limit{job="node-exporter", node="b"}
        values: 100x40
    alert_rule_test:
      - { eval_time: 15m, alertname: NodeNetworkErrors, exp_alerts: [] }
      - eval_time: 17m
        alertname: NodeNetworkErrors
        exp_alerts:
          - exp_labels: { severity: warning, node: a, device: eth0 }
            exp_annotations:
              summary: Network interface eth0 of a has packet errors
              description: >-
                2% of the packets of eth0 on a have had errors for 15 minutes.
              runbook_url: docs/runbooks/node-network.md
      - { eval_time: 4m, alertname: NodeConntrackFull, exp_alerts: [] }
      - eval_time: 6m
        alertname: NodeConntrackFull
        exp_alerts:
          - exp_labels: { severity: warning, node: a }
            exp_annotations:
              summary: The conntrack table of node a is almost full
              description: >-
                80% of the conntrack table of a is in use. When it is full, new connections are dropped.
              runbook_url: docs/runbooks/node-network.md
  - name: a node near its pod limit
    interval: 1m
    input_series:
      - series: kube_pod_info{namespace="apps", pod="shop-1", uid="a", node="a"}
        values: 1x30
      - series: kube_pod_info{namespace="apps", pod="shop-2", uid="b", node="a"}
        values: 1x30
      # A finished pod, which no longer counts against its node; and one that is not scheduled yet.
      - series: kube_pod_info{namespace="apps", pod="pi-1", uid="c", node="b"}
        values: 1x30
      - series: kube_pod_status_phase{namespace="apps", pod="pi-1", uid="c", phase="Succeeded"}
        values: 1x30
      - series: kube_pod_info{namespace="apps", pod="shop-3", uid="d", node="b"}
        values: 1x30
      - series: kube_pod_info{namespace="apps", pod="shop-4", uid="e", node=""}
        values: 1x30
      - series: kube_node_status_allocatable{node="a", resource="pods", unit="integer"}
        values: 2x30
      - series: kube_node_status_allocatable{node="b", resource="pods", unit="integer"}
        values: 2x30
    alert_rule_test:
      - { eval_time: 14m, alertname: NodeTooManyPods, exp_alerts: [] }
      - eval_time: 16m
        alertname: NodeTooManyPods
        exp_alerts:
          - exp_labels: { severity: warning, node: a }
            exp_annotations:
              summary: Node a is close to its pod limit
              description: a has 100% of its maximum number of pods.
              runbook_url: docs/runbooks/node-too-many-pods.md
  - name: a flapping node, and one that restarts twice
    interval: 1m
    input_series:
      - series: kube_node_status_condition{node="a", condition="Ready", status="true"}
        values: 1x10 0x2 1x2 0x2 1x2 0x2 1x60
      - series: kube_node_status_condition{node="b", condition="Ready", status="true"}
        values: 1x10 0x2 1x2 0x2 1x60
    alert_rule_test:
      - { eval_time: 20m, alertname: NodeFlapping, exp_alerts: [] }
      - eval_time: 30m
        alertname: NodeFlapping
        exp_alerts:
          - exp_labels: { severity: warning, node: a }
            exp_annotations:
              summary: Node a is flapping
              description: >-
                a has changed between Ready and NotReady 6 times in 30 minutes. Each time it is NotReady for long, its
                pods are replaced on other nodes.
              runbook_url: docs/runbooks/node-down.md
      - { eval_time: 70m, alertname: NodeFlapping, exp_alerts: [] }
  - name: a RAID loses a disk and has a spare one, and another has none; a bond loses a link
    interval: 1m
    input_series:
      - series: node_md_disks_required{job="node-exporter", node="a", device="md0"}
        values: 2x60
      - series: node_md_disks{job="node-exporter", node="a", device="md0", state="active"}
        values: 2x5 1x10 2x45
      - series: node_md_disks{job="node-exporter", node="a", device="md0", state="failed"}
        values: 0x5 1x55
      - series: node_md_disks_required{job="node-exporter", node="b", device="md1"}
        values: 2x60
      - series: node_md_disks{job="node-exporter", node="b", device="md1", state="active"}
        values: 2x5 1x55
      - series: node_md_disks{job="node-exporter", node="b", device="md1", state="failed"}
        values: 0x60
      - series: node_bonding_slaves{job="node-exporter", node="a", master="bond0"}
        values: 2x60
      - series: node_bonding_active{job="node-exporter", node="a", master="bond0"}
        values: 2x5 1x55
    alert_rule_test:
      - { eval_time: 5m, alertname: NodeRaidDiskFailed, exp_alerts: [] }
      - eval_time: 15m
        alertname: NodeRaidDiskFailed
        exp_alerts:
          - exp_labels: { severity: warning, node: a, device: md0 }
            exp_annotations:
              summary: A disk of RAID md0 of a has failed
              description: >-
                Failed disks of md0 on a: 1. A spare may have replaced them.
              runbook_url: docs/runbooks/node-raid.md
      - { eval_time: 19m, alertname: NodeRaidDegraded, exp_alerts: [] }
      - eval_time: 30m
        alertname: NodeRaidDegraded
        exp_alerts:
          - exp_labels: { severity: critical, node: b, device: md1 }
            exp_annotations:
              summary: RAID array md1 of b is degraded
              description: >-
                Missing disks of md1 on b: 1. Another disk failure can lose all its data.
              runbook_url: docs/runbooks/node-raid.md
      - { eval_time: 5m, alertname: NodeBondingDegraded, exp_alerts: [] }
      - eval_time: 15m
        alertname: NodeBondingDegraded
        exp_alerts:
          - exp_labels: { severity: warning, node: a, master: bond0 }
            exp_annotations:
              summary: Bond bond0 of a has a failed link
              description: >-
                Network links of bond0 on a that are down: 1. If the others also fail, the node is disconnected.
              runbook_url: docs/runbooks/node-network.md

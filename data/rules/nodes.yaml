# Nodes, from kube-state-metrics and node-exporter.
groups:
  - name: quorum-nodes-series
    rules:
      - record: node:ready:max
        expr: max by (node) (kube_node_status_condition{condition="Ready", status="true"})
      # Nodes that are cordoned, or being removed by an autoscaler or the cloud. Alerts ignore what is missing there.
      - record: node:taken_out:max
        expr: |
          max by (node) (kube_node_spec_unschedulable) == 1
            or
          max by (node) (
            kube_node_spec_taint{key=~"ToBeDeletedByClusterAutoscaler|karpenter.sh/disrupt(ed|ion)|cloud.google.com/impending-node-termination|aws-node-termination-handler/.+"}
          )
      # Nodes of Fargate and virtual kubelets, which have no host and so run no DaemonSet.
      - record: node:without_host:max
        expr: |
          max by (node) (
            kube_node_spec_taint{key="eks.amazonaws.com/compute-type", value="fargate"}
              or
            kube_node_spec_taint{key="virtual-kubelet.io/provider"}
          )
      # Whether Prometheus can scrape any target on a host: if not, alerts on its other targets are redundant.
      - record: node:up:max
        expr: max by (node) (up{job=~"kubelet|node-exporter"}) unless on (node) node:without_host:max
      # CPU utilization. Time waiting for a disk is idle; time stolen by the hypervisor is not available.
      - record: node:cpu_used:ratio_rate5m
        expr: |
          1 - avg by (node) (
            sum by (node, cpu) (rate(node_cpu_seconds_total{job="node-exporter", mode=~"idle|iowait"}[5m]))
          )
      - record: node:memory_used:ratio
        expr: |
          1 - sum by (node) (node_memory_MemAvailable_bytes{job="node-exporter"})
            / sum by (node) (node_memory_MemTotal_bytes{job="node-exporter"})
      - record: node:filesystem_used:ratio
        expr: |
          1 - max by (node, mountpoint, device) (node_filesystem_avail_bytes{job="node-exporter"})
            / max by (node, mountpoint, device) (node_filesystem_size_bytes{job="node-exporter"} > 0)
      # Whether a file system is writable, and above any level that is normal in this cluster.
      - record: node:filesystem_watched:bool
        expr: |
          0 * (node:filesystem_used:ratio <= scalar(quorum:disk_tolerated_ratio))
            or
          min by (node, mountpoint, device) (node_filesystem_readonly{job="node-exporter"} == bool 0)
      - record: node:filesystem_inodes_used:ratio
        expr: |
          1 - max by (node, mountpoint, device) (node_filesystem_files_free{job="node-exporter"})
            / max by (node, mountpoint, device) (node_filesystem_files{job="node-exporter"} > 0)
      - record: node:disk_busy:ratio_rate5m
        expr: max by (node, device) (rate(node_disk_io_time_seconds_total{job="node-exporter"}[5m]))
      # Average number of requests in the disk queue.
      - record: node:disk_queue:rate5m
        expr: max by (node, device) (rate(node_disk_io_time_weighted_seconds_total{job="node-exporter"}[5m]))
      - record: node:network_receive_bytes:rate5m
        expr: sum by (node) (rate(node_network_receive_bytes_total{job="node-exporter"}[5m]))
      - record: node:network_transmit_bytes:rate5m
        expr: sum by (node) (rate(node_network_transmit_bytes_total{job="node-exporter"}[5m]))
  - name: quorum-nodes
    rules:
      - alert: NodeNotReady
        expr: node:ready:max == 0 unless on (node) node:taken_out:max
        for: 15m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.node }} is not ready
          description: >-
            The kubelet of {{ $labels.node }} has not reported to the API server for 15 minutes. After five minutes its
            pods were replaced on other nodes, if possible.
          runbook_url: docs/runbooks/node-down.md
      - alert: NodeDown
        expr: node:up:max == 0 unless on (node) node:taken_out:max
        for: 15m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.node }} is down
          description: >-
            Prometheus has been unable to scrape the kubelet and node-exporter of {{ $labels.node }} for 15 minutes.
          runbook_url: docs/runbooks/node-down.md
      - alert: NodeFlapping
        expr: |
          max by (node) (changes(kube_node_status_condition{condition="Ready", status="true"}[30m])) > 4
            unless on (node)
          node:taken_out:max
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.node }} is flapping
          description: >-
            {{ $labels.node }} has changed between Ready and NotReady {{ $value }} times in 30 minutes. Each time it is
            NotReady for long, its pods are replaced on other nodes.
          runbook_url: docs/runbooks/node-down.md
      - alert: NodePressure
        expr: |
          max by (node, condition) (
            kube_node_status_condition{condition=~"MemoryPressure|DiskPressure|PIDPressure", status="true"}
          ) == 1
            unless on (node) node:taken_out:max
        for: 1m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.node }} has {{ $labels.condition }}
          description: >-
            {{ $labels.node }} has the condition {{ $labels.condition }}: its kubelet evicts pods, and no new ones are
            scheduled there.
          runbook_url: docs/runbooks/node-pressure.md
      - alert: NodeCpuSaturated
        expr: node:cpu_used:ratio_rate5m > 0.95
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: CPU of node {{ $labels.node }} is saturated
          description: >-
            The CPU of {{ $labels.node }} has been busy for {{ $value | humanizePercentage }} of the time in the last 30
            minutes, which slows down its pods.
          runbook_url: docs/runbooks/node-busy.md
      - alert: NodeDiskSaturated
        expr: node:disk_queue:rate5m > 10
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: Disk {{ $labels.device }} of node {{ $labels.node }} is saturated
          description: >-
            The queue of disk {{ $labels.device }} of {{ $labels.node }} has had {{ $value | humanize }} requests on
            average for 30 minutes.
          runbook_url: docs/runbooks/node-busy.md
      - alert: NodeMemoryFull
        expr: node:memory_used:ratio > 0.92
        for: 15m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.node }} is almost out of memory
          description: >-
            {{ $value | humanizePercentage }} of the memory of {{ $labels.node }} is in use. When it is full, the
            kubelet evicts pods, or the kernel kills processes.
          runbook_url: docs/runbooks/node-pressure.md
      # The kubelet evicts pods when 85 % of the disk with the images is used, so that is when a disk is full. One that grows by less
      # than 5 % of its size is left to NodeFilesystemAlmostFull, whose threshold can be changed.
      - alert: NodeFilesystemFillingUp
        expr: |
          max by (node, mountpoint, device) (
            predict_linear(node_filesystem_avail_bytes{job="node-exporter"}[6h], 24 * 3600)
              < 0.15 * node_filesystem_size_bytes{job="node-exporter"}
              < node_filesystem_avail_bytes{job="node-exporter"} - 0.05 * node_filesystem_size_bytes{job="node-exporter"}
          )
            and on (node, mountpoint, device)
          node:filesystem_used:ratio > 0.7
            and on (node, mountpoint, device)
          node:filesystem_watched:bool == 1
        for: 10m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Filesystem {{ $labels.mountpoint }} of {{ $labels.node }} is predicted to be too full within a day"
          description: >-
            At the rate of the last six hours, more than 85% of the filesystem {{ $labels.mountpoint }} of
            {{ $labels.node }} will be in use in less than a day.
            {{- range $i, $volume := printf "sort_desc(topk(3, quorum_local_volume_used_bytes{node=%q, device=%q}))" $labels.node $labels.device | query }}
            {{- if $i }},{{ else }} Its largest volumes:{{ end }} {{ $volume.Labels.claim }} ({{ humanize1024 $volume.Value }}B){{ end }}
          runbook_url: docs/runbooks/node-disk-full.md
      - alert: NodeFilesystemFillingUp
        expr: |
          max by (node, mountpoint, device) (
            predict_linear(node_filesystem_avail_bytes{job="node-exporter"}[30m], 2 * 3600)
              < 0.15 * node_filesystem_size_bytes{job="node-exporter"}
              < node_filesystem_avail_bytes{job="node-exporter"} - 0.05 * node_filesystem_size_bytes{job="node-exporter"}
          )
            and on (node, mountpoint, device)
          node:filesystem_used:ratio > 0.7
            and on (node, mountpoint, device)
          node:filesystem_watched:bool == 1
        for: 5m
        keep_firing_for: 5m
        labels:
          severity: critical
        annotations:
          summary: "Filesystem {{ $labels.mountpoint }} of {{ $labels.node }} is predicted to be too full within two hours"
          description: >-
            At the rate of the last half hour, more than 85% of the filesystem {{ $labels.mountpoint }} of
            {{ $labels.node }} will be in use in less than two hours.
            {{- range $i, $volume := printf "sort_desc(topk(3, quorum_local_volume_used_bytes{node=%q, device=%q}))" $labels.node $labels.device | query }}
            {{- if $i }},{{ else }} Its largest volumes:{{ end }} {{ $volume.Labels.claim }} ({{ humanize1024 $volume.Value }}B){{ end }}
          runbook_url: docs/runbooks/node-disk-full.md
      - alert: NodeFilesystemAlmostFull
        expr: |
          node:filesystem_used:ratio > 0.8
            and on (node, mountpoint, device)
          node:filesystem_watched:bool == 1
        for: 1m
        keep_firing_for: 5m
        labels:
          severity: critical
        annotations:
          summary: "Filesystem {{ $labels.mountpoint }} of {{ $labels.node }} is almost full"
          description: >-
            {{ $value | humanizePercentage }} of the filesystem {{ $labels.mountpoint }} of {{ $labels.node }} is in
            use.
            {{- range $i, $volume := printf "sort_desc(topk(3, quorum_local_volume_used_bytes{node=%q, device=%q}))" $labels.node $labels.device | query }}
            {{- if $i }},{{ else }} Its largest volumes:{{ end }} {{ $volume.Labels.claim }} ({{ humanize1024 $volume.Value }}B){{ end }}
          runbook_url: docs/runbooks/node-disk-full.md
      - alert: NodeFilesystemAlmostFull
        expr: |
          node:filesystem_used:ratio > 0.75
            and on (node, mountpoint, device)
          node:filesystem_watched:bool == 1
        for: 30m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Filesystem {{ $labels.mountpoint }} of {{ $labels.node }} is getting full"
          description: >-
            {{ $value | humanizePercentage }} of the filesystem {{ $labels.mountpoint }} of {{ $labels.node }} is in
            use.
            {{- range $i, $volume := printf "sort_desc(topk(3, quorum_local_volume_used_bytes{node=%q, device=%q}))" $labels.node $labels.device | query }}
            {{- if $i }},{{ else }} Its largest volumes:{{ end }} {{ $volume.Labels.claim }} ({{ humanize1024 $volume.Value }}B){{ end }}
          runbook_url: docs/runbooks/node-disk-full.md
      - alert: NodeInodesAlmostFull
        expr: |
          node:filesystem_inodes_used:ratio > 0.9
            and on (node, mountpoint, device)
          max by (node, mountpoint, device) (node_filesystem_readonly{job="node-exporter"}) == 0
        for: 15m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Filesystem {{ $labels.mountpoint }} of {{ $labels.node }} is almost out of inodes"
          description: >-
            {{ $value | humanizePercentage }} of the inodes of {{ $labels.mountpoint }} of {{ $labels.node }} are in
            use. When none are free, no files can be created.
          runbook_url: docs/runbooks/node-disk-full.md
      # The kubelet evicts pods at 95 %.
      - alert: NodeInodesAlmostFull
        expr: |
          node:filesystem_inodes_used:ratio > 0.93
            and on (node, mountpoint, device)
          max by (node, mountpoint, device) (node_filesystem_readonly{job="node-exporter"}) == 0
        for: 1m
        keep_firing_for: 5m
        labels:
          severity: critical
        annotations:
          summary: "Filesystem {{ $labels.mountpoint }} of {{ $labels.node }} is almost out of inodes"
          description: >-
            {{ $value | humanizePercentage }} of the inodes of {{ $labels.mountpoint }} of {{ $labels.node }} are in
            use. When none are free, no files can be created.
          runbook_url: docs/runbooks/node-disk-full.md
      # The array is also degraded while a failed disk is being rebuilt.
      - alert: NodeRaidDegraded
        expr: |
          max by (node, device) (node_md_disks_required{job="node-exporter"})
            - max by (node, device) (node_md_disks{job="node-exporter", state="active"})
            > 0
        for: 15m
        keep_firing_for: 5m
        labels:
          severity: critical
        annotations:
          summary: RAID array {{ $labels.device }} of {{ $labels.node }} is degraded
          description: >-
            Missing disks of {{ $labels.device }} on {{ $labels.node }}: {{ $value }}. Another disk failure can lose all
            its data.
          runbook_url: docs/runbooks/node-raid.md
      - alert: NodeRaidDiskFailed
        expr: max by (node, device) (node_md_disks{job="node-exporter", state="failed"}) > 0
        for: 5m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: A disk of RAID {{ $labels.device }} of {{ $labels.node }} has failed
          description: >-
            Failed disks of {{ $labels.device }} on {{ $labels.node }}: {{ $value }}. A spare may have replaced them.
          runbook_url: docs/runbooks/node-raid.md
      - alert: NodeClockSkewed
        expr: |
          max by (node) (
            abs(node_time_seconds{job="node-exporter"} - timestamp(node_time_seconds{job="node-exporter"}))
          ) > 2
        for: 5m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: The clock of node {{ $labels.node }} is skewed
          description: The clocks of {{ $labels.node }} and Prometheus differ by {{ $value | humanizeDuration }}.
          runbook_url: docs/runbooks/node-clock.md
      - alert: NodeClockNotSynchronised
        expr: |
          max by (node) (node_timex_sync_status{job="node-exporter"}) == 0
            and on (node)
          max by (node) (node_timex_maxerror_seconds{job="node-exporter"}) >= 16
        for: 30m
        keep_firing_for: 5m
        labels:
          severity: info
        annotations:
          summary: The clock of node {{ $labels.node }} is not synchronized
          description: The kernel of {{ $labels.node }} reports that its clock is not synchronized, so it will drift.
          runbook_url: docs/runbooks/node-clock.md
      - alert: NodeNetworkErrors
        expr: |
          max by (node, device) (
            (
              rate(node_network_receive_errs_total{job="node-exporter"}[5m])
                + rate(node_network_transmit_errs_total{job="node-exporter"}[5m])
            )
              /
            (
              rate(node_network_receive_packets_total{job="node-exporter"}[5m])
                + rate(node_network_transmit_packets_total{job="node-exporter"}[5m])
            )
          ) > 0.01
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Network interface {{ $labels.device }} of {{ $labels.node }} has packet errors
          description: >-
            {{ $value | humanizePercentage }} of the packets of {{ $labels.device }} on {{ $labels.node }} have had
            errors for 15 minutes.
          runbook_url: docs/runbooks/node-network.md
      - alert: NodeBondingDegraded
        expr: |
          max by (node, master) (node_bonding_slaves{job="node-exporter"})
            - max by (node, master) (node_bonding_active{job="node-exporter"})
            > 0
        for: 5m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: Bond {{ $labels.master }} of {{ $labels.node }} has a failed link
          description: >-
            Network links of {{ $labels.master }} on {{ $labels.node }} that are down: {{ $value }}. If the others also
            fail, the node is disconnected.
          runbook_url: docs/runbooks/node-network.md
      - alert: NodeConntrackFull
        expr: |
          max by (node) (node_nf_conntrack_entries{job="node-exporter"} / node_nf_conntrack_entries_limit{job="node-exporter"})
            > 0.75
        for: 5m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: The conntrack table of node {{ $labels.node }} is almost full
          description: >-
            {{ $value | humanizePercentage }} of the conntrack table of {{ $labels.node }} is in use. When it is full,
            new connections are dropped.
          runbook_url: docs/runbooks/node-network.md
      # Fargate creates a node for each pod.
      - alert: NodeTooManyPods
        expr: |
          count by (node) (
            max by (node, namespace, pod, uid) (kube_pod_info{node!=""})
              unless on (namespace, pod, uid)
            kube_pod_status_phase{phase=~"Failed|Succeeded"} == 1
          )
            / on (node)
          (max by (node) (kube_node_status_allocatable{resource="pods"}) > 1)
            > 0.9
        for: 15m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.node }} is close to its pod limit
          description: >-
            {{ $labels.node }} has {{ $value | humanizePercentage }} of its maximum number of pods.
          runbook_url: docs/runbooks/node-too-many-pods.md

# Volumes and PersistentVolumeClaims, from the kubelet and kube-state-metrics. Volumes that are directories of a node, such as
# local-path's, share the node's file system, which data/rules/nodes.yaml monitors. The kubelet has metrics only for some volume types.
groups:
  - name: quorum-volumes-series
    rules:
      - record: persistentvolumeclaim:used:ratio
        expr: |
          1 - max by (namespace, persistentvolumeclaim) (kubelet_volume_stats_available_bytes{job="kubelet"})
            / max by (namespace, persistentvolumeclaim) (kubelet_volume_stats_capacity_bytes{job="kubelet"} > 0)
      - record: persistentvolumeclaim:inodes_used:ratio
        expr: |
          1 - max by (namespace, persistentvolumeclaim) (kubelet_volume_stats_inodes_free{job="kubelet"})
            / max by (namespace, persistentvolumeclaim) (kubelet_volume_stats_inodes{job="kubelet"} > 0)
      # Claims that are read-only by their access mode or because all of their pods mount them so. Their usage does not change.
      - record: persistentvolumeclaim:read_only:max
        expr: |
          max by (namespace, persistentvolumeclaim) (
            kube_persistentvolumeclaim_access_mode{access_mode="ReadOnlyMany"}
              unless on (namespace, persistentvolumeclaim)
            kube_persistentvolumeclaim_access_mode{access_mode!="ReadOnlyMany"}
          )
            or
          min by (namespace, persistentvolumeclaim) (kube_pod_spec_volumes_persistentvolumeclaims_readonly) == 1
      # Claims of directories or disks of a node. The kubelet reports the whole file system for them, which has its own alerts if
      # node-exporter runs.
      - record: persistentvolumeclaim:on_node_disk:info
        expr: |
          group by (namespace, persistentvolumeclaim) (
            kube_persistentvolumeclaim_info
              and on (volumename)
            label_replace(kube_persistentvolume_info{local_path!=""}, "volumename", "$1", "persistentvolume", "(.+)")
          )
            and on ()
          up{job="node-exporter"}
  - name: quorum-volumes
    rules:
      - alert: PersistentVolumeFillingUp
        expr: |
          max by (namespace, persistentvolumeclaim) (
            predict_linear(kubelet_volume_stats_available_bytes{job="kubelet"}[6h], 4 * 24 * 3600)
          ) < 0
            and on (namespace, persistentvolumeclaim)
          persistentvolumeclaim:used:ratio > 0.7
            unless on (namespace, persistentvolumeclaim)
          (persistentvolumeclaim:read_only:max or persistentvolumeclaim:on_node_disk:info)
        for: 1h
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: Volume {{ $labels.persistentvolumeclaim }} is predicted to be full within four days
          description: >-
            At the rate of the last six hours, the volume of {{ $labels.namespace }}/{{ $labels.persistentvolumeclaim }}
            will be full in less than four days.
          runbook_url: docs/runbooks/volume-full.md
      # Large volumes, and those whose usage is stable, can wait until the next morning.
      - alert: PersistentVolumeAlmostFull
        expr: |
          persistentvolumeclaim:used:ratio > 0.9
            and on (namespace, persistentvolumeclaim)
          (
            predict_linear(kubelet_volume_stats_available_bytes{job="kubelet"}[6h], 24 * 3600) < 0
              or
            kubelet_volume_stats_available_bytes{job="kubelet"} < 20 * 1024^3
              and on (namespace, persistentvolumeclaim)
            persistentvolumeclaim:used:ratio > 0.95
          )
            unless on (namespace, persistentvolumeclaim)
          (persistentvolumeclaim:read_only:max or persistentvolumeclaim:on_node_disk:info)
        for: 5m
        keep_firing_for: 5m
        labels:
          severity: critical
        annotations:
          summary: Volume {{ $labels.persistentvolumeclaim }} is almost full
          description: >-
            {{ $value | humanizePercentage }} of the volume of {{ $labels.namespace }}/{{ $labels.persistentvolumeclaim
            }} is in use. When it is full, its service cannot write.
          runbook_url: docs/runbooks/volume-full.md
      # Nothing limits a volume of local-path. It is matched by its own name, as a retained directory may be that of an earlier claim.
      - alert: PersistentVolumeExceedsClaim
        expr: |
          max by (namespace, persistentvolumeclaim, node) (
            max by (volumename, node) (label_replace(quorum_local_volume_used_bytes, "volumename", "$1", "volume", "(.+)"))
              * on (volumename) group_left (namespace, persistentvolumeclaim)
            topk by (volumename) (1, kube_persistentvolumeclaim_info)
          )
            / on (namespace, persistentvolumeclaim) group_left ()
          max by (namespace, persistentvolumeclaim) (kube_persistentvolumeclaim_resource_requests_storage_bytes)
            > 1
        for: 5m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: Volume {{ $labels.persistentvolumeclaim }} is larger than its claim
          description: >-
            {{ $labels.namespace }}/{{ $labels.persistentvolumeclaim }} takes {{ $value | humanizePercentage }} of its
            storageGiB. Nothing keeps it from filling the disk of {{ $labels.node }}.
          runbook_url: docs/runbooks/volume-full.md
      - alert: PersistentVolumeInodesAlmostFull
        expr: |
          persistentvolumeclaim:inodes_used:ratio > 0.9
            unless on (namespace, persistentvolumeclaim)
          (persistentvolumeclaim:read_only:max or persistentvolumeclaim:on_node_disk:info)
        for: 15m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: Volume {{ $labels.persistentvolumeclaim }} is almost out of inodes
          description: >-
            {{ $value | humanizePercentage }} of the inodes of {{ $labels.namespace }}/{{ $labels.persistentvolumeclaim
            }} are in use. When none are free, no files can be created.
          runbook_url: docs/runbooks/volume-full.md
      # A claim without pods may stay pending (WaitForFirstConsumer).
      - alert: PersistentVolumeClaimPending
        expr: |
          max by (namespace, persistentvolumeclaim) (kube_persistentvolumeclaim_status_phase{phase="Pending"}) == 1
            and on (namespace, persistentvolumeclaim)
          max by (namespace, persistentvolumeclaim) (kube_pod_spec_volumes_persistentvolumeclaims_info) == 1
        for: 10m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: PersistentVolumeClaim {{ $labels.persistentvolumeclaim }} is pending
          description: >-
            A pod has been waiting ten minutes for the volume of {{ $labels.namespace }}/{{
            $labels.persistentvolumeclaim }}, which is not provisioned.
          runbook_url: docs/runbooks/volume-claim.md
      - alert: PersistentVolumeClaimLost
        expr: max by (namespace, persistentvolumeclaim) (kube_persistentvolumeclaim_status_phase{phase="Lost"}) == 1
        for: 1m
        keep_firing_for: 5m
        labels:
          severity: critical
        annotations:
          summary: PersistentVolumeClaim {{ $labels.persistentvolumeclaim }} has lost its volume
          description: >-
            The volume of {{ $labels.namespace }}/{{ $labels.persistentvolumeclaim }} no longer exists, and its data is
            inaccessible.
          runbook_url: docs/runbooks/volume-claim.md

# Each alert on volumes and claims, firing and quiet.
rule_files: [volumes.yaml]
evaluation_interval: 4m
group_eval_order: [quorum-volumes-series, quorum-volumes]
tests:
  - name: volumes that fill up and are full
    interval: 4m
    input_series:
      # 75 % used, and 0.6 % more each hour.
      - series: kubelet_volume_stats_available_bytes{job="kubelet", node="a", namespace="apps", persistentvolumeclaim="data-db-0"}
        values: 250-0.4x500
      - series: kubelet_volume_stats_capacity_bytes{job="kubelet", node="a", namespace="apps", persistentvolumeclaim="data-db-0"}
        values: 1000x500
      # Fills as fast, and is half empty; does not fill.
      - series: kubelet_volume_stats_available_bytes{job="kubelet", node="a", namespace="apps", persistentvolumeclaim="data-db-1"}
        values: 500-0.4x500
      - series: kubelet_volume_stats_capacity_bytes{job="kubelet", node="a", namespace="apps", persistentvolumeclaim="data-db-1"}
        values: 1000x500
      - series: kubelet_volume_stats_available_bytes{job="kubelet", node="a", namespace="apps", persistentvolumeclaim="data-db-2"}
        values: 200x500
      - series: kubelet_volume_stats_capacity_bytes{job="kubelet", node="a", namespace="apps", persistentvolumeclaim="data-db-2"}
        values: 1000x500
    alert_rule_test:
      - { eval_time: 1h, alertname: PersistentVolumeFillingUp, exp_alerts: [] }
      - eval_time: 2h
        alertname: PersistentVolumeFillingUp
        exp_alerts:
          - exp_labels: { severity: warning, namespace: apps, persistentvolumeclaim: data-db-0 }
            exp_annotations:
              summary: Volume data-db-0 is predicted to be full within four days
              description: >-
                At the rate of the last six hours, the volume of apps/data-db-0 will be full in less than four days.
              runbook_url: docs/runbooks/volume-full.md
      - { eval_time: 24h, alertname: PersistentVolumeAlmostFull, exp_alerts: [] }
      # More than 90 % for four minutes.
      - { eval_time: 1504m, alertname: PersistentVolumeAlmostFull, exp_alerts: [] }
      - eval_time: 27h
        alertname: PersistentVolumeAlmostFull
        exp_alerts:
          - exp_labels: { severity: critical, namespace: apps, persistentvolumeclaim: data-db-0 }
            exp_annotations:
              summary: Volume data-db-0 is almost full
              description: >-
                91.2% of the volume of apps/data-db-0 is in use. When it is full, its service cannot write.
              runbook_url: docs/runbooks/volume-full.md
  - name: full read-only volumes
    interval: 4m
    input_series:
      # Read-only.
      - series: kubelet_volume_stats_available_bytes{job="kubelet", node="a", namespace="apps", persistentvolumeclaim="images"}
        values: 250-0.4x500
      - series: kubelet_volume_stats_capacity_bytes{job="kubelet", node="a", namespace="apps", persistentvolumeclaim="images"}
        values: 1000x500
      - series: kubelet_volume_stats_inodes_free{job="kubelet", node="a", namespace="apps", persistentvolumeclaim="images"}
        values: 0x500
      - series: kubelet_volume_stats_inodes{job="kubelet", node="a", namespace="apps", persistentvolumeclaim="images"}
        values: 1000x500
      - series: kube_persistentvolumeclaim_access_mode{namespace="apps", persistentvolumeclaim="images", access_mode="ReadOnlyMany"}
        values: 1x500
      # Writable, but both of its pods only read it.
      - series: kubelet_volume_stats_available_bytes{job="kubelet", node="a", namespace="apps", persistentvolumeclaim="maps"}
        values: 0x500
      - series: kubelet_volume_stats_capacity_bytes{job="kubelet", node="a", namespace="apps", persistentvolumeclaim="maps"}
        values: 1000x500
      - series: kube_persistentvolumeclaim_access_mode{namespace="apps", persistentvolumeclaim="maps", access_mode="ReadWriteMany"}
        values: 1x500
      - series: kube_pod_spec_volumes_persistentvolumeclaims_readonly{namespace="apps", pod="shop-1", uid="a", volume="maps", persistentvolumeclaim="maps"}
        values: 1x500
      - series: kube_pod_spec_volumes_persistentvolumeclaims_readonly{namespace="apps", pod="shop-2", uid="b", volume="maps", persistentvolumeclaim="maps"}
        values: 1x500
    alert_rule_test:
      - { eval_time: 2h, alertname: PersistentVolumeFillingUp, exp_alerts: [] }
      - { eval_time: 27h, alertname: PersistentVolumeAlmostFull, exp_alerts: [] }
      - { eval_time: 27h, alertname: PersistentVolumeInodesAlmostFull, exp_alerts: [] }
  - name: a full volume that one of its pods writes to, and whose claim allows both
    interval: 4m
    input_series:
      - series: kubelet_volume_stats_available_bytes{job="kubelet", node="a", namespace="apps", persistentvolumeclaim="maps"}
        values: 0x20
      - series: kubelet_volume_stats_capacity_bytes{job="kubelet", node="a", namespace="apps", persistentvolumeclaim="maps"}
        values: 1000x20
      - series: kube_persistentvolumeclaim_access_mode{namespace="apps", persistentvolumeclaim="maps", access_mode="ReadOnlyMany"}
        values: 1x20
      - series: kube_persistentvolumeclaim_access_mode{namespace="apps", persistentvolumeclaim="maps", access_mode="ReadWriteOnce"}
        values: 1x20
      - series: kube_pod_spec_volumes_persistentvolumeclaims_readonly{namespace="apps", pod="shop-1", uid="a", volume="maps", persistentvolumeclaim="maps"}
        values: 1x20
      - series: kube_pod_spec_volumes_persistentvolumeclaims_readonly{namespace="apps", pod="maps-1", uid="b", volume="maps", persistentvolumeclaim="maps"}
        values: 0x20
    alert_rule_test:
      - eval_time: 20m
        alertname: PersistentVolumeAlmostFull
        exp_alerts:
          - exp_labels: { severity: critical, namespace: apps, persistentvolumeclaim: maps }
            exp_annotations:
              summary: Volume maps is almost full
              description: >-
                100% of the volume of apps/maps is in use. When it is full, its service cannot write.
              runbook_url: docs/runbooks/volume-full.md
  - name: a volume without inodes
    interval: 5m
    input_series:
      - series: kubelet_volume_stats_inodes_free{job="kubelet", node="a", namespace="apps", persistentvolumeclaim="data-db-0"}
        values: 20x20
      - series: kubelet_volume_stats_inodes{job="kubelet", node="a", namespace="apps", persistentvolumeclaim="data-db-0"}
        values: 1000x20
      # A file system without a fixed number of inodes.
      - series: kubelet_volume_stats_inodes_free{job="kubelet", node="a", namespace="apps", persistentvolumeclaim="data-db-1"}
        values: 0x20
      - series: kubelet_volume_stats_inodes{job="kubelet", node="a", namespace="apps", persistentvolumeclaim="data-db-1"}
        values: 0x20
    alert_rule_test:
      - { eval_time: 10m, alertname: PersistentVolumeInodesAlmostFull, exp_alerts: [] }
      - eval_time: 20m
        alertname: PersistentVolumeInodesAlmostFull
        exp_alerts:
          - exp_labels: { severity: warning, namespace: apps, persistentvolumeclaim: data-db-0 }
            exp_annotations:
              summary: Volume data-db-0 is almost out of inodes
              description: >-
                98% of the inodes of apps/data-db-0 are in use. When none are free, no files can be created.
              runbook_url: docs/runbooks/volume-full.md
  - name: claims without a volume
    interval: 5m
    input_series:
      - series: kube_persistentvolumeclaim_status_phase{namespace="apps", persistentvolumeclaim="data-db-0", phase="Pending"}
        values: 1x20
      - series: kube_pod_spec_volumes_persistentvolumeclaims_info{namespace="apps", pod="db-0", uid="a", volume="data", persistentvolumeclaim="data-db-0"}
        values: 1x20
      # No pod uses it yet.
      - series: kube_persistentvolumeclaim_status_phase{namespace="apps", persistentvolumeclaim="spare", phase="Pending"}
        values: 1x20
      - series: kube_persistentvolumeclaim_status_phase{namespace="apps", persistentvolumeclaim="old", phase="Bound"}
        values: 1 0x20
      - series: kube_persistentvolumeclaim_status_phase{namespace="apps", persistentvolumeclaim="old", phase="Lost"}
        values: 0 1x20
    alert_rule_test:
      - { eval_time: 5m, alertname: PersistentVolumeClaimPending, exp_alerts: [] }
      - eval_time: 15m
        alertname: PersistentVolumeClaimPending
        exp_alerts:
          - exp_labels: { severity: warning, namespace: apps, persistentvolumeclaim: data-db-0 }
            exp_annotations:
              summary: PersistentVolumeClaim data-db-0 is pending
              description: >-
                A pod has been waiting ten minutes for the volume of apps/data-db-0, which is not provisioned.
              runbook_url: docs/runbooks/volume-claim.md
      - { eval_time: 8m, alertname: PersistentVolumeClaimLost, exp_alerts: [] }
      - eval_time: 16m
        alertname: PersistentVolumeClaimLost
        exp_alerts:
          - exp_labels: { severity: critical, namespace: apps, persistentvolumeclaim: old }
            exp_annotations:
              summary: PersistentVolumeClaim old has lost its volume
              description: The volume of apps/old no longer exists, and its data is inaccessible.
              runbook_url: docs/runbooks/volume-claim.md
  - name: 2 TiB that have been 91 % full for months, and 10 GiB of which half a GiB is left
    interval: 4m
    input_series:
      - series: kubelet_volume_stats_available_bytes{job="kubelet", node="a", namespace="apps", persistentvolumeclaim="archive"}
        values: 197568495616x100
      - series: kubelet_volume_stats_capacity_bytes{job="kubelet", node="a", namespace="apps", persistentvolumeclaim="archive"}
        values: 2199023255552x100
      - series: kubelet_volume_stats_available_bytes{job="kubelet", node="a", namespace="apps", persistentvolumeclaim="data-db-0"}
        values: 429496730x100
      - series: kubelet_volume_stats_capacity_bytes{job="kubelet", node="a", namespace="apps", persistentvolumeclaim="data-db-0"}
        values: 10737418240x100
    alert_rule_test:
      - eval_time: 6h
        alertname: PersistentVolumeAlmostFull
        exp_alerts:
          - exp_labels: { severity: critical, namespace: apps, persistentvolumeclaim: data-db-0 }
            exp_annotations:
              summary: Volume data-db-0 is almost full
              description: >-
                96% of the volume of apps/data-db-0 is in use. When it is full, its service cannot write.
              runbook_url: docs/runbooks/volume-full.md
  - name: a local volume, for which the kubelet reports the filling disk of its node, and a volume with its own disk
    interval: 4m
    input_series:
      - series: up{job="node-exporter", node="a"}
        values: 1x40
      - series: kubelet_volume_stats_available_bytes{job="kubelet", node="a", namespace="apps", persistentvolumeclaim="local"}
        values: 90-1x40
      - series: kubelet_volume_stats_capacity_bytes{job="kubelet", node="a", namespace="apps", persistentvolumeclaim="local"}
        values: 1000x40
      - series: kube_persistentvolumeclaim_info{namespace="apps", persistentvolumeclaim="local", volumename="pvc-local"}
        values: 1x40
      - series: kube_persistentvolume_info{persistentvolume="pvc-local", local_path="/opt/local-path-provisioner/pvc-local_apps_local"}
        values: 1x40
      - series: kubelet_volume_stats_available_bytes{job="kubelet", node="a", namespace="apps", persistentvolumeclaim="own"}
        values: 90-1x40
      - series: kubelet_volume_stats_capacity_bytes{job="kubelet", node="a", namespace="apps", persistentvolumeclaim="own"}
        values: 1000x40
      - series: kube_persistentvolumeclaim_info{namespace="apps", persistentvolumeclaim="own", volumename="pvc-own"}
        values: 1x40
      - series: kube_persistentvolume_info{persistentvolume="pvc-own"}
        values: 1x40
    promql_expr_test:
      - expr: count by (persistentvolumeclaim) (ALERTS{alertstate="firing"})
        eval_time: 2h
        exp_samples: [{ labels: '{persistentvolumeclaim="own"}', value: 2 }]
  - name: a local volume that outgrows its claim, and a small one beside the retained directory of an earlier claim
    interval: 1m
    input_series:
      - series: quorum_local_volume_used_bytes{job="node-exporter", node="a", claim="apps/db", volume="pvc-1"}
        values: 900x10 1500x20
      - series: kube_persistentvolumeclaim_info{namespace="apps", persistentvolumeclaim="db", volumename="pvc-1"}
        values: 1x30
      - series: kube_persistentvolumeclaim_resource_requests_storage_bytes{namespace="apps", persistentvolumeclaim="db"}
        values: 1000x30
      - series: quorum_local_volume_used_bytes{job="node-exporter", node="a", claim="apps/cache", volume="pvc-2"}
        values: 900x30
      - series: kube_persistentvolumeclaim_info{namespace="apps", persistentvolumeclaim="cache", volumename="pvc-2"}
        values: 1x30
      - series: kube_persistentvolumeclaim_resource_requests_storage_bytes{namespace="apps", persistentvolumeclaim="cache"}
        values: 1000x30
      - series: quorum_local_volume_used_bytes{job="node-exporter", node="a", claim="apps/cache", volume="pvc-old"}
        values: 5000x30
    alert_rule_test:
      - eval_time: 12m
        alertname: PersistentVolumeExceedsClaim
        exp_alerts: []
      - eval_time: 25m
        alertname: PersistentVolumeExceedsClaim
        exp_alerts:
          - exp_labels: { severity: warning, namespace: apps, persistentvolumeclaim: db, node: a }
            exp_annotations:
              summary: Volume db is larger than its claim
              description: apps/db takes 150% of its storageGiB. Nothing keeps it from filling the disk of a.
              runbook_url: docs/runbooks/volume-full.md

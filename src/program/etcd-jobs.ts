import * as pulumi from "@pulumi/pulumi";
import { ArchiveVolume } from "../../components/control-plane/archive-store.ts";
import type { EtcdJobArgs } from "../../components/control-plane/etcd-job.ts";
import { EtcdBackup } from "../../components/control-plane/etcd-backup.ts";
import { EtcdMaintenance } from "../../components/control-plane/etcd-maintenance.ts";
import { RestoreDrill } from "../../components/control-plane/restore-drill.ts";
import {
  etcdJobEndpoints,
  etcdJobsOf,
  etcdJobWarnings,
  certificateServers,
} from "../plan/control-plane/etcd-jobs/index.ts";
import { planControlPlane } from "../plan/control-plane/index.ts";
import { partPriorityClass } from "../plan/catalog/index.ts";
import type { StackContext } from "./context.ts";
import type { Platform } from "./platform.ts";

/** Backups, maintenance and restore drills of etcd, if the stack manages the control plane. */
export function createEtcdJobs({ config, provider, images }: StackContext, platform: Platform): void {
  const { controlPlane, monitoring } = config;
  // The first `npx quorum start` deploys the apps while it still builds the images of the monitoring.
  const isBuilding =
    controlPlane.mode === "kubeadm" &&
    controlPlane.local &&
    ["prometheus", "node-exporter"].some((image) => config.images.unavailable.includes(image));
  const watched = isBuilding || (monitoring.prometheus.enabled && monitoring.nodeExporter.enabled);
  for (const warning of etcdJobWarnings(controlPlane, watched)) void pulumi.log.warn(warning);
  if (controlPlane.mode === "existing") return;
  const { backup, maintenance, drill } = etcdJobsOf(controlPlane);
  const { main, events } = etcdJobEndpoints(controlPlane);
  const { clusterName: cluster, kubernetesVersion, local } = controlPlane;
  const { quotaMiB } = controlPlane.etcd;
  const common = (timed: Pick<EtcdJobArgs, "schedule" | "timeZone">): EtcdJobArgs => ({
    namespace: platform.nameOf("agents"),
    image: images.thirdParty("node"),
    etcdImage: images.thirdParty("etcd"),
    schedule: timed.schedule,
    timeZone: timed.timeZone,
    hosts: planControlPlane(controlPlane)
      .hosts.filter(({ role }) => role === "control-plane")
      .map(({ name }) => name),
    priorityClassName: partPriorityClass(config.platform),
  });
  if (maintenance !== undefined) {
    const clusters = [
      { name: "etcd", endpoints: main },
      ...(events.length > 0 ? [{ name: "events", endpoints: events }] : []),
    ];
    const servers = certificateServers(controlPlane);
    new EtcdMaintenance(
      "etcd-maintenance",
      { ...maintenance, ...common(maintenance), clusters, servers },
      { provider },
    );
  }
  if (backup === undefined) return;
  const archives = new ArchiveVolume(
    "etcd-archives",
    {
      namespace: platform.nameOf("agents"),
      store: backup.store,
      rcloneImage: backup.store.s3 && images.thirdParty("rclone"),
      storageClassName: platform.storageClassName,
      retain: config.storage.retain,
    },
    { provider },
  );
  new EtcdBackup(
    "etcd-backup",
    { ...backup, ...common(backup), cluster, kubernetesVersion, endpoints: main, quotaMiB, local, archives },
    { provider },
  );
  if (drill !== undefined)
    new RestoreDrill("restore-drill", { ...drill, ...common(drill), cluster, quotaMiB, archives }, { provider });
}

import type * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { etcdJobResources, type EtcdMaintenanceSettings } from "../../src/plan/control-plane/etcd-jobs/index.ts";
import { pki } from "../../src/plan/control-plane/layout/index.ts";
import { createEtcdJob, type EtcdJobArgs } from "./etcd-job.ts";

export interface EtcdMaintenanceArgs extends EtcdJobArgs, Omit<EtcdMaintenanceSettings, "enabled"> {
  /** etcd clusters by name, with the client URLs of all members. */
  readonly clusters: readonly { readonly name: string; readonly endpoints: readonly string[] }[];
  /** Servers whose certificates are monitored for expiry. */
  readonly servers: readonly { readonly certificate: string; readonly host: string; readonly port: number }[];
}

/** Files of programs/etcd-care that the script consists of. */
export const maintenanceFiles = ["maintenance.mjs", "etcd.mjs", "programs.mjs"];

/** The only keys and certificates of the host that are mounted. */
const files = {
  "etcd-ca.crt": `${pki}/etcd/ca.crt`,
  "client.crt": `${pki}/apiserver-etcd-client.crt`,
  "client.key": `${pki}/apiserver-etcd-client.key`,
  "ca.crt": `${pki}/ca.crt`,
  "front-proxy-ca.crt": `${pki}/front-proxy-ca.crt`,
};

/**
 * Defragments etcd's members on a schedule: one at a time, the leader last, and none unless all are healthy. The API
 * server itself compacts old revisions every 5 minutes, but only defragmentation shrinks the files. It also exports the
 * expiry dates of the certificates of API servers, members and CAs to Prometheus.
 */
export class EtcdMaintenance extends pulumi.ComponentResource {
  /** CronJob `etcd-maintenance`; create a Job from it to run the maintenance immediately. */
  readonly cronJob: k8s.batch.v1.CronJob;

  constructor(name: string, args: EtcdMaintenanceArgs, opts?: pulumi.ComponentResourceOptions) {
    super("quorum:control-plane:EtcdMaintenance", name, {}, opts);
    const { clusters, servers, quotaPercent, freeMiB, dryRun } = args;
    const at = (file: keyof typeof files) => `/pki/${file}`;
    const given = Object.entries(files).map(([file, path]) => ({ name: file.replaceAll(".", "-"), file, path }));
    this.cronJob = createEtcdJob(
      name,
      args,
      {
        task: "maintenance",
        files: maintenanceFiles,
        settings: {
          clusters,
          rule: { quotaPercent, freeMiB },
          dryRun,
          tls: { ca: at("etcd-ca.crt"), cert: at("client.crt"), key: at("client.key") },
          certificates: {
            files: {
              "cluster authority": at("ca.crt"),
              "etcd authority": at("etcd-ca.crt"),
              "front proxy authority": at("front-proxy-ca.crt"),
              "etcd client of the API server": at("client.crt"),
            },
            servers,
          },
          state: "/state",
          metrics: "/metrics",
        },
        resources: etcdJobResources("maintenance", { etcd: { quotaMiB: 0 } }),
        mounts: given.map(({ name: volume, file }) => ({ name: volume, mountPath: `/pki/${file}`, readOnly: true })),
        volumes: given.map(({ name: volume, path }) => ({ name: volume, hostPath: { path, type: "File" } })),
      },
      this,
    );
    this.registerOutputs({});
  }
}

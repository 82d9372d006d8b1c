import type * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { etcdJobResources, type EtcdBackupSettings } from "../../src/plan/control-plane/etcd-jobs/index.ts";
import { createEtcdJob, type EtcdJobArgs, etcdJobPaths } from "./etcd-job.ts";
import type { ArchiveStoreParts, ArchiveVolume } from "./archive-store.ts";

export interface EtcdBackupArgs extends EtcdJobArgs, EtcdBackupSettings<pulumi.Input<string>> {
  /** Name of the cluster, which is the prefix of each archive's name. */
  readonly cluster: string;
  /** Version of the control plane, such as 1.37.2. Each archive records it, and a recovery rejects incompatible versions. */
  readonly kubernetesVersion: string;
  /** Client URLs of etcd's members: a snapshot is taken from one of them. */
  readonly endpoints: readonly string[];
  /** Maximum size of etcd's database, which determines the requested disk space. */
  readonly quotaMiB: number;
  /** Whether the store's directory may be on the hosts' own disks. @default false */
  readonly local?: boolean;
  /** Store that archives are written to, verified in, and pruned from. */
  readonly archives: ArchiveVolume;
}

/** Files of programs/etcd-care that the script consists of. */
export const backupFiles = ["backup.mjs", "age.mjs", "archive.mjs", "etcd.mjs", "programs.mjs", "store.mjs"];

/**
 * Backups of etcd, and of /etc/kubernetes on a control-plane host: CAs, keys, the keys of encryption at rest, kubeadm's
 * configuration and manifests. Each run creates one archive, verifies it, encrypts it to public keys whose private halves
 * are not in the cluster, and stores it. An archive is listed only after it has been read back from the store.
 *
 * Its pod reads every key of the control plane: anyone who can create pods in its namespace can do the same.
 */
export class EtcdBackup extends pulumi.ComponentResource {
  /** CronJob `etcd-backup`; create a Job from it to back up immediately. */
  readonly cronJob: k8s.batch.v1.CronJob;

  constructor(name: string, args: EtcdBackupArgs, opts?: pulumi.ComponentResourceOptions) {
    super("quorum:control-plane:EtcdBackup", name, {}, opts);
    const { cluster, kubernetesVersion, endpoints, recipients, keep, archives } = args;
    const store: ArchiveStoreParts = archives.parts("backup");
    const pki = `${etcdJobPaths.etc}/kubernetes/pki`;
    this.cronJob = createEtcdJob(
      name,
      args,
      {
        task: "backup",
        files: backupFiles,
        settings: {
          cluster,
          kubernetesVersion,
          endpoints,
          recipients,
          keep,
          ...(args.prune === false && { prune: false }),
          tls: {
            ca: `${pki}/etcd/ca.crt`,
            cert: `${pki}/apiserver-etcd-client.crt`,
            key: `${pki}/apiserver-etcd-client.key`,
          },
          work: `${etcdJobPaths.work}/archive`,
          etc: etcdJobPaths.etc,
          state: etcdJobPaths.state,
          metrics: etcdJobPaths.metrics,
        },
        resources: etcdJobResources("backup", { etcd: { quotaMiB: args.quotaMiB } }),
        env: [{ name: "STORE_MUST_BE_MOUNTED", value: args.local === true ? "no" : "yes" }, ...store.env],
        initContainers: store.initContainers,
        mounts: [{ name: "etc", mountPath: `${etcdJobPaths.etc}/kubernetes`, readOnly: true }, ...store.mounts],
        volumes: [{ name: "etc", hostPath: { path: "/etc/kubernetes", type: "Directory" } }, ...store.volumes],
      },
      this,
    );
    this.registerOutputs({});
  }
}

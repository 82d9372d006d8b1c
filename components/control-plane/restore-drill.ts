import type * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { etcdJobResources, type RestoreDrillSettings } from "../../src/plan/control-plane/etcd-jobs/index.ts";
import type { ArchiveVolume } from "./archive-store.ts";
import { createEtcdJob, type EtcdJobArgs, etcdJobPaths } from "./etcd-job.ts";

export interface RestoreDrillArgs extends EtcdJobArgs, Omit<RestoreDrillSettings, "enabled"> {
  /** Name of the cluster whose archives are tested. */
  readonly cluster: string;
  /** Maximum size of etcd's database, which determines the requested disk space. */
  readonly quotaMiB: number;
  /** Store that the latest archive is read from; nothing is written to it. */
  readonly archives: ArchiveVolume;
}

/** Files of programs/etcd-care that the script consists of. */
export const drillFiles = ["drill.mjs", "age.mjs", "archive.mjs", "etcd.mjs", "programs.mjs", "store.mjs"];

/**
 * Restores the latest archive from the store on a schedule, into a temporary etcd. The restored data must have the revision, the number of
 * keys and the hash that the backup recorded for the saved member.
 *
 * The drill does not need your private key. The backup leaves the key of its latest archive on its host, readable only by root, who can
 * read all of the archive's content there anyway; the key decrypts no other archive. So the drill verifies the stored bytes and everything
 * restored from them, but not that your own key decrypts them: `npx quorum backup drill etcd --from ARCHIVE --key FILE` verifies that too.
 */
export class RestoreDrill extends pulumi.ComponentResource {
  /** CronJob `restore-drill`; create a Job from it to test the latest archive immediately. */
  readonly cronJob: k8s.batch.v1.CronJob;

  constructor(name: string, args: RestoreDrillArgs, opts?: pulumi.ComponentResourceOptions) {
    super("quorum:control-plane:RestoreDrill", name, {}, opts);
    const { cluster, quotaMiB, memoryMiB, archives } = args;
    const store = archives.parts("drill");
    const drill = { enabled: true, schedule: args.schedule, timeZone: args.timeZone, memoryMiB };
    const settings = { etcd: { quotaMiB, drill } };
    // The drill needs the key that the backup has left, so it must fit on every host on which the backup does.
    const requestMiB = Math.min(memoryMiB, etcdJobResources("backup", settings).memoryMiB);
    this.cronJob = createEtcdJob(
      name,
      args,
      {
        task: "drill",
        files: drillFiles,
        settings: {
          cluster,
          work: `${etcdJobPaths.work}/restored`,
          state: etcdJobPaths.state,
          metrics: etcdJobPaths.metrics,
        },
        resources: { ...etcdJobResources("drill", settings), memoryMiB: requestMiB, memoryLimitMiB: memoryMiB },
        env: store.env,
        initContainers: store.initContainers,
        mounts: store.mounts,
        volumes: store.volumes,
      },
      this,
    );
    this.registerOutputs({});
  }
}

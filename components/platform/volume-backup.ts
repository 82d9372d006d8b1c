import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import {
  backupOfLabel,
  type ClaimBackup,
  claimRepository,
  databaseScript,
  dataVolumesAnnotation,
  type Drill,
  drillLabel,
  drillOf,
  type DrillSettings,
  endedDrillSeconds,
  lostBackupsExitCode,
  newVolumeExitCode,
  volumeBackupName,
  volumeBackupScript,
  volumeBackupTimes,
} from "../../src/plan/platform/index.ts";
import { withoutKeys } from "../../src/plan/util/index.ts";
import { backupPod, type BackupPodArgs, drillPod } from "./backup-pods.ts";
import { dumpPod, restorePod, scriptKey, type ServerPod } from "./database-pods.ts";
import { partCronJob, partPod } from "./part-pods.ts";

export interface VolumeBackupArgs {
  /** Namespace of the claims, in which the backup jobs run. */
  readonly namespace: pulumi.Input<string>;
  /** Image of restic/restic. */
  readonly image: pulumi.Input<string>;
  /** Claims to back up. Plain: it decides which CronJobs exist. */
  readonly backups: readonly ClaimBackup[];
  /** Name of the stack, which is the prefix of each repository's name below `repository`. */
  readonly stack: string;
  /** Location of the repositories, in restic's format; each claim has its own below it. */
  readonly repository: pulumi.Input<string>;
  /** Encryption password of the repositories. */
  readonly password: pulumi.Input<string>;
  /** Environment variables that restic needs to access the repository. Its keys are plain. @default none */
  readonly environment?: Readonly<Record<string, pulumi.Input<string>>>;
  /** CA certificate of the repository's server. @default public CAs */
  readonly caCertificate?: string | undefined;
  /** Five cron fields. @default 17 2 * * * */
  readonly schedule?: string;
  /** IANA time zone of the schedule. @default Etc/UTC */
  readonly timeZone?: string;
  /** Backups of each claim that are kept. @default 3 last, 7 daily, 4 weekly, 6 monthly */
  readonly keep?: { readonly last: number; readonly daily: number; readonly weekly: number; readonly monthly: number };
  /** Whether each run deletes the backups that `keep` does not cover. @default true */
  readonly prune?: boolean | undefined;
  /** Percentage of the repository's data that each run reads and verifies, 0 to 100. @default 5 */
  readonly checkPercent?: number;
  /** Whether each run reads a clone of the claim, which a CSI driver creates: a consistent point in time, on any node. @default false */
  readonly clone?: boolean;
  /** StorageClass of volumes without one. @default the cluster's default class */
  readonly storageClassName?: pulumi.Input<string> | undefined;
  /** The `podSpec` of each `Workload` whose database is dumped, by its name. @default none: all volumes are copied as files */
  readonly servers?: Readonly<Record<string, k8s.types.input.core.v1.PodSpec>> | undefined;
  /** Secrets of the namespace that are saved with each backup, with their keys. @default none */
  readonly generatedSecrets?: readonly { readonly name: string; readonly keys: readonly string[] }[] | undefined;
  /** Name of the Secret with the values that users have set, which is saved too if it exists. @default none */
  readonly secretStore?: string | undefined;
  /** Restores into a scratch volume. @default weekly, for dumps */
  readonly drill?: DrillSettings | undefined;
}

/** These failures need a person, so they fail the Job at once. */
const podFailurePolicy = {
  rules: [{ action: "FailJob", onExitCodes: { operator: "In", values: [newVolumeExitCode, lostBackupsExitCode] } }],
};

/**
 * Backups of volumes with restic: encrypted, stored outside the cluster, and checked before an older one is deleted. Databases are dumped.
 *
 * A run mounts the claim on the node of the pod that uses it: a ReadWriteOnce volume can only be attached to one node.
 */
export class VolumeBackup extends pulumi.ComponentResource {
  /** One for each of `backups`, in the same order. */
  readonly cronJobs: readonly k8s.batch.v1.CronJob[];

  constructor(name: string, args: VolumeBackupArgs, opts?: pulumi.ComponentResourceOptions) {
    super("quorum:platform:VolumeBackup", name, {}, opts);
    const parent = { parent: this };
    const { namespace, servers = {}, timeZone = "Etc/UTC" } = args;
    const backups = args.backups.map((backup) =>
      backup.service in servers ? backup : (withoutKeys({ ...backup }, "dump") as unknown as ClaimBackup),
    );
    const metadata = { name: volumeBackupName, namespace };
    const account = new k8s.core.v1.ServiceAccount(
      `${name}-account`,
      { metadata, automountServiceAccountToken: false },
      parent,
    ).metadata.name;
    const commands = backups.flatMap((backup) =>
      backup.dump ? [[scriptKey(backup), databaseScript(backup.dump.database)]] : [],
    );
    const data = {
      "volume-backup.sh": volumeBackupScript,
      ...(Object.fromEntries(commands) as Record<string, string>),
    };
    const script = new k8s.core.v1.ConfigMap(`${name}-script`, { metadata, data }, parent).metadata.name;
    const secret = new k8s.core.v1.Secret(`${name}-secret`, { metadata, stringData: secretStrings(args) }, parent);
    const { startingDeadlineSeconds, activeDeadlineSeconds } = volumeBackupTimes;
    const common = { timeZone, startingDeadlineSeconds };
    this.cronJobs = backups.map((backup) => {
      const given: BackupPodArgs = { args, backup, script, secret: secret.metadata.name };
      const server = servers[backup.service] as ServerPod;
      const drill = drillOf(backup, args.drill);
      if (drill !== undefined) {
        const { pod, dataVolumes = [] } = backup.dump
          ? restorePod(given, backup.dump, server)
          : { pod: drillPod(given) };
        const annotations = { [dataVolumesAnnotation]: pulumi.jsonStringify(dataVolumes) };
        const { labels, ...identity } = jobMetadata(backup, drill, namespace);
        partCronJob(
          `${name}-${drill.job}`,
          {
            ...common,
            metadata: {
              ...identity,
              labels: { ...labels, [drillLabel]: "true" },
              ...(dataVolumes.length > 0 && { annotations }),
            },
            schedule: drill.schedule,
            ...((drill.suspended || backup.isPaused === true) && { suspend: true }),
            // A scratch volume exists as long as its pod does.
            successfulJobsHistoryLimit: 0,
            failedJobsHistoryLimit: 1,
            job: { backoffLimit: 0, activeDeadlineSeconds, ttlSecondsAfterFinished: endedDrillSeconds },
            pod: partPod(account, pod),
          },
          parent,
        );
      }
      return partCronJob(
        `${name}-${backup.job}`,
        {
          ...common,
          metadata: jobMetadata(backup, backup, namespace),
          schedule: args.schedule ?? "17 2 * * *",
          ...(backup.isPaused === true && { suspend: true }),
          job: { backoffLimit: 2, activeDeadlineSeconds, podFailurePolicy },
          pod: partPod(account, backup.dump ? dumpPod(given, backup.dump, server) : backupPod(given)),
        },
        parent,
      );
    });
    this.registerOutputs({});
  }
}

function secretStrings(args: VolumeBackupArgs): Record<string, pulumi.Input<string>> {
  const repository = pulumi.secret(args.repository);
  return {
    password: pulumi.secret(args.password),
    ...(args.caCertificate === undefined ? {} : { "ca.crt": args.caCertificate }),
    ...Object.fromEntries(
      Object.entries(args.environment ?? {}).map(([variable, value]) => [`env.${variable}`, pulumi.secret(value)]),
    ),
    ...Object.fromEntries(
      args.backups.map(({ claim }) => [
        `repository.${claim}`,
        repository.apply((base) => claimRepository(base, args.stack, claim)),
      ]),
    ),
  };
}

function jobMetadata(
  { service, volume }: ClaimBackup,
  { job, app }: Pick<Drill, "job" | "app">,
  namespace: pulumi.Input<string>,
) {
  const labels = { app, "quorum.dev/job": job, [backupOfLabel]: service, "quorum.dev/volume": volume };
  return { name: job, namespace, labels };
}

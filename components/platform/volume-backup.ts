import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import {
  backupMountPath,
  type ClaimBackup,
  claimRepository,
  volumeBackupName,
  volumeBackupScript,
  volumeBackupTimes,
} from "../../plan/platform/index.ts";
import { podTolerations } from "../../plan/workload/index.ts";
import { claimSpec } from "./data-volume.ts";
import { configMapVolume, secretVolume } from "./part-files.ts";
import { partCronJob, partPod, tmpVolume } from "./part-pods.ts";
import { podOfUser, restrictedContainer } from "./restricted.ts";
import { fromSecret } from "./secret-environment.ts";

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
  /** Percentage of the repository's data that each run reads and verifies, 0 to 100. @default 5 */
  readonly checkPercent?: number;
  /** Whether each run reads a clone of the claim, which a CSI driver creates: a consistent point in time, on any node. @default false */
  readonly clone?: boolean;
  /** StorageClass of volumes without one. @default the cluster's default class */
  readonly storageClassName?: pulumi.Input<string> | undefined;
}

const settingsPath = "/etc/volume-backup";
const scriptPath = "/opt/volume-backup";
const defaultKeep = { last: 3, daily: 7, weekly: 4, monthly: 6 };

/**
 * Backups of volumes with restic: encrypted, stored outside the cluster, and verified before an older one is deleted.
 *
 * A run mounts the claim read-only, on the node of the pod that uses it: a ReadWriteOnce volume can only be attached to one node.
 */
export class VolumeBackup extends pulumi.ComponentResource {
  /** One for each of `backups`, in the same order. */
  readonly cronJobs: readonly k8s.batch.v1.CronJob[];

  constructor(name: string, args: VolumeBackupArgs, opts?: pulumi.ComponentResourceOptions) {
    super("quorum:platform:VolumeBackup", name, {}, opts);
    const parent = { parent: this };
    const metadata = { name: volumeBackupName, namespace: args.namespace };
    const account = new k8s.core.v1.ServiceAccount(
      `${name}-account`,
      { metadata, automountServiceAccountToken: false },
      parent,
    );
    const script = new k8s.core.v1.ConfigMap(
      `${name}-script`,
      { metadata, data: { "volume-backup.sh": volumeBackupScript } },
      parent,
    );
    const secret = new k8s.core.v1.Secret(`${name}-secret`, { metadata, stringData: secretTexts(args) }, parent);
    const shared = { account: account.metadata.name, script: script.metadata.name, secret: secret.metadata.name };
    this.cronJobs = args.backups.map((backup) =>
      partCronJob(
        `${name}-${backup.job}`,
        {
          metadata: { name: backup.job, namespace: args.namespace, labels: jobLabels(backup) },
          schedule: args.schedule ?? "17 2 * * *",
          timeZone: args.timeZone ?? "Etc/UTC",
          startingDeadlineSeconds: volumeBackupTimes.startingDeadlineSeconds,
          job: { backoffLimit: 2, activeDeadlineSeconds: volumeBackupTimes.activeDeadlineSeconds },
          pod: podSpec(args, backup, shared),
        },
        parent,
      ),
    );
    this.registerOutputs({});
  }
}

interface Shared {
  readonly account: pulumi.Output<string>;
  readonly script: pulumi.Output<string>;
  readonly secret: pulumi.Output<string>;
}

function secretTexts(args: VolumeBackupArgs): Record<string, pulumi.Input<string>> {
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

function jobLabels({ app, job, service, volume }: ClaimBackup): Record<string, string> {
  return {
    app,
    "quorum.dev/job": job,
    "quorum.dev/backup-of": service,
    "quorum.dev/volume": volume,
  };
}

function podSpec(
  args: VolumeBackupArgs,
  backup: ClaimBackup,
  { account, script, secret }: Shared,
): k8s.types.input.core.v1.PodSpec {
  const settings = ["password", ...(args.caCertificate === undefined ? [] : ["ca.crt"])];
  const items = settings.map((key) => ({ key, path: key }));
  const claim = { persistentVolumeClaim: { claimName: backup.claim } };
  const { pod: user, container: privileges } = asOwnerOfFiles(backup);
  const isAnywhere = args.clone === true || Object.keys(backup.beside).length === 0;
  return partPod(account, {
    pod: {
      restartPolicy: "Never",
      ...user,
      ...(!isAnywhere && { affinity: besideItsPod(backup) }),
      ...podTolerations(backup.tolerations),
    },
    volumes: [
      {
        name: "data",
        mountPath: backupMountPath,
        readOnly: true,
        source: args.clone === true ? cloneOf(args, backup) : claim,
      },
      configMapVolume("script", scriptPath, script),
      ...secretVolume("settings", settingsPath, secret, items),
      // restic's cache of the repository's index, and data that are read for verification.
      tmpVolume(2048),
    ],
    container: {
      name: "restic",
      image: args.image,
      command: ["sh", `${scriptPath}/volume-backup.sh`],
      env: environment(args, backup, secret),
      securityContext: privileges,
      resources: {
        requests: { cpu: "100m", memory: "256Mi", "ephemeral-storage": "256Mi" },
        limits: { cpu: "1", memory: "1Gi", "ephemeral-storage": "2Gi" },
      },
    },
  });
}

/**
 * Databases restrict their files to their own user. An image that starts as root switches to such a user, whose files root must read and
 * create.
 */
function asOwnerOfFiles({ user, podSecurity }: ClaimBackup) {
  const { securityContext, ...users } = podOfUser(user, podSecurity);
  if (securityContext.runAsUser !== 0 || users.hostUsers === false) {
    const pod = { ...users, securityContext: { ...securityContext, fsGroupChangePolicy: "OnRootMismatch" } };
    return { pod, container: restrictedContainer };
  }
  // With an fsGroup, the kubelet would change the group and the mode of all files.
  const root = Object.fromEntries(Object.entries(securityContext).filter(([field]) => field !== "fsGroup"));
  const capabilities = { drop: ["ALL"], add: ["CHOWN", "DAC_OVERRIDE", "FOWNER", "FSETID"] };
  return { pod: { securityContext: root }, container: { ...restrictedContainer, capabilities } };
}

function besideItsPod({ beside }: ClaimBackup): k8s.types.input.core.v1.Affinity {
  return {
    podAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: [
        { topologyKey: "kubernetes.io/hostname", labelSelector: { matchLabels: { ...beside } } },
      ],
    },
  };
}

/** A claim that is a clone of the service's, and is deleted with the pod. */
function cloneOf(args: VolumeBackupArgs, backup: ClaimBackup): Omit<k8s.types.input.core.v1.Volume, "name"> {
  const spec = {
    ...claimSpec(backup.storageGiB, backup.className ?? args.storageClassName),
    dataSource: { kind: "PersistentVolumeClaim", name: backup.claim },
  };
  return { ephemeral: { volumeClaimTemplate: { spec } } };
}

function environment(
  args: VolumeBackupArgs,
  { claim, service, volume }: ClaimBackup,
  secret: pulumi.Output<string>,
): k8s.types.input.core.v1.EnvVar[] {
  const keep = args.keep ?? defaultKeep;
  const plain = {
    MODE: "backup",
    SNAPSHOT: "latest",
    OVERWRITE: "no",
    HOST_TAG: claim,
    VOLUME_TAG: `${service}/${volume}`,
    CHECK_PERCENT: String(args.checkPercent ?? 5),
    KEEP_LAST: String(keep.last),
    KEEP_DAILY: String(keep.daily),
    KEEP_WEEKLY: String(keep.weekly),
    KEEP_MONTHLY: String(keep.monthly),
    RESTIC_PASSWORD_FILE: `${settingsPath}/password`,
    TMPDIR: "/tmp",
    ...(args.caCertificate === undefined ? {} : { CA_CERTIFICATE: `${settingsPath}/ca.crt` }),
  };
  const secrets = {
    RESTIC_REPOSITORY: `repository.${claim}`,
    ...Object.fromEntries(Object.keys(args.environment ?? {}).map((variable) => [variable, `env.${variable}`])),
  };
  return [
    ...Object.entries(plain).map(([name, value]) => ({ name, value })),
    ...Object.entries(secrets).map(([name, key]) => fromSecret(name, secret, key)),
  ];
}

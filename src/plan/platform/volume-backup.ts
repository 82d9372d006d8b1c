import { createHash } from "node:crypto";
import { drillSchedule } from "../enums/index.ts";
import { type AppNamespaceRole, namespaceRoleOf, type PodSecurityLevel, type SecuredPods } from "../calls/index.ts";
import type { ChartObject } from "../objects/index.ts";
import { scaleOf, type TolerationSettings } from "../services/index.ts";
import type { ServiceKeys, Slice } from "../../config/schema/slice.ts";
import { type DatabaseDump, dumpOf } from "./database-dumps.ts";

type BackedUpVolume = Slice<
  ServiceKeys["volumes"][string],
  "storageGiB?" | "className?" | "claimName?" | "mountPath?"
> & { readonly backup?: boolean | "files" | DatabaseDump["database"] | undefined };

/** Settings of a service that determine which of its volumes are backed up. */
export interface BackedUpService
  extends
    SecuredPods,
    Slice<ServiceKeys, "kind?" | "replicas?" | "headless?" | "placement?.nodeSelector?" | "placement?.tolerations?"> {
  readonly image?: string | undefined;
  readonly env?: Readonly<Record<string, unknown>> | undefined;
  /** Encrypted arguments are not strings. */
  readonly command?: readonly unknown[] | undefined;
  readonly args?: readonly unknown[] | undefined;
  readonly port?: number | undefined;
  readonly servicePort?: number | undefined;
  readonly expose?: unknown;
  readonly user?: string | undefined;
  readonly volumes?: Readonly<Record<string, BackedUpVolume>> | undefined;
}

/** The backup of one claim: a service's volume, or for a StatefulSet the volume of one pod. */
export interface ClaimBackup {
  readonly service: string;
  readonly volume: string;
  /** Pod of a StatefulSet that the claim belongs to; undefined for a Deployment, whose pods share it. */
  readonly ordinal: number | undefined;
  /** PersistentVolumeClaim that is read. */
  readonly claim: string;
  readonly storageGiB: number;
  /** The volume's StorageClass; undefined: the stack's. */
  readonly className: string | undefined;
  /** Name of the CronJob. */
  readonly job: string;
  /** Label `app` of its pods, the same for all claims of a volume; the NetworkPolicy selects them by it. */
  readonly app: string;
  /** Labels of the pod that has the claim mounted: the backup runs on its node. Empty: any node. */
  readonly beside: Readonly<Record<string, string>>;
  /** Whether the service is paused: its data does not change, and there is no pod to run beside. @default false */
  readonly isPaused?: boolean;
  /** User of the service's pods, which the backup reads their files as. @default the default user of pods */
  readonly user?: string | undefined;
  readonly podSecurity?: PodSecurityLevel | undefined;
  /** Tolerations of the service's pods, which the backup needs too. */
  readonly tolerations?: readonly TolerationSettings[];
  /** Node selector of the service's pods: a volume that a restore creates must be on these nodes. */
  readonly nodeSelector?: Readonly<Record<string, string>>;
  /** The database that is dumped. @default none: files are copied */
  readonly dump?: DatabaseDump;
}

/** The same, with the purpose of the namespace that the claim is in. */
export interface VolumeBackupPlan extends ClaimBackup {
  readonly place: AppNamespaceRole;
  /** Namespace of a claim that a manifest or a chart has outside the services' namespaces. @default that of `place` */
  readonly namespace?: string | undefined;
  /** Workloads that a restore stops. @default that of the service */
  readonly mountedBy?: readonly { readonly kind: "deployment" | "statefulset"; readonly name: string }[] | undefined;
  /** The claim as a manifest or a chart has it. @default none: a restore derives it from the settings */
  readonly declared?: ChartObject | undefined;
}

/** Name of the objects that the CronJobs share: the Secret, the ConfigMap and the ServiceAccount. */
export const volumeBackupName = "quorum-volume-backup";

/** Name of the container that runs a database's server in a drill or a restore. */
export const serverContainer = "server";
/** Name of the init container that prepares the volume for that server. */
export const prepareContainer = "prepare-database";

/** Annotation of a drill's CronJob: the service's other volumes, as JSON, which a restore mounts instead of empty ones. */
export const dataVolumesAnnotation = "quorum.dev/data-volumes";

/** Annotation of a backup's CronJob: the UID of a claim that it does not back up, as the store has the backups of an earlier one. */
export const newVolumeAnnotation = "quorum.dev/new-volume";

/** Name of local-path's StorageClass for the volumes of drills. */
export const scratchClassName = "local-path-scratch";

export const volumeBackupTimes = {
  /** How late a run can start: after an outage of the control plane a late backup is better than none. */
  startingDeadlineSeconds: 3600,
  /** Maximum duration of a run, unless a command has seen its progress. It also ends a run whose pod never starts. */
  activeDeadlineSeconds: 12 * 3600,
};

/** Maximum length of a CronJob's name: its Jobs' names are 11 characters longer. */
const cronJobNameLength = 52;
const hashLength = 8;

/** A name of at most `max` characters; a longer one is truncated and ends in a hash of the full name. */
export function boundedName(name: string, max: number): string {
  if (name.length <= max) return name;
  const hash = createHash("sha256").update(name).digest("hex").slice(0, hashLength);
  return `${name.slice(0, max - hashLength - 1).replace(/-+$/, "")}-${hash}`;
}

/**
 * Every claim that is backed up, in the order of the services.
 *
 * @param clone whether files are read from clones of the volumes
 */
export function volumeBackups(services: Readonly<Record<string, BackedUpService>>, clone = false): VolumeBackupPlan[] {
  return Object.entries(services).flatMap(([service, settings]) => {
    const { nodeSelector = {}, tolerations = [] } = settings.placement ?? {};
    const { user, podSecurity } = settings;
    const mountedBy = [{ kind: "statefulset", name: service }] as const;
    const shared = {
      place: namespaceRoleOf(settings),
      nodeSelector,
      tolerations,
      user,
      podSecurity,
      ...(settings.replicas === 0 && { isPaused: true }),
    };
    return Object.entries(settings.volumes ?? {})
      .filter(([, { backup }]) => backup)
      .flatMap(([volume, { storageGiB = 1, className, claimName }]) =>
        (settings.kind === "StatefulSet" && claimName === undefined
          ? Array.from({ length: scaleOf(settings)?.maxReplicas ?? 0 }, (_, ordinal) =>
              backupOf(service, volume, ordinal),
            )
          : [
              {
                ...backupOf(service, volume, undefined, claimName),
                ...(settings.kind === "StatefulSet" && { mountedBy }),
              },
            ]
        ).map((backup) => {
          const dump = dumpOf(backup, settings, clone);
          return { ...backup, ...shared, storageGiB, className, ...(dump && { dump }) };
        }),
      );
  });
}

/** Label `app` of the pods that back a volume up. */
export function backupApp(service: string, volume: string): string {
  return boundedName(`backup-${service}-${volume}`, cronJobNameLength);
}

/** A claim has one restore at a time, which a later run finds by this name. */
export const restoreJobName = (claim: string): string => boundedName(`restore-${claim}`, 63);

/** Label of the Jobs and pods of backups, drills and restores: the name of their service. */
export const backupOfLabel = "quorum.dev/backup-of";

/**
 * Label of the pods from a backup's template that a migration's pod does not exclude. Most have a task that locks no table, such as a
 * check. The dump before a release must also start beside the stuck migration that the release replaces.
 */
export const backupTaskLabel = "quorum.dev/backup-task";

/** Label of the pods of drills, of which a node runs one at a time. */
export const drillLabel = "quorum.dev/drill";

/** How long the Job of a drill is kept after its end. Its scratch volume exists as long, and a pod that is killed cannot empty it. */
export const endedDrillSeconds = 120;

/** Settings of restore drills. */
export interface DrillSettings {
  /** Whether a drill succeeds if it has no room for a copy, and the snapshot is readable. @default false */
  readonly allowPartial?: boolean | undefined;
  /** Whether a node may run several drills at the same time. @default false */
  readonly mayOverlap?: boolean | undefined;
  /** @default true for dumps; for files as `files` */
  readonly enabled?: boolean | undefined;
  /** Whether volumes that are backed up as files have drills unless `enabled` is set. @default false */
  readonly files?: boolean | undefined;
  /** Five cron fields. @default 47 5 * * 0 */
  readonly schedule?: string | undefined;
  /** StorageClass of the scratch volumes. @default that of the volume */
  readonly className?: string | undefined;
}

/** The restore drill of a claim: its CronJob, and the label `app` of its pods. */
export interface Drill {
  readonly job: string;
  readonly app: string;
  readonly schedule: string;
  /** A database has the CronJob even without drills, as the template of its restores. */
  readonly suspended: boolean;
}

/** @returns undefined if the claim has no drill */
export function drillOf({ job, app, dump }: ClaimBackup, settings: DrillSettings = {}): Drill | undefined {
  const { enabled = dump !== undefined || settings.files === true, schedule = drillSchedule } = settings;
  const renamed = (name: string) => name.replace(/^backup-/, "drill-");
  return enabled || dump !== undefined
    ? { job: renamed(job), app: renamed(app), schedule, suspended: !enabled }
    : undefined;
}

type NamedClaim = Pick<ClaimBackup, "service" | "volume" | "ordinal" | "claim">;

/** A claim with the names of its backup's CronJob and pods. */
export function claimBackup(claim: NamedClaim): NamedClaim & Pick<ClaimBackup, "job" | "app"> {
  const { service, volume, ordinal } = claim;
  const app = backupApp(service, volume);
  const job = ordinal === undefined ? app : boundedName(`backup-${service}-${volume}-${ordinal}`, cronJobNameLength);
  return { ...claim, job, app };
}

function backupOf(service: string, volume: string, ordinal: number | undefined, claim = `${service}-${volume}`) {
  if (ordinal === undefined)
    return {
      ...claimBackup({ service, volume, ordinal, claim }),
      beside: { app: service },
    };
  const pod = `${service}-${ordinal}`;
  return {
    ...claimBackup({ service, volume, ordinal, claim: `${volume}-${pod}` }),
    beside: { app: service, "statefulset.kubernetes.io/pod-name": pod },
  };
}

/**
 * Each claim has its own repository below the given one, so that a locked, full or damaged repository blocks no other.
 *
 * @param base in restic's format, such as `s3:https://s3.example.com/bucket`
 */
export function claimRepository(base: string, stack: string, claim: string): string {
  const directory = `${stack}.${claim}`;
  // `azure:container` and similar: the path starts after a second colon.
  if (/^(azure|gs|b2|swift):[^:]+$/.test(base)) return `${base}:/${directory}`;
  return `${base.replace(/\/+$/, "")}/${directory}`;
}

const httpsPort = 443;

/** Port of a repository; 443 for object storage without a URL. */
export function repositoryPort(base: string): number {
  const url = /^(?:s3|rest):(https?):\/\/(?:[^@/]*@)?(\[[^\]]*\]|[^:/]*)(?::(\d+))?/.exec(base);
  if (url === null) return Number(/^s3:[^/]+:(\d+)(?:\/|$)/.exec(base)?.[1] ?? httpsPort);
  const [, scheme, , port] = url;
  return Number(port ?? (scheme === "http" ? 80 : httpsPort));
}

import type { ContainerLimits } from "../manifests/index.ts";
import {
  type ManifestSources,
  type AppNamespaceRole,
  appNamespaceRoles,
  type NamespaceRole,
  namespaceRoleOf,
  type SecuredPods,
} from "../calls/index.ts";
import { containerRequests, type ContainerRequests, type PodChanges } from "../objects/index.ts";
import type { RunTimes } from "../jobs/index.ts";
import { type BackedUpService, drillOf, type DrillSettings, volumeBackupTimes } from "../platform/index.ts";
import {
  type Scale,
  scaleOf,
  type ScaleSettings,
  versionedName,
  type VersionSettings,
  workloadsOf,
} from "../services/index.ts";
import { manifestWorkloads } from "./manifest-workloads.ts";
import { autoscalersOf, scaledBy } from "./autoscalers.ts";
import { stackBackups } from "./claim-backups.ts";

/** A workload of a stack, from any section of the stack file. */
export interface StackWorkload {
  /** `addition`: an object of `quorum:manifests` or `quorum:charts`. */
  readonly source: "service" | "job" | "backup" | "drill" | "addition";
  /** Kind of its object, such as Deployment, CronJob or PersistentVolumeClaim. */
  readonly kind: string;
  readonly name: string;
  /**
   * Its name in alerts and dashboards: its key in `quorum:services` or `quorum:jobs`, otherwise the name of the object.
   */
  readonly service: string;
  /** Whether critical alerts about it page. */
  readonly page: boolean;
  readonly namespace: string;
  /** Purpose of the namespace; undefined if it is not one of the services' namespaces. */
  readonly place: AppNamespaceRole | undefined;
  /** Minimum and maximum number of pods; undefined: one on each node. */
  readonly scale: Scale | undefined;
  /** Schedule and deadlines of a job or a backup that runs as a CronJob. */
  readonly times?: RunTimes | undefined;
  /**
   * Requests and limits of the containers of a pod; none for a PersistentVolumeClaim, and for a backup, for which every
   * quota has headroom.
   */
  readonly containers: readonly ContainerRequests[];
  /** Sizes of its PersistentVolumeClaims in GiB; each pod of a StatefulSet has its own. */
  readonly claimsGiB: readonly number[];
}

interface PodSettings extends PodChanges, SecuredPods {
  /** @default true */
  readonly page?: boolean | undefined;
  readonly resources: ContainerRequests;
  readonly volumes?:
    Readonly<Record<string, { readonly storageGiB: number; readonly retain?: boolean | undefined }>> | undefined;
}

/** The sections of a configuration that workloads come from. */
export interface WorkloadSources {
  readonly namespaces: Readonly<Record<NamespaceRole, string>>;
  readonly services: Readonly<
    Record<
      string,
      PodSettings &
        BackedUpService &
        Omit<ScaleSettings, "volumes"> & { readonly versions?: Readonly<Record<string, VersionSettings>> | undefined }
    >
  >;
  readonly jobs: Readonly<
    Record<
      string,
      PodSettings &
        Omit<RunTimes, "schedule"> & {
          readonly schedule?: string | undefined;
          /** @default 1 */
          readonly parallelism?: number | undefined;
        }
    >
  >;
  /** When volumes are backed up. @default never */
  readonly backup?:
    | (Pick<RunTimes, "schedule" | "timeZone"> & {
        readonly clone?: boolean | undefined;
        readonly drill?: DrillSettings | undefined;
      })
    | undefined;
  /** Manifests and charts. @default none */
  readonly additions?: ManifestSources | undefined;
  readonly security?: { readonly containerLimits?: ContainerLimits | undefined } | undefined;
}

const onePod: Scale = { minReplicas: 1, maxReplicas: 1 };

/** Every workload of a stack: services with one for each version, jobs, backups, and the objects of manifests and charts. */
export function stackWorkloads(sources: WorkloadSources): StackWorkload[] {
  const { namespaces, services, jobs, backup, additions = {}, security } = sources;
  const factsOf = (settings: PodSettings) => ({
    namespace: namespaces[namespaceRoleOf(settings)],
    place: namespaceRoleOf(settings),
    page: settings.page ?? true,
    containers: containerRequests(settings.resources, settings),
    claimsGiB: Object.values(settings.volumes ?? {}).map(({ storageGiB }) => storageGiB),
  });
  const namespaceRoleOfName = (name: string) =>
    Object.values(appNamespaceRoles).find((namespaceRole) => namespaces[namespaceRole] === name);
  const workloads = [
    ...Object.entries(services).flatMap(([service, item]) =>
      workloadsOf(item).map(({ version, settings }): StackWorkload => {
        const { kind = "Deployment" } = settings;
        const name = versionedName(service, version);
        return { source: "service", kind, name, service, scale: scaleOf(settings), ...factsOf(settings) };
      }),
    ),
    ...Object.entries(jobs).map(([name, job]): StackWorkload => {
      const { schedule, timeZone, startingDeadlineSeconds, activeDeadlineSeconds, parallelism: pods = 1 } = job;
      const times =
        schedule === undefined ? undefined : { schedule, timeZone, startingDeadlineSeconds, activeDeadlineSeconds };
      return {
        source: "job",
        kind: times === undefined ? "Job" : "CronJob",
        name,
        service: name,
        scale: { minReplicas: pods, maxReplicas: pods },
        times,
        ...factsOf(job),
      };
    }),
    ...(backup === undefined ? [] : backupWorkloads(backup, sources)),
    ...Object.values(additions).flatMap((source) =>
      manifestWorkloads(source, namespaceRoleOfName, security?.containerLimits),
    ),
  ];
  // An autoscaler in a manifest can also scale a service.
  const autoscalers = autoscalersOf(additions);
  return workloads.map((workload) => ({ ...workload, scale: scaledBy(autoscalers, workload) }));
}

function backupWorkloads(
  backup: NonNullable<WorkloadSources["backup"]>,
  { namespaces, services, additions }: WorkloadSources,
): StackWorkload[] {
  return stackBackups({ services, additions, backup }).flatMap((claim) => {
    const { place, namespace } = claim;
    const cronJob = (source: "backup" | "drill", job: string, schedule: string): StackWorkload => ({
      source,
      kind: "CronJob",
      name: job,
      service: job,
      page: true,
      namespace: namespace ?? namespaces[place],
      place: namespace === undefined ? place : undefined,
      scale: onePod,
      times: { schedule, timeZone: backup.timeZone, ...volumeBackupTimes },
      containers: [],
      claimsGiB: [],
    });
    const drill = drillOf(claim, backup.drill);
    return [
      cronJob("backup", claim.job, backup.schedule),
      ...(drill === undefined || drill.suspended ? [] : [cronJob("drill", drill.job, drill.schedule)]),
    ];
  });
}

// Exports that the plans of workloads no longer need.
import {
  type ManifestSource,
  type ManifestSources,
  type AppNamespaceRole,
  type NamespaceRole,
  namespaceRoleOf,
  type SecuredPods,
} from "../../src/plan/calls/index.ts";
import { namedImages } from "../../src/plan/features/index.ts";
import type { ImageContext, NamedImage } from "../../src/plan/images/index.ts";
import type { RunTimes } from "../../src/plan/jobs/index.ts";
import type { ContainerRequests } from "../../src/plan/objects/index.ts";
import {
  type BackedUpService,
  type GeneratedSecretSettings,
  planGeneratedSecrets,
  volumeBackups,
  volumeBackupTimes,
} from "../../src/plan/platform/index.ts";
import { needOf, type Quota, type QuotaInputs, rootWorkloads } from "../../src/plan/security/index.ts";
import { manifestWorkloads } from "../../src/plan/workloads/index.ts";
import { serviceDefaults } from "../../src/plan/services/index.ts";

/** Settings of a job that determine its alerts. */
export type WatchedJob = SecuredPods & Omit<RunTimes, "schedule"> & { readonly schedule?: string | undefined };

/** Settings of a configuration that determine when backups run. */
export interface BackupSchedules {
  readonly backup?: { readonly schedule: string; readonly timeZone: string } | undefined;
  readonly services: Readonly<Record<string, BackedUpService>>;
}

/** Schedule and deadlines of each volume backup. */
export function backupRuns({
  backup,
  services,
}: BackupSchedules): (RunTimes & { readonly cronJob: string; readonly place: AppNamespaceRole })[] {
  if (backup === undefined) return [];
  const times = { schedule: backup.schedule, timeZone: backup.timeZone, ...volumeBackupTimes };
  return volumeBackups(services).map(({ job, place }) => ({ cronJob: job, place, ...times }));
}

/** Places with generated Secrets. */
export function generatorPlaces(settings: Readonly<Record<string, GeneratedSecretSettings>>): NamespaceRole[] {
  return planGeneratedSecrets(settings).map(({ place }) => place);
}

/** Requests and limits of each container of a manifest or a chart. */
export function containersOf(addition: ManifestSource): ContainerRequests[] {
  return manifestWorkloads(addition, () => undefined).flatMap(({ containers }) => containers);
}

/**
 * Total needs of a manifest's or a chart's pods in the default namespace of services.
 *
 * @param nodes hosts that a DaemonSet has a pod on
 */
export function needOfAddition(addition: ManifestSource, nodes: number): Quota {
  // The other settings only matter for other pods.
  const place = namespaceRoleOf(addition);
  const namespaces = { [place]: addition.namespace };
  const needs = { namespaces, services: {}, jobs: {}, additions: { addition } } as unknown as QuotaInputs;
  return needOf(place, needs, nodes);
}

/** The images that manifests and charts refer to. */
export function additionImages(additions: ManifestSources, places: ImageContext): NamedImage[] {
  return namedImages({ additions }, places);
}

/** Keys of a section's entries whose processes run as root in a user namespace. */
export function rootUsers(
  section: string,
  all: Readonly<Record<string, SecuredPods & { readonly user?: string | undefined }>>,
): string[] {
  return rootWorkloads({ services: all }).map((key) => key.replace("quorum:services", section));
}

/** Label that dashboards group the sample app's services by. */
export function roleLabel(service: { readonly role?: string | undefined }): Record<string, string> {
  return { ...serviceDefaults(service).labels };
}

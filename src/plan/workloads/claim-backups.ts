import {
  type ManifestSource,
  type ManifestSources,
  objectsOf,
  namespaceRoleOf,
  podsOf,
  type PodSecurityLevel,
  type PodTemplate,
} from "../calls/index.ts";
import type { ChartObject } from "../objects/index.ts";
import { type BackedUpService, claimBackup, type VolumeBackupPlan, volumeBackups } from "../platform/index.ts";
import type { TolerationSettings } from "../services/index.ts";
import { type ManifestSpec, storageOf } from "./manifest-workloads.ts";

/** Every claim that is backed up: those of services, and those of manifests and charts with `backup: true`. */
export function stackBackups({
  services,
  additions = {},
  backup,
}: {
  readonly backup?: { readonly clone?: boolean | undefined } | undefined;
  readonly services: Readonly<Record<string, BackedUpService>>;
  readonly additions?: ManifestSources | undefined;
}): VolumeBackupPlan[] {
  const added = Object.values(additions).filter((source) => source.backup === true);
  return [...volumeBackups(services, backup?.clone), ...added.flatMap(backupsOf)];
}

function backupsOf(source: ManifestSource): VolumeBackupPlan[] {
  return objectsOf(source).flatMap((object) => {
    if (object.kind === "PersistentVolumeClaim") return [backupOfClaim(source, object)];
    return object.kind === "StatefulSet" ? backupsOfTemplates(source, object) : [];
  });
}

function backupOfClaim(source: ManifestSource, declared: ChartObject): VolumeBackupPlan {
  const { name: claim, namespace } = declared.metadata;
  const users = objectsOf(source).filter(
    (object) => object.metadata.namespace === namespace && volumeOf(podsOf(object), claim) !== undefined,
  );
  // The pods of jobs are gone most of the time, so a backup cannot wait for one.
  const owner = users.find(({ kind }) => kind !== "Job" && kind !== "CronJob");
  const pods = users.length === 0 ? undefined : podsOf(owner ?? (users[0] as ChartObject));
  return {
    ...claimBackup({ service: owner?.metadata.name ?? claim, volume: claim, claim, ordinal: undefined }),
    ...factsOf(
      source,
      namespace,
      { pods, volume: volumeOf(pods, claim) },
      declared["spec"] as ManifestSpec | undefined,
    ),
    beside: owner === undefined ? {} : (pods?.metadata?.labels ?? {}),
    mountedBy: users.flatMap(({ kind, metadata: { name } }): NonNullable<VolumeBackupPlan["mountedBy"]> => {
      if (kind === "Deployment") return [{ kind: "deployment", name }];
      return kind === "StatefulSet" ? [{ kind: "statefulset", name }] : [];
    }),
    declared,
  };
}

function backupsOfTemplates(source: ManifestSource, set: ChartObject): VolumeBackupPlan[] {
  const { name: service, namespace } = set.metadata;
  const { replicas = 1, ordinals: { start = 0 } = {}, volumeClaimTemplates = [] } = (set["spec"] ?? {}) as ManifestSpec;
  const pods = podsOf(set);
  return volumeClaimTemplates.flatMap(({ metadata: { name: volume }, spec }) =>
    Array.from({ length: replicas }, (_, index) => {
      const ordinal = start + index;
      const pod = `${service}-${ordinal}`;
      return {
        ...claimBackup({ service, volume, claim: `${volume}-${pod}`, ordinal }),
        ...factsOf(source, namespace, { pods, volume }, spec),
        beside: { ...pods?.metadata?.labels, "statefulset.kubernetes.io/pod-name": pod },
      };
    }),
  );
}

/** Name of the volume by which pods mount a claim. */
function volumeOf(pods: PodTemplate | undefined, claim: string): string | undefined {
  const found = (pods?.spec?.volumes ?? []).find(
    (volume) => (volume["persistentVolumeClaim"] as { readonly claimName?: string } | undefined)?.claimName === claim,
  );
  return found?.["name"] as string | undefined;
}

/** Pods with the volume that is backed up. */
interface Mount {
  readonly pods: PodTemplate | undefined;
  readonly volume: string | undefined;
}

/** The settings that a claim's backup inherits from the pods that use it. */
function factsOf(source: ManifestSource, namespace: string | undefined, mount: Mount, claim: ManifestSpec = {}) {
  const { tolerations, nodeSelector } = mount.pods?.spec ?? {};
  const podSecurity = levelOf(source, namespace);
  return {
    place: namespaceRoleOf(source),
    namespace: namespace === source.namespace ? undefined : namespace,
    podSecurity,
    user: userOfFiles(mount, podSecurity),
    tolerations: (tolerations ?? []) as readonly TolerationSettings[],
    nodeSelector: (nodeSelector ?? {}) as Readonly<Record<string, string>>,
    storageGiB: Math.max(1, storageOf(claim)),
    className: claim.storageClassName,
  };
}

/** The level of an entry's namespace, or of one among its objects, whose labels may say it. */
function levelOf(source: ManifestSource, namespace: string | undefined): PodSecurityLevel {
  if (namespace === source.namespace) return source.podSecurity ?? "restricted";
  const own = objectsOf(source).find(({ kind, metadata }) => kind === "Namespace" && metadata.name === namespace);
  const labels = (own?.metadata["labels"] ?? {}) as Readonly<Record<string, PodSecurityLevel | undefined>>;
  return labels["pod-security.kubernetes.io/enforce"] ?? source.podSecurity ?? "baseline";
}

/** @returns undefined if neither the pods nor the container that mounts the volume set a user, and it cannot be root */
function userOfFiles({ pods, volume }: Mount, podSecurity: PodSecurityLevel): string | undefined {
  const { containers = [], securityContext } = pods?.spec ?? {};
  const container = containers.find(({ volumeMounts = [] }) => volumeMounts.some(({ name }) => name === volume));
  const ids = { ...securityContext, ...container?.securityContext } as Readonly<Record<string, number | undefined>>;
  const { runAsUser, runAsGroup, fsGroup } = ids;
  if (runAsUser === undefined) return podSecurity === "restricted" ? undefined : "root";
  return `${runAsUser}:${fsGroup ?? runAsGroup ?? runAsUser}`;
}

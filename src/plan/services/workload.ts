import type { Priority } from "../catalog/index.ts";
import type { ServiceKeys, Slice } from "../../config/schema/slice.ts";
import { budgetOf, type Scale, scaleOf, type ScaleSettings, type WorkloadKind } from "./scaling.ts";
import { serviceDefaults } from "./service-defaults.ts";
import { type VersionSettings, workloadsOf } from "./versions.ts";
import { type PlacementSettings, planSpread, type PodHost, type Spread } from "./spread.ts";

export interface VolumeSettings {
  /** Mount path in the container. */
  readonly mountPath: string;
  /** Size of the claim. */
  readonly storageGiB: number;
  /**
   * Access mode; few StorageClasses offer ReadWriteMany, with which the pods of a Deployment share the volume.
   *
   * @default ReadWriteOnce
   */
  readonly accessMode?: "ReadWriteOnce" | "ReadWriteMany" | "ReadWriteOncePod" | undefined;
  /** Whether it is mounted read-only. @default false */
  readonly readOnly?: boolean | undefined;
  /** Name of the claim, which then keeps its data if other names change. @default derived from the workload and the volume */
  readonly claimName?: string | undefined;
  /** StorageClass of the claim. @default the workload's, or else the cluster's */
  readonly className?: string | undefined;
  /** Whether it is retained when the service is deleted. @default true */
  readonly retain?: boolean | undefined;
  /** Whether the stack backs it up; a component on its own ignores this. */
  readonly backup?: boolean | string | object | undefined;
}

/** A volume, whose size and class can be known later. */
type PlannedVolume = Omit<VolumeSettings, "storageGiB" | "className"> & { readonly storageGiB: unknown };

/** Settings of a service that its plan needs. */
export interface WorkloadSettings extends ScaleSettings, Slice<ServiceKeys, "strategy?" | "resources?.{}"> {
  readonly placement?: PlacementSettings | undefined;
  readonly volumes?: Readonly<Record<string, PlannedVolume>> | undefined;
  readonly priority?: Priority | undefined;
  /** The workloads on whose node its pods run, as they share a claim. */
  readonly sameNodeAs?: readonly string[] | undefined;
  readonly versions?: Readonly<Record<string, VersionSettings>> | undefined;
}

export interface WorkloadPlan {
  readonly kind: WorkloadKind;
  /** Undefined for a DaemonSet. */
  readonly scale: Scale | undefined;
  /** Undefined if an autoscaler or the number of nodes determines it: setting it too would conflict with them. */
  readonly replicas: number | undefined;
  /** Number of pods that a drain can evict at the same time; undefined without a PodDisruptionBudget. */
  readonly budget: number | "25%" | undefined;
  /** Undefined for a DaemonSet, which has one pod on each host anyway, and for pods that must share a node. */
  readonly spread: Spread | undefined;
  /**
   * `replace`: the old pod stops before the new one starts, because they share a volume. ReadWriteOnce excludes other
   * hosts, but not another pod on the same host, and an application with a volume expects no second writer unless it says so.
   */
  readonly rollOut: "one-by-one" | "replace";
}

/** An autoscaler that a manifest or a chart has for the workload of a service. */
export interface OtherAutoscaler extends Scale {
  /** Whether they also have its PodDisruptionBudget: with two, no pod can be evicted. */
  readonly hasBudget: boolean;
}

/** @param hosts hosts that run pods; undefined: unknown */
export function planWorkload(
  settings: WorkloadSettings,
  hosts?: readonly PodHost[],
  other?: OtherAutoscaler,
): WorkloadPlan {
  const kind = settings.kind ?? "Deployment";
  const scale = scaleOf(settings);
  const shared = kind === "Deployment" && hasOneUser(settings.volumes) && settings.strategy !== "RollingUpdate";
  return {
    kind,
    scale,
    replicas: settings.autoscale === undefined && other === undefined ? scale?.minReplicas : undefined,
    budget: other?.hasBudget === true ? undefined : (budgetOf(kind, scale) ?? budgetOf(kind, other)),
    spread:
      settings.sameNodeAs === undefined
        ? scale && planSpread(scale.maxReplicas, settings.placement ?? {}, hosts)
        : undefined,
    rollOut: shared || settings.strategy === "Recreate" ? "replace" : "one-by-one",
  };
}

/** Whether any of the volumes is for one pod at a time. */
export function hasOneUser(volumes: WorkloadSettings["volumes"] = {}): boolean {
  return Object.values(volumes).some(({ accessMode }) => accessMode !== "ReadWriteMany");
}

interface RunningServices {
  readonly services: Readonly<Record<string, WorkloadSettings>>;
  readonly controlPlane: { readonly mode: "existing" } | { readonly mode: "kubeadm"; readonly local: boolean };
}

/** Warnings for valid settings of services. */
export function workloadWarnings({ services, controlPlane }: RunningServices): string[] {
  // All local hosts are processes of one machine, and fail together.
  if (controlPlane.mode === "kubeadm" && controlPlane.local) return [];
  const workloads = Object.entries(services).flatMap(([name, service]) =>
    workloadsOf(service).map(({ version, settings }) => ({ name, version, service: settings })),
  );
  return workloads.flatMap(({ name, version, service }) => {
    // Most applications are made for a single replica: only services that are known to support several get the advice to run two.
    if (
      serviceDefaults(service).replicas === 1 ||
      service.strategy === "Recreate" ||
      scaleOf(service)?.minReplicas !== 1
    )
      return [];
    const key = `quorum:services.${name}${version === undefined ? "" : `.versions.${version}`}`;
    const fix =
      Object.keys(service.volumes ?? {}).length > 0
        ? "additional pods would have separate volumes, so the application must replicate its data itself"
        : `set ${key}.${service.autoscale === undefined ? "replicas" : "autoscale.minReplicas"} to 2`;
    return [
      `${key} has one pod: it has no PodDisruptionBudget, which would block every drain of its host, so a drain or a host failure interrupts it; ${fix}`,
    ];
  });
}

/** Names of the objects of a service. A change of one replaces the object. */
export function workloadNames(name: string) {
  return {
    /** Name of the workload, its Service, ServiceAccount, autoscaler and PodDisruptionBudget. */
    name,
    config: `${name}-config`,
    secretEnv: `${name}-env`,
    secretFiles: `${name}-files`,
    /** Service that gives each pod of a StatefulSet its own DNS name. */
    peers: `${name}-peers`,
    /** Service of type LoadBalancer, if it is not the one inside the cluster. */
    outside: `${name}-outside`,
    /** Service at the ports of the hosts, and the Deployment that writes its addresses. */
    hosts: `${name}-hosts`,
    /** A Deployment's claim; those of a StatefulSet are `<volume>-<service>-<number>`. */
    claim: (volume: string) => `${name}-${volume}`,
    configPath: `/etc/${name}`,
    secretsPath: `/etc/${name}-secrets`,
  };
}

/** The claim that all pods of a service use for a volume; undefined if each pod of a StatefulSet has its own. */
export function sharedClaimOf(
  service: string,
  kind: WorkloadKind | undefined,
  volume: string,
  { claimName }: Pick<VolumeSettings, "claimName"> = {},
): string | undefined {
  return claimName ?? (kind === "StatefulSet" ? undefined : workloadNames(service).claim(volume));
}

/** Name of a volume within its pod; distinct from the volumes of config, secrets and /tmp. */
export const podVolumeName = (volume: string) => `volume-${volume}`;

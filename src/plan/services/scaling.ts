import type { ServiceKeys, Slice } from "../../config/schema/slice.ts";
import { serviceDefaults } from "./service-defaults.ts";

/** The kind of object that runs a workload's pods. */
export type WorkloadKind = "Deployment" | "StatefulSet" | "DaemonSet";

/** Limits and targets of a HorizontalPodAutoscaler. */
export interface AutoscaleSettings {
  /** Minimum number of replicas. @default 2 */
  readonly minReplicas?: number | undefined;
  /** Maximum number of replicas. */
  readonly maxReplicas: number;
  /** Target average CPU utilization, in percent of the request. @default 70, when memoryPercent is not given either */
  readonly cpuPercent?: number | undefined;
  /** Target average memory utilization, in percent of the request. @default not used */
  readonly memoryPercent?: number | undefined;
  /**
   * Scale-in stabilization window: seconds for which fewer pods must have been enough before any is removed.
   *
   * @default 300 (Kubernetes' own)
   */
  readonly scaleInSeconds?: number | undefined;
}

/** Settings of a service that determine how many pods it has. */
export interface ScaleSettings extends Slice<ServiceKeys, "kind?" | "replicas?"> {
  /** Set for applications that follow the sample app's conventions, whose replicas share their work. */
  readonly role?: string | undefined;
  readonly autoscale?: AutoscaleSettings | undefined;
  readonly volumes?: Readonly<Record<string, unknown>> | undefined;
}

/** Minimum and maximum number of pods of a service. */
export interface Scale {
  /** Fewest pods that it runs. */
  readonly minReplicas: number;
  /** Most pods that it runs. */
  readonly maxReplicas: number;
}

const defaultMinReplicas = 2;
/** Number of pods from which one at a time is slow: a quarter of them is two or more. */
const manyPods = 8;

/**
 * Number of replicas of a service; undefined for a DaemonSet, where it depends on the nodes.
 *
 * By default a service with volumes has one replica. Volumes
 * of a Deployment are ReadWriteOnce, and shared by pods that replace each other. The pods of a StatefulSet each have their
 * own: two pods of an application without replication are two databases, and each connection reaches one or the other.
 */
export function scaleOf(settings: ScaleSettings): Scale | undefined {
  const { kind, autoscale, volumes = {} } = settings;
  if (kind === "DaemonSet") return undefined;
  if (autoscale !== undefined)
    return { minReplicas: autoscale.minReplicas ?? defaultMinReplicas, maxReplicas: autoscale.maxReplicas };
  const replicas = settings.replicas ?? (Object.keys(volumes).length > 0 ? 1 : serviceDefaults(settings).replicas);
  // A paused service keeps the quota, the claim and the backup of one pod.
  return { minReplicas: replicas, maxReplicas: Math.max(1, replicas) };
}

/** Whether the pods of a service connect to each other: those of an unknown image in a StatefulSet form a cluster. */
export function hasPeers(settings: ScaleSettings): boolean {
  return (
    serviceDefaults(settings).formsCluster &&
    settings.kind === "StatefulSet" &&
    (scaleOf(settings)?.maxReplicas ?? 1) > 1
  );
}

/**
 * Number of pods that a drain can evict at the same time; undefined if no PodDisruptionBudget can be met.
 *
 * One pod at a time, so that an eviction is always possible and never removes all; with many pods a quarter (rounded up
 * by Kubernetes), or upgrading a large cluster would take a day. A StatefulSet's pods are parts of one whole, often a
 * quorum: always one at a time. Set as maxUnavailable, not minAvailable, because an autoscaler may change the number of
 * pods. With one pod, a budget either blocks every drain of its host or protects nothing.
 *
 * @see https://kubernetes.io/docs/tasks/run-application/configure-pdb/#rounding-logic-when-specifying-percentages
 */
export function budgetOf(kind: WorkloadKind, scale: Scale | undefined): number | "25%" | undefined {
  if (scale === undefined || scale.minReplicas < 2) return undefined;
  return kind === "Deployment" && scale.minReplicas >= manyPods ? "25%" : 1;
}

/** An autoscaler's target metrics, in percent of the requests. */
export function scaleMetrics(
  autoscale: AutoscaleSettings,
): { readonly name: "cpu" | "memory"; readonly percent: number }[] {
  const { memoryPercent } = autoscale;
  const cpuPercent = autoscale.cpuPercent ?? (memoryPercent === undefined ? 70 : undefined);
  return [
    ...(cpuPercent === undefined ? [] : [{ name: "cpu" as const, percent: cpuPercent }]),
    ...(memoryPercent === undefined ? [] : [{ name: "memory" as const, percent: memoryPercent }]),
  ];
}

/** Annotation of an object that `scale`, `job suspend` or `maintenance on` has changed: who did so, when, and to what. */
export const overrideAnnotation = "quorum.dev/override";

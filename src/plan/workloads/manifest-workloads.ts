import type { ContainerLimits } from "../manifests/index.ts";
import { type ManifestSource, type AppNamespaceRole, objectsOf, podsOf } from "../calls/index.ts";
import { type ChartObject, isBuiltIn, parseQuantity } from "../objects/index.ts";
import { type RunTimes, scheduleProblem, timeZoneProblem } from "../jobs/index.ts";
import type { Scale } from "../services/index.ts";
import { requestsOfContainer } from "./default-requests.ts";
import { customWorkloads } from "./custom-workloads.ts";
import type { StackWorkload } from "./workloads.ts";

/** The fields of a workload's or a claim's spec that are used here. */
export interface ManifestSpec {
  readonly ordinals?: { readonly start?: number };
  readonly storageClassName?: string;
  readonly replicas?: number;
  readonly parallelism?: number;
  readonly schedule?: string;
  readonly timeZone?: string;
  readonly startingDeadlineSeconds?: number;
  readonly activeDeadlineSeconds?: number;
  readonly jobTemplate?: { readonly spec?: ManifestSpec };
  readonly resources?: { readonly requests?: { readonly storage?: string } };
  readonly volumeClaimTemplates?: readonly {
    readonly metadata: { readonly name: string };
    readonly spec?: ManifestSpec;
  }[];
}

/**
 * Workloads and PersistentVolumeClaims among the objects of a manifest or a chart, and those that operators create for its custom resources.
 *
 * @param namespaceRoleOf purpose of a namespace; undefined if it is not one of the services' namespaces
 */
export function manifestWorkloads(
  source: ManifestSource,
  namespaceRoleOf: (namespace: string) => AppNamespaceRole | undefined,
  limits?: ContainerLimits,
): StackWorkload[] {
  const { page = true } = source;
  return objectsOf(source).flatMap((object) => {
    const { kind, metadata } = object;
    const { name, namespace = "" } = metadata;
    const identity = {
      source: "addition",
      kind,
      name,
      service: name,
      page,
      namespace,
      place: namespaceRoleOf(namespace),
    } as const;
    const operated = isBuiltIn(object) || podsOf(object) !== undefined ? [] : customWorkloads(object["spec"], limits);
    return [...ownWorkload(object, limits), ...operated].map((item) => ({
      ...identity,
      ...item,
    }));
  });
}

type Requests = Pick<StackWorkload, "scale" | "times" | "containers" | "claimsGiB">;

function ownWorkload(object: ChartObject, limits?: ContainerLimits): Requests[] {
  const { kind } = object;
  const spec = (object["spec"] ?? {}) as ManifestSpec;
  const pods = podsOf(object);
  const claims =
    kind === "PersistentVolumeClaim" ? [spec] : (spec.volumeClaimTemplates ?? []).map((template) => template.spec);
  if (pods === undefined && (claims.length === 0 || !isBuiltIn(object))) return [];
  const { containers = [], initContainers = [] } = pods?.spec ?? {};
  return [
    {
      scale: scaleOf(kind, spec),
      times: kind === "CronJob" ? timesOf(spec) : undefined,
      containers: [...containers, ...initContainers].map((item) => requestsOfContainer(item, limits)),
      claimsGiB: claims.map((claim) => storageOf(claim)),
    },
  ];
}

function scaleOf(kind: string, spec: ManifestSpec): Scale | undefined {
  if (kind === "DaemonSet") return undefined;
  const replicas = spec.replicas ?? spec.parallelism ?? spec.jobTemplate?.spec?.parallelism ?? 1;
  return { minReplicas: replicas, maxReplicas: replicas };
}

/** Deadlines of a CronJob without its own, after which its last success counts as too old. */
const assumedDeadlines = { startingDeadlineSeconds: 200, activeDeadlineSeconds: 12 * 3600 };

/** @returns undefined for a schedule or a time zone that Kubernetes rejects */
function timesOf({ schedule = "", timeZone = "Etc/UTC", startingDeadlineSeconds, jobTemplate }: ManifestSpec) {
  if (timeZoneProblem(timeZone) !== undefined || scheduleProblem(schedule, timeZone) !== undefined) return undefined;
  const times: RunTimes = {
    schedule,
    timeZone,
    startingDeadlineSeconds: startingDeadlineSeconds ?? assumedDeadlines.startingDeadlineSeconds,
    activeDeadlineSeconds: jobTemplate?.spec?.activeDeadlineSeconds ?? assumedDeadlines.activeDeadlineSeconds,
  };
  return times;
}

/** The size of a claim in GiB. */
export function storageOf({ resources }: ManifestSpec = {}): number {
  return Math.ceil((parseQuantity(resources?.requests?.storage) ?? 0) / 2 ** 30);
}

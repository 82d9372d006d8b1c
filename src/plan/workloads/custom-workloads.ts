import type { ContainerLimits } from "../manifests/index.ts";
import { type ContainerRequests, type Mapping, parseQuantity } from "../objects/index.ts";
import type { Scale } from "../services/index.ts";
import { isMapping } from "../util/index.ts";
import { defaultRequests, requestsOfContainer } from "./default-requests.ts";

/** Pods and volumes that an operator creates for a custom resource. */
export interface CustomWorkload {
  readonly scale: Scale;
  readonly containers: readonly ContainerRequests[];
  readonly claimsGiB: readonly number[];
}

/**
 * Fields in which operators specify the number of pods: `instances` of CloudNativePG, `count` of Elasticsearch,
 * `members` of MongoDB.
 */
const countFields = ["replicas", "instances", "count", "members"];
const sizeField = /(size|storage|capacity)$/i;
/** Sizes with such names are not of volumes, such as `retentionSize` and `cacheSize`. */
const noVolume = /(max|min|shm|retention|memory|buffer|cache|segment)/i;

/**
 * The workloads of a custom resource, by the field names that most operators use. Each mapping with a number of pods is one; resources and
 * sizes outside of them belong to the whole.
 */
export function customWorkloads(spec: unknown, limits?: ContainerLimits): CustomWorkload[] {
  const found = partOf(spec, limits);
  const all = [...(found.own.length > 0 ? [workloadOf(1, found.own)] : []), ...found.workloads];
  return all.map((item) => (item.containers.length > 0 ? item : { ...item, containers: [defaultRequests(limits)] }));
}

type Need = { readonly container: ContainerRequests } | { readonly claimGiB: number };

interface Part {
  /** Without a number of pods of their own. */
  readonly own: readonly Need[];
  readonly workloads: readonly CustomWorkload[];
}

function partOf(value: unknown, limits?: ContainerLimits): Part {
  if (Array.isArray(value)) return joined(value.map((item) => partOf(item, limits)));
  if (!isMapping(value)) return { own: [], workloads: [] };
  const below = joined(Object.entries(value).map(([name, field]) => fieldOf(name, field, limits)));
  const replicas = countFields.map((name) => value[name]).find((count) => typeof count === "number");
  return replicas === undefined ? below : { own: [], workloads: [workloadOf(replicas, below.own), ...below.workloads] };
}

function fieldOf(name: string, field: unknown, limits?: ContainerLimits): Part {
  if (name === "resources" && isMapping(field)) return { own: requestsOfResources(field, limits), workloads: [] };
  const bytes = typeof field === "string" && sizeField.test(name) && !noVolume.test(name) ? parseQuantity(field) : 0;
  return bytes !== undefined && bytes >= 2 ** 20
    ? { own: [{ claimGiB: Math.ceil(bytes / 2 ** 30) }], workloads: [] }
    : partOf(field, limits);
}

/** The resources of a container, or those of a PersistentVolumeClaim. */
function requestsOfResources(resources: Mapping, defaults?: ContainerLimits): Need[] {
  const { requests = {}, limits = {} } = resources as Readonly<Record<string, Mapping | undefined>>;
  const storage = parseQuantity(requests["storage"]);
  if (storage !== undefined) return [{ claimGiB: Math.ceil(storage / 2 ** 30) }];
  const isContainer = [requests, limits].some((amounts) => "cpu" in amounts || "memory" in amounts);
  return isContainer ? [{ container: requestsOfContainer({ resources }, defaults) }] : [];
}

function workloadOf(replicas: number, needs: readonly Need[]): CustomWorkload {
  const containers = needs.flatMap((need) => ("container" in need ? [need.container] : []));
  return {
    scale: { minReplicas: replicas, maxReplicas: replicas },
    containers,
    claimsGiB: needs.flatMap((need) => ("claimGiB" in need ? [need.claimGiB] : [])),
  };
}

function joined(parts: readonly Part[]): Part {
  return { own: parts.flatMap(({ own }) => own), workloads: parts.flatMap(({ workloads }) => workloads) };
}

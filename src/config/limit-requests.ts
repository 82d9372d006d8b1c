import { type Mapping, parseQuantity } from "../plan/objects/index.ts";
import { isMapping, mapOf, mapValues } from "../plan/util/index.ts";

const ownKeys = { cpu: "cpuMillis", memory: "memoryMiB" } as const;

/**
 * Services or jobs in which each of Kubernetes' `limits` without a request is the request too, as in Kubernetes.
 *
 * @param section as in the stack file
 */
export function withRequestsOfLimits(section: unknown): unknown {
  return isMapping(section) ? mapValues(section, (item) => inWorkload(item, [])) : section;
}

/** @param inherited the resources whose requests it would get: those of its service */
function inWorkload(given: unknown, inherited: readonly unknown[]): unknown {
  if (!isMapping(given)) return given;
  const { resources, container, pod, versions } = given;
  const above = [resources, ...inherited];
  // A container without an image runs the service's process, with its resources.
  const inContainer = (item: unknown) => withRequests(item, mapOf(item)["image"] === undefined ? above : []);
  const inList = (value: unknown, field: string) =>
    Array.isArray(value) && ["containers", "initContainers"].includes(field) ? value.map(inContainer) : value;
  return {
    ...mapOf(withRequests(given, inherited)),
    ...(container !== undefined && { container: inContainer(container) }),
    ...(isMapping(pod) && { pod: mapValues(pod, inList) }),
    ...(isMapping(versions) && { versions: mapValues(versions, (item) => inWorkload(item, above)) }),
  };
}

function withRequests(owner: unknown, inherited: readonly unknown[]): unknown {
  const { resources } = mapOf(owner);
  if (!isMapping(resources) || !isMapping(resources["requests"] ?? {})) return owner;
  const limits = mapOf(resources["limits"]);
  const unrequested = Object.entries(ownKeys).flatMap(([name, ownKey]): [string, unknown][] => {
    const isRequested = (item: Mapping) => (item[ownKey] ?? mapOf(item["requests"])[name]) !== undefined;
    const lacksRequest =
      parseQuantity(limits[name]) !== undefined && ![resources, ...inherited].map(mapOf).some(isRequested);
    return lacksRequest ? [[name, limits[name]]] : [];
  });
  if (unrequested.length === 0) return owner;
  const requests = { ...mapOf(resources["requests"]), ...Object.fromEntries(unrequested) };
  return { ...mapOf(owner), resources: { ...resources, requests } };
}

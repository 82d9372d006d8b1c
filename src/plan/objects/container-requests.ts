import { listOf } from "../util/index.ts";
import { isPlainMapping, type Mapping, valueAtPath } from "./merge.ts";
import type { PodChanges } from "./pod.ts";
import { parseQuantity } from "./quantity.ts";

/** Resource requests and limits of a container. */
export interface ContainerRequests {
  readonly cpuMillis: number;
  readonly cpuLimitMillis?: number | undefined;
  readonly memoryMiB: number;
  /** Memory limit. @default memoryMiB */
  readonly memoryLimitMiB?: number | undefined;
  readonly ephemeralMiB: number;
}

/** Defaults for an added container that has its own image and sets no resources. */
const byDefault: ContainerRequests = { cpuMillis: 100, memoryMiB: 128, ephemeralMiB: 256 };

/**
 * The resources of each container of a pod, with the settings of `pod` and `container` applied. Init containers are
 * included, although they end before the others start: limits for all pods need headroom, not precision.
 *
 * @param own resources of the service's main container
 */
export function containerRequests(
  own: ContainerRequests,
  { pod = {}, container = {} }: PodChanges,
): ContainerRequests[] {
  const main = withResources(own, container);
  const added = [...listOf(pod["initContainers"]), ...listOf(pod["containers"])].filter(isPlainMapping);
  return [main, ...added.map((item) => withResources(item["image"] === undefined ? main : byDefault, item))];
}

function withResources(needs: ContainerRequests, { resources }: Mapping): ContainerRequests {
  const quantityOf = (part: string, name: string) => parseQuantity(valueAtPath(resources, `${part}.${name}`));
  const max = (name: string, unit: number, otherwise: number) => {
    const amounts = [quantityOf("requests", name), quantityOf("limits", name)].filter((amount) => amount !== undefined);
    return amounts.length === 0 ? otherwise : Math.ceil(Math.max(...amounts) / unit);
  };
  const cpu = quantityOf("requests", "cpu");
  const cpuLimit = quantityOf("limits", "cpu");
  return {
    cpuMillis: cpu === undefined ? needs.cpuMillis : Math.ceil(cpu * 1000),
    cpuLimitMillis: cpuLimit === undefined ? needs.cpuLimitMillis : Math.ceil(cpuLimit * 1000),
    memoryMiB: max("memory", 2 ** 20, Math.max(needs.memoryMiB, needs.memoryLimitMiB ?? 0)),
    ephemeralMiB: max("ephemeral-storage", 2 ** 20, needs.ephemeralMiB),
  };
}

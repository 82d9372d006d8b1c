import { listOf } from "../util/index.ts";
import { isPlainMapping, type Mapping, valueAtPath } from "./merge.ts";
import type { PodChanges } from "./pod.ts";
import { parseQuantity } from "./quantity.ts";

/** Resource requests and limits of a container. */
export interface ContainerNeeds {
  readonly cpuMillis: number;
  readonly cpuLimitMillis?: number | undefined;
  readonly memoryMiB: number;
  /** Memory limit. @default memoryMiB */
  readonly memoryLimitMiB?: number | undefined;
  readonly ephemeralMiB: number;
}

/** Defaults for an added container that has its own image and sets no resources. */
const byDefault: ContainerNeeds = { cpuMillis: 100, memoryMiB: 128, ephemeralMiB: 256 };

/**
 * The resources of each container of a pod, with the settings of `pod` and `container` applied. Init containers are
 * included, although they end before the others start: limits for all pods need headroom, not precision.
 *
 * @param own resources of the service's main container
 */
export function containerNeeds(own: ContainerNeeds, { pod = {}, container = {} }: PodChanges): ContainerNeeds[] {
  const main = withResources(own, container);
  const added = [...listOf(pod["initContainers"]), ...listOf(pod["containers"])].filter(isPlainMapping);
  return [main, ...added.map((one) => withResources(one["image"] === undefined ? main : byDefault, one))];
}

function withResources(needs: ContainerNeeds, { resources }: Mapping): ContainerNeeds {
  const said = (part: string, name: string) => parseQuantity(valueAtPath(resources, `${part}.${name}`));
  const most = (name: string, unit: number, otherwise: number) => {
    const amounts = [said("requests", name), said("limits", name)].filter((amount) => amount !== undefined);
    return amounts.length === 0 ? otherwise : Math.ceil(Math.max(...amounts) / unit);
  };
  const cpu = said("requests", "cpu");
  const cpuLimit = said("limits", "cpu");
  return {
    cpuMillis: cpu === undefined ? needs.cpuMillis : Math.ceil(cpu * 1000),
    cpuLimitMillis: cpuLimit === undefined ? needs.cpuLimitMillis : Math.ceil(cpuLimit * 1000),
    memoryMiB: most("memory", 2 ** 20, Math.max(needs.memoryMiB, needs.memoryLimitMiB ?? 0)),
    ephemeralMiB: most("ephemeral-storage", 2 ** 20, needs.ephemeralMiB),
  };
}

import { type Container, type PodTemplate, withContainers } from "../calls/index.ts";
import { parseQuantity } from "../objects/index.ts";
import type { StackKeys } from "../../config/schema/slice.ts";

/** Limits of containers without their own, which `quorum:security` sets. */
export type ContainerLimits = Readonly<StackKeys["security"]["containerLimits"]>;

/** The limits that the LimitRange gives to a container without its own. */
export function defaultLimits({ memoryMiB = 256, ephemeralMiB = 256 }: ContainerLimits = {}) {
  return { cpuMillis: 1000, memoryMiB, ephemeralMiB };
}

export function withLimitsAboveRequests(pods: PodTemplate, limits?: ContainerLimits): PodTemplate {
  return { ...pods, spec: withContainers(pods, (container) => withRaisedLimits(container, limits)) };
}

/** Sets twice the request as a limit where the default one is below it: Kubernetes would reject the container. */
export function withRaisedLimits<Item extends Pick<Container, "resources">>(
  container: Item,
  limits?: ContainerLimits,
): Item {
  const { cpuMillis, memoryMiB, ephemeralMiB } = defaultLimits(limits);
  const defaults = [
    { name: "cpu", amount: cpuMillis, unit: "m" },
    { name: "memory", amount: memoryMiB, unit: "Mi" },
    { name: "ephemeral-storage", amount: ephemeralMiB, unit: "Mi" },
  ];
  const { requests = {}, limits: own = {} } = container.resources ?? {};
  const raised = defaults.flatMap(({ name, amount, unit }) => {
    const requested = Math.round((parseQuantity(requests[name]) ?? 0) / (parseQuantity(`1${unit}`) ?? 1));
    return own[name] === undefined && requested > amount ? [[name, `${2 * requested}${unit}`] as const] : [];
  });
  if (raised.length === 0) return container;
  return { ...container, resources: { ...container.resources, limits: { ...own, ...Object.fromEntries(raised) } } };
}

import type { Slice, StackKeys } from "../../config/schema/slice.ts";
import { type HostSettings, isNode } from "../control-plane/layout/index.ts";
import type { ResourceSettings } from "../services/index.ts";
import { oneProblem, type Problem } from "../util/index.ts";

/** Traefik's requests and limits, with all defaults applied. */
export type TraefikResources = { readonly [Key in keyof ResourceSettings]-?: number };

type HostSize = Pick<HostSettings, "cpus" | "memoryMiB" | "diskGiB">;

/** Settings of a stack that determine Traefik's resources. */
export interface TraefikSizing {
  readonly ingress: Slice<StackKeys["ingress"], "controller" | "replicas?" | "expose?.hostPorts?" | "resources?">;
  readonly controlPlane:
    | { readonly mode: "existing" }
    | { readonly mode: "kubeadm"; readonly hosts: Readonly<Record<string, HostSize & Pick<HostSettings, "role">>> };
}

const key = "quorum:ingress.resources";
/** The size that a node counts as if the stack file has none. */
const unknownNode = { cpus: 2, memoryMiB: 4096, diskGiB: 40 } as const;
/** Memory limit of the sidecar for tenants. */
const sidecarMiB = 256;

/**
 * Traefik's resources on these nodes. By default it can use half of the smallest one's cores, a quarter of its memory, and a twentieth of
 * its disk. Sizes count in whole GiB, so that another server of the same type restarts no pod.
 */
export function traefikResources(given: ResourceSettings = {}, nodes: readonly HostSize[] = []): TraefikResources {
  const smallest = (size: keyof HostSize): number =>
    Math.min(...(nodes.length === 0 ? [unknownNode] : nodes).map((node) => node[size] ?? unknownNode[size]));
  const cpuMillis = given.cpuMillis ?? Math.min(50, given.cpuLimitMillis ?? Infinity);
  const memoryMiB = given.memoryMiB ?? Math.min(128, given.memoryLimitMiB ?? Infinity);
  return {
    cpuMillis,
    cpuLimitMillis: given.cpuLimitMillis ?? Math.max(1000, 2 * cpuMillis, 500 * smallest("cpus")),
    memoryMiB,
    memoryLimitMiB: given.memoryLimitMiB ?? Math.max(512, memoryMiB, 256 * Math.round(smallest("memoryMiB") / 1024)),
    ephemeralMiB: given.ephemeralMiB ?? 1024 * Math.max(2, Math.floor(smallest("diskGiB") / 20)),
  };
}

/** Traefik's pods, as a quota counts them. */
export interface TraefikPods {
  readonly resources: TraefikResources;
  /** Their number while each has a new pod beside it. */
  readonly pods: number;
  /** The sum of their memory limits. */
  readonly memoryMiB: number;
}

/** The stack's Traefik; undefined if it has none. */
export function planTraefikPods({ ingress, controlPlane }: TraefikSizing): TraefikPods | undefined {
  if (ingress.controller !== "traefik") return undefined;
  const hosts = controlPlane.mode === "kubeadm" ? Object.values(controlPlane.hosts) : [];
  const nodes = hosts.filter(({ role }) => isNode(role));
  const pods = 2 * (ingress.expose?.hostPorts === true ? nodes.length : (ingress.replicas ?? 2));
  const resources = traefikResources(ingress.resources, nodes);
  return { resources, pods, memoryMiB: pods * (resources.memoryLimitMiB + sidecarMiB) };
}

export function traefikResourceProblems({ controller, resources }: TraefikSizing["ingress"]): Problem[] {
  if (resources === undefined) return [];
  if (controller !== "traefik")
    return oneProblem(key, {
      value: "set",
      rule: `it only configures Traefik, and controller is ${controller}`,
      fix: "remove it, and configure that controller",
    });
  const pairs = [
    ["cpuLimitMillis", resources.cpuMillis, "m"],
    ["memoryLimitMiB", resources.memoryMiB, "Mi"],
  ] as const;
  return pairs.flatMap(([limitKey, request = 0, unit]) => {
    const limit = resources[limitKey] ?? Infinity;
    if (limit >= request) return [];
    return oneProblem(`${key}.${limitKey}`, {
      value: `${limit}${unit}`,
      rule: `it must be at least the request, ${request}${unit}`,
      fix: "raise the limit, or lower the request",
    });
  });
}

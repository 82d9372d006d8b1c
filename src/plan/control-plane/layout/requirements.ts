import type { HostSettings, KubeadmSettings } from "./host-settings.ts";
import type { Placement } from "./failure-impact.ts";
import { oneProblem, type Problem } from "../../util/index.ts";

/** Minimum and recommended resources of a machine. */
export interface Requirement {
  readonly host: string;
  readonly cpus: Amount;
  readonly memoryMiB: Amount;
  readonly diskGiB: Amount;
  /** Reserved for the system and Kubernetes itself; undefined where the machine's size is not given. */
  readonly reserved: { readonly cpuMillis: number; readonly memoryMiB: number } | undefined;
  /** What is left for pods. */
  readonly allocatable: { readonly cpuMillis: number; readonly memoryMiB: number } | undefined;
}

interface Amount {
  readonly least: number;
  /** The recommended amount. */
  readonly usual: number;
}

/**
 * For a host with etcd: the original values of the production guide, and etcd's hardware page.
 *
 * @see https://etcd.io/docs/v3.6/op-guide/hardware/
 */
const etcdRequirements = {
  cpus: { least: 2, usual: 4 },
  memoryMiB: { least: 2048, usual: 8192 },
  diskGiB: { least: 8, usual: 20 },
};
/**
 * For a control-plane host without etcd.
 *
 * @see https://kubernetes.io/docs/setup/production-environment/tools/kubeadm/install-kubeadm/
 */
const controlPlaneRequirements = {
  cpus: { least: 2, usual: 2 },
  memoryMiB: { least: 2048, usual: 4096 },
  diskGiB: { least: 10, usual: 20 },
};
const workerRequirements = {
  cpus: { least: 1, usual: 2 },
  memoryMiB: { least: 1024, usual: 4096 },
  diskGiB: { least: 10, usual: 40 },
};
/** Minimum memory eviction threshold: the kubelet's own default. */
const evictionMiB = 100;
const gibibyte = 1024;
/** A machine with less than 1 GiB has a fixed reservation. */
export const smallMachine = { belowMiB: gibibyte, reservedMiB: 255 };

/**
 * Share of a machine's memory that is reserved, by its size: a quarter of the first 4 GiB, and so on.
 *
 * @see https://cloud.google.com/kubernetes-engine/docs/concepts/plan-node-sizes
 */
export const memorySteps: readonly (readonly [upToMiB: number, share: number])[] = [
  [4 * gibibyte, 0.25],
  [8 * gibibyte, 0.2],
  [16 * gibibyte, 0.1],
  [128 * gibibyte, 0.06],
  [Infinity, 0.02],
];
/** The same for CPU, in millicores. */
export const cpuSteps: readonly (readonly [upToMillis: number, share: number])[] = [
  [1000, 0.06],
  [2000, 0.01],
  [4000, 0.005],
  [Infinity, 0.0025],
];

/** The CPU requests of two static pods: a little more than they use in a small cluster, or kubeadm's own. */
export function controllerCpuMillis({
  requestsMeasuredUse,
}: KubeadmSettings): Record<"kube-controller-manager" | "kube-scheduler", number> {
  return requestsMeasuredUse === true
    ? { "kube-controller-manager": 50, "kube-scheduler": 25 }
    : { "kube-controller-manager": 200, "kube-scheduler": 100 };
}

/** Resource requirements of each host. */
export function requirementsOf(
  placements: readonly Placement[],
  hosts: Readonly<Record<string, HostSettings>>,
): Requirement[] {
  return placements.map((placement) => {
    const { cpus, memoryMiB } = hosts[placement.host] ?? {};
    const reserved = cpus === undefined || memoryMiB === undefined ? undefined : reservedOf(cpus, memoryMiB);
    return {
      host: placement.host,
      ...requestsOf(placement),
      reserved,
      allocatable: reserved && {
        cpuMillis: (cpus ?? 0) * 1000 - reserved.cpuMillis,
        memoryMiB: (memoryMiB ?? 0) - reserved.memoryMiB - evictionOf(memoryMiB ?? 0),
      },
    };
  });
}

/** Machines that are too small for their role. */
export function requirementProblems(
  placements: readonly Placement[],
  hosts: Readonly<Record<string, HostSettings>>,
): Problem[] {
  return placements.flatMap((placement) => {
    const inputs = requestsOf(placement);
    return (["cpus", "memoryMiB", "diskGiB"] as const).flatMap((resource): Problem[] => {
      const has = hosts[placement.host]?.[resource];
      if (has === undefined || has >= inputs[resource].least) return [];
      return oneProblem(`quorum:controlPlane.hosts.${placement.host}.${resource}`, {
        value: has,
        rule: `${partOf(placement)} needs at least ${inputs[resource].least}, typically ${inputs[resource].usual}`,
        fix: `use a larger machine${placements.length > 1 ? ", or set role: worker" : ""}`,
      });
    });
  });
}

export function reservedOf(cpus: number, memoryMiB: number): { cpuMillis: number; memoryMiB: number } {
  const memory = memoryMiB < smallMachine.belowMiB ? smallMachine.reservedMiB : stepwise(memoryMiB, memorySteps);
  return { cpuMillis: upward(stepwise(cpus * 1000, cpuSteps)), memoryMiB: upward(memory) };
}

/** Memory eviction threshold: one percent, as a large machine uses up a fixed amount too fast. */
export function evictionOf(memoryMiB: number): number {
  return Math.max(evictionMiB, Math.ceil(memoryMiB / 100));
}

/** Rounds up to the next integer, ignoring floating-point errors. */
function upward(amount: number): number {
  return Math.ceil(amount - 1e-9);
}

function stepwise(amount: number, steps: readonly (readonly [number, number])[]): number {
  let sum = 0;
  let from = 0;
  for (const [upTo, share] of steps) {
    sum += Math.max(0, Math.min(amount, upTo) - from) * share;
    from = upTo;
  }
  return sum;
}

/** Every additional member or API server on a host needs the same amount again. */
function requestsOf(placement: Placement): Pick<Requirement, "cpus" | "memoryMiB" | "diskGiB"> {
  const { etcd, events, apiServers } = placement;
  if (etcd + events + apiServers === 0) return workerRequirements;
  const times = Math.max(1, etcd + events, apiServers);
  const base = etcd + events > 0 ? etcdRequirements : controlPlaneRequirements;
  const scaled = ({ least, usual }: Amount) => ({ least: least * times, usual: usual * times });
  return { cpus: base.cpus, memoryMiB: scaled(base.memoryMiB), diskGiB: scaled(base.diskGiB) };
}

function partOf({ etcd, apiServers }: Placement): string {
  if (etcd > 0) return `a host with ${etcd === 1 ? "an etcd member" : `${etcd} etcd members`}`;
  return apiServers > 0 ? "a control-plane host" : "a worker";
}

import { reservedByHand } from "../control-plane/hardening/index.ts";
import {
  type ControlPlanePlan,
  evictionOf,
  type KubeadmSettings,
  type Placement,
  reservedOf,
  controllerCpuMillis,
} from "../control-plane/layout/index.ts";
import { mapOf } from "../util/index.ts";
import { eachResource, parseRequests, type Requests, totalOf } from "./requests.ts";

/** The measured size of a machine. */
export interface Machine {
  readonly cpus: number;
  readonly memoryMiB: number;
  readonly diskGiB?: number | undefined;
  /** Whether its node has no taint of the control plane; undefined if it is not a node yet. */
  readonly isUntainted?: boolean;
}

/** What a node has left for the stack, after the reservations and Kubernetes' own pods on it. */
export interface HostRoom extends Requests {
  readonly name: string;
  readonly diskGiB: number | undefined;
  /** Whether it accepts pods without tolerations. */
  readonly takesPods: boolean;
  /** Whether the requests of other stacks are subtracted too. @default false */
  readonly isShared?: boolean;
}

/**
 * The room on each node. It is computed from the stack's reservations, as a node's `allocatable` would keep `up` from lowering them.
 *
 * @param machines by name, including nodes that are not in the stack file
 * @returns undefined unless the size of every host that takes pods is known
 */
export function hostRooms(
  settings: KubeadmSettings,
  plan: ControlPlanePlan,
  machines: ReadonlyMap<string, Machine>,
): HostRoom[] | undefined {
  const rooms: HostRoom[] = [];
  for (const host of plan.hosts) {
    const { name, schedulable, keepsTaints = false } = host;
    const [given, machine] = [settings.hosts[name], machines.get(name)];
    const isTainted = (given?.taints ?? []).some(({ effect }) => effect !== "PreferNoSchedule");
    const takesPods = !isTainted && (schedulable || (keepsTaints && machine?.isUntainted === true));
    const { cpus = 0, memoryMiB = 0 } = machine ?? given ?? {};
    if (takesPods && (cpus === 0 || memoryMiB === 0)) return undefined;
    const taken = totalOf([
      ...reservations(reservedByHand(settings, host), given?.cpus ?? cpus, given?.memoryMiB ?? memoryMiB),
      ...plan.placements.filter((placement) => placement.host === name).map((each) => staticPods(each, settings)),
      { cpuMillis: settings.kubeProxyCpuMillis ?? 0, memoryMiB: 0 },
    ]);
    const size = { cpuMillis: cpus * 1000, memoryMiB };
    const room = eachResource((resource) => Math.max(0, size[resource] - taken[resource]));
    rooms.push({ name, takesPods, diskGiB: given?.diskGiB ?? machine?.diskGiB, ...room });
  }
  for (const [name, { cpus, memoryMiB, diskGiB, isUntainted = false }] of machines)
    if (settings.hosts[name] === undefined)
      rooms.push({ name, takesPods: isUntainted, diskGiB, cpuMillis: cpus * 1000, memoryMiB });
  return rooms;
}

/** What the platform uses on a single server, rounded up; see tools/bench/README.md. */
const platformMiB = 1200;
/** A lower limit keeps many apps from starting. */
const leastServiceMiB = 512;

/**
 * The highest memory limit for a new stack's services: what the platform leaves on the smallest server. With it, a leak ends in its own
 * container before the server runs out of memory. A stack that yields gets half.
 *
 * @param sizesMiB the memory of each server
 * @returns undefined without a server
 */
export function serviceMemoryMiB(sizesMiB: readonly number[], yields: boolean): number | undefined {
  if (sizesMiB.length === 0) return undefined;
  const size = Math.min(...sizesMiB);
  const left = size - totalOf(reservations(undefined, 0, size)).memoryMiB - platformMiB;
  return Math.max(leastServiceMiB, 256 * Math.floor(left / (yields ? 512 : 256)));
}

function reservations(
  byHand: Readonly<Record<string, unknown>> | undefined,
  cpus: number,
  memoryMiB: number,
): Requests[] {
  if (byHand === undefined) return [reservedOf(cpus, memoryMiB), { cpuMillis: 0, memoryMiB: evictionOf(memoryMiB) }];
  const eviction = { memory: mapOf(byHand["evictionHard"])["memory.available"] };
  return [byHand["kubeReserved"], byHand["systemReserved"], eviction].map((list) => parseRequests(list));
}

/** The requests in kubeadm's manifests. */
function staticPods(
  { etcd, events, apiServers, controllerManagers, schedulers }: Placement,
  settings: KubeadmSettings,
): Requests {
  const { "kube-controller-manager": ofManager, "kube-scheduler": ofScheduler } = controllerCpuMillis(settings);
  return {
    cpuMillis: 250 * apiServers + ofManager * controllerManagers + ofScheduler * schedulers + 100 * (etcd + events),
    memoryMiB: 100 * (etcd + events),
  };
}

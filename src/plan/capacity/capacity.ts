import { list, type PlanFormat, planTable, type Problem, problemAt, sum } from "../util/index.ts";
import type { HostRoom } from "./host-room.ts";
import type { Requests } from "./requests.ts";
import type { StackRequests, WorkloadRequests } from "./stack-requests.ts";
import { drillDiskPercent } from "../platform/index.ts";

interface Amounts {
  readonly requested: number;
  readonly available: number;
}

interface CapacityRow extends Amounts {
  readonly resource: keyof typeof units;
  /** The same without the host that has the most; undefined if there is only one. */
  readonly oneHostLost: Amounts | undefined;
}

/** A stack, compared with its hosts. */
export interface Capacity {
  readonly rows: readonly CapacityRow[];
  /** Reasons why some pods can never be scheduled. */
  readonly problems: readonly Problem[];
  readonly warnings: readonly string[];
  /** The warnings about disks that can fill up, which endangers data. */
  readonly diskWarnings?: readonly string[] | undefined;
  /** Those of `warnings` that only `plan` prints: they assume full volumes, and an alert says when they come true. */
  readonly outlook?: readonly string[] | undefined;
}

const units = {
  memoryMiB: { title: "memory", unit: " MiB" },
  cpuMillis: { title: "CPU", unit: "m" },
  diskGiB: { title: "disk", unit: " GiB" },
} as const;
/** The kubelet evicts pods once this share of the disk is used. A single server goes further, but also has its ballast. */
const usableDisk = 0.85;
/** Number of workloads or claims that a message names. */
const shownNames = 5;
const resize = "use more or larger hosts, or lower resources or replicas";
const key = "quorum:controlPlane.hosts";

const show = (amount: number, resource: keyof typeof units): string => `${Math.round(amount)}${units[resource].unit}`;

function largest(amounts: readonly (readonly [name: string, amount: number])[], resource: keyof typeof units): string {
  const first = amounts
    .filter(([, amount]) => amount > 0)
    .sort(([, a], [, b]) => b - a)
    .slice(0, shownNames);
  return first.map(([name, amount]) => `${name} ${show(amount, resource)}`).join(", ");
}

/**
 * Compares sums, and single pods with the largest host. A stack without problems can still have pods that no host has room for.
 *
 * @param optional keys of the enabled components that the app does not need
 */
export function compareCapacity(
  { workloads, claims, drills }: StackRequests,
  all: readonly HostRoom[],
  optional: readonly string[],
): Capacity {
  const hosts = all.filter(({ takesPods }) => takesPods);
  // The plan of the hosts warns of this.
  if (hosts.length === 0) return { rows: [], problems: [], warnings: [] };
  const bound = workloads.filter(
    ({ tolerates, replicas }) => hosts.length === all.length || !tolerates || replicas === "each node",
  );
  const fix = optional.length === 0 ? resize : `${resize}, or set enabled: false for ${list(optional, "or")}`;
  const disks = compareClaims({ claims, drills }, hosts);
  const parts = [
    ...(["memoryMiB", "cpuMillis"] as const).map((resource) => compareRequests(bound, hosts, resource, fix)),
    disks,
  ];
  return {
    rows: parts.flatMap(({ rows = [] }) => rows),
    problems: parts.flatMap(({ problems = [] }) => problems),
    warnings: parts.flatMap(({ warnings = [] }) => warnings),
    diskWarnings: disks.warnings,
    outlook: disks.outlook,
  };
}

function compareRequests(
  workloads: readonly WorkloadRequests[],
  given: readonly HostRoom[],
  resource: keyof Requests,
  fix: string,
): Partial<Capacity> {
  const hosts = given.toSorted((a, b) => b[resource] - a[resource]);
  const [first, ...others] = hosts as [HostRoom, ...HostRoom[]];
  const text = (amount: number) => show(amount, resource);
  const { title } = units[resource];
  const amountOf = (workload: WorkloadRequests, nodes: number) =>
    workload[resource] * (workload.replicas === "each node" ? nodes : workload.replicas);
  const on = (nodes: readonly HostRoom[], running = workloads): Amounts => ({
    requested: sum(running.map((workload) => amountOf(workload, nodes.length))),
    available: sum(nodes.map((node) => node[resource])),
  });
  const { requested, available } = on(hosts);
  const rows = [{ resource, requested, available, oneHostLost: others.length > 0 ? on(others) : undefined }];
  if (requested > available) {
    const most = largest(
      workloads.map((workload) => [workload.name, amountOf(workload, hosts.length)]),
      resource,
    );
    const beside = hosts.some(({ isShared }) => isShared) ? " beside those of other stacks" : "";
    const rule = `have ${text(available)} of ${title} for pods${beside}, but the stack requests ${text(requested)} (most: ${most})`;
    return { rows, problems: [problemAt(key, { rule, fix })] };
  }

  const daemons = workloads.filter(({ replicas }) => replicas === "each node");
  const room = first[resource] - on([first], daemons).requested;
  const problems = workloads
    .filter((workload) => !daemons.includes(workload) && workload[resource] > room)
    .map((workload) =>
      problemAt(key, {
        rule: `have at most ${text(room)} of ${title} for one pod, but a pod of ${workload.name} requests ${text(workload[resource])}`,
        fix: "use a larger host, or lower its resources",
      }),
    );
  if (problems.length > 0) return { rows, problems };

  const warnings: string[] = [];
  const free = available - requested;
  const cramped = workloads.filter(
    (workload) => workload.surges && workload[resource] * (daemons.includes(workload) ? hosts.length : 1) > free,
  );
  if (cramped.length > 0)
    warnings.push(
      `the stack leaves ${text(free)} of the hosts' ${title}, so the new pod of a rollout or a job must wait, or preempt others (${largest(
        cramped.map((workload) => [workload.name, workload[resource]]),
        resource,
      )}); ${fix}`,
    );
  const lost = on(
    others,
    workloads.filter(({ yields }) => !yields),
  );
  if (others.length > 0 && lost.requested > lost.available)
    warnings.push(
      `if ${first.name} is lost, the other hosts have ${text(lost.available)} of ${title}, but the pods that do not yield request ${text(lost.requested)}, so some stay Pending; ${resize}`,
    );
  return { rows, warnings };
}

/** Claims are never a problem: local-path reserves nothing, and they may stay almost empty. */
function compareClaims(
  { claims, drills }: Omit<StackRequests, "workloads">,
  hosts: readonly HostRoom[],
): Partial<Capacity> {
  const disks = hosts.flatMap(({ diskGiB }) => (diskGiB === undefined ? [] : Math.floor(diskGiB * usableDisk)));
  if (claims.length === 0 || disks.length < hosts.length) return {};
  const sizes = claims.map(({ storageGiB }) => storageGiB);
  const [requested, available, ofOne] = [sum(sizes), sum(disks), Math.max(...disks)];
  const oneHostLost = hosts.length > 1 ? { requested, available: available - ofOne } : undefined;
  const text = (amount: number) => show(amount, "diskGiB");
  const [shortage] = [
    ...(requested > available ? [`the hosts' disks hold ${text(available)}`] : []),
    ...(Math.max(...sizes) > ofOne ? [`the largest disk holds ${text(ofOne)}`] : []),
    ...(oneHostLost && requested > oneHostLost.available
      ? [`with one host lost, the disks hold ${text(oneHostLost.available)}`]
      : []),
  ];
  const most = largest(
    claims.map(({ name, storageGiB }) => [name, storageGiB]),
    "diskGiB",
  );
  const copy = Math.max(0, ...drills.map(({ storageGiB }) => storageGiB));
  const forDrills = Math.floor((sum(hosts.map(({ diskGiB = 0 }) => diskGiB)) * drillDiskPercent) / 100);
  const partial = `a restore drill copies up to ${text(copy)} beside the ${text(requested)} of local volumes, but stops when the disks hold ${text(forDrills)}, so it can be only partial once the volumes are full; use larger disks`;
  const ofDrills = copy > 0 && requested + copy > forDrills ? [partial] : [];
  return {
    rows: [{ resource: "diskGiB", requested, available, oneHostLost }],
    outlook: shortage === undefined ? ofDrills : [],
    warnings:
      shortage === undefined
        ? ofDrills
        : [
            `local volumes claim ${text(requested)} (most: ${most}), but ${shortage} before pods are evicted; use larger disks, or keep less data: storageGiB does not limit a local volume`,
          ],
  };
}

export function capacityTable({ rows }: Capacity, format: PlanFormat): string {
  const cells = rows.map((row) => [
    units[row.resource].title,
    ...[row, row.oneHostLost].map((amounts) =>
      amounts ? `${show(amounts.requested, row.resource)} of ${show(amounts.available, row.resource)}` : "-",
    ),
  ]);
  return planTable(["resource", "requested", "with one host lost"], cells, format);
}

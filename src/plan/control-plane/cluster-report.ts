import { compareCluster, type HostDifference, differenceLines } from "./cluster-differences.ts";
import {
  type QueryResult,
  type ControlPlaneStatus,
  type LiveMember,
  healthWith,
  votersOf,
} from "./operations/index.ts";
import { type ControlPlanePlan, type EtcdCluster, lossesOf, type Placement, toleranceOf } from "./layout/index.ts";
import { type EtcdHealth, healthOf } from "./members/index.ts";
import { shownSteps } from "./steps/index.ts";
import { list } from "../util/index.ts";

/** A running cluster compared with the plan of its stack. */
export interface ControlPlaneDrift extends Omit<ControlPlaneStatus, "hosts"> {
  /** Health of its etcd. */
  readonly standing: EtcdHealth;
  readonly differences: readonly HostDifference[];
}

export function controlPlaneDrift(plan: ControlPlanePlan, status: ControlPlaneStatus): ControlPlaneDrift {
  const { nodes, members, alarms, addressHolders, leaving } = status;
  const standing = healthWith(members);
  return { nodes, members, alarms, addressHolders, leaving, standing, differences: compareCluster(plan, status) };
}

/** The state of the cluster compared with the plan, and each difference with its fix. */
export function clusterLines(plan: ControlPlanePlan, response: QueryResult<ControlPlaneDrift>): string[] {
  const planned = plan.etcd.filter(({ cluster }) => cluster === "main").map(({ name }) => name);
  const file = `the file plans ${planned.length} (${planned.join(" ")}), ${toleranceOf(planned.length)} can fail`;
  if ("reason" in response)
    return [`cluster ${plan.clusterName} is unreachable: ${response.reason}; etcd members: ${file}`];
  const { members, standing, alarms, differences } = response.value;
  const voters = votersOf(members);
  const names = voters.map(({ name }) => name).sort();
  const silent = voters.filter(({ answers }) => !answers).map(({ name }) => name);
  const facts = [
    `cluster ${plan.clusterName} now: ${names.length} etcd member${names.length === 1 ? "" : "s"} (${names.join(" ")})`,
    silent.length === 0 ? "all healthy" : `${list(silent)} down`,
    `${Math.max(0, standing.tolerance)} can fail${heavyHosts(voters, standing)}`,
    ...(alarms.length === 0 ? [] : [`alarm ${list(alarms)}`]),
  ].join(", ");
  return [names.join() === [...planned].sort().join() ? facts : `${facts}; ${file}`, ...differenceLines(differences)];
}

/** The same, but empty if the cluster is in the state that its plan assumes. */
export function driftLines(plan: ControlPlanePlan, response: QueryResult<ControlPlaneDrift>): string[] {
  if ("reason" in response) return clusterLines(plan, response);
  const { differences, alarms, members } = response.value;
  const whole = differences.length === 0 && alarms.length === 0 && votersOf(members).every(({ answers }) => answers);
  return whole ? [] : clusterLines(plan, response);
}

/** Hosts with so many members that their failure alone loses the quorum, although a single member can fail. */
function heavyHosts(voters: readonly LiveMember[], { alive, quorum, tolerance }: EtcdHealth): string {
  if (tolerance <= 0) return "";
  const votes = (name: string) => voters.filter(({ host, answers }) => host === name && answers).length;
  const heavy = [...new Set(voters.map(({ host }) => host))].filter((host) => alive - votes(host) < quorum);
  return heavy.length === 0 ? "" : ` (but not host ${list(heavy, "or")})`;
}

/**
 * The plan with the quorum, tolerance and losses that the cluster has after the next `up`: members that `up` does not
 * remove still vote, and no member joins if `up` makes no changes.
 */
export function planWithLiveMembers(
  plan: ControlPlanePlan,
  { nodes, members, differences }: ControlPlaneDrift,
): ControlPlanePlan {
  const silent = votersOf(members).filter(({ answers }) => !answers).length;
  if (differences.length === 0 && silent === 0) return plan;
  const stops = differences.some(({ blocks }) => blocks);
  const placements = placementsOf(plan, { nodes, members }, stops);
  const answering = placements.reduce((sum, { etcd }) => sum + etcd, 0);
  const { quorum, tolerance } = healthOf(answering + silent, answering);
  return {
    ...plan,
    quorum,
    tolerance: Math.max(0, tolerance),
    losses: lossesOf([...placements, { ...nothing, host: "", etcd: silent }], [""]),
    steps: shownSteps(plan, () => ""),
  };
}

const nothing: Omit<Placement, "host"> = {
  zone: undefined,
  hypervisor: undefined,
  ...{ etcd: 0, events: 0, apiServers: 0, schedulers: 0, controllerManagers: 0 },
  ...{ redundantStorage: false, takesPods: false, holdsEndpoint: false, leasesEndpoint: false },
};

/**
 * The hosts on which etcd members vote and respond.
 *
 * @param stops whether `up` changes nothing, so that no host gets new components
 */
function placementsOf(
  plan: ControlPlanePlan,
  { nodes, members }: Pick<ControlPlaneStatus, "nodes" | "members">,
  stops: boolean,
): Placement[] {
  const joining = plan.etcd.filter(({ name }) => !stops && !members.some((member) => member.name === name));
  const votes = (host: string, cluster: EtcdCluster) =>
    [...votersOf(members, cluster).filter(({ answers }) => answers), ...joining].filter(
      (member) => member.host === host && member.cluster === cluster,
    ).length;
  const votesOf = (host: string) => ({ etcd: votes(host, "main"), events: votes(host, "events") });
  const serves = (host: string) =>
    nodes.some(({ name, labels }) => name === host && labels["node-role.kubernetes.io/control-plane"] !== undefined);
  const known = new Set(plan.placements.map(({ host }) => host));
  return [
    ...plan.placements.map((placement): Placement => {
      const { host } = placement;
      const own = stops && !serves(host) ? { apiServers: 0, schedulers: 0, controllerManagers: 0 } : {};
      return { ...placement, ...votesOf(host), ...own };
    }),
    // It is unknown whether traffic still reaches the API servers of other hosts, so they are not counted.
    ...[...new Set(members.map(({ host }) => host))].flatMap((host) =>
      known.has(host) ? [] : [{ ...nothing, host, ...votesOf(host) }],
    ),
  ];
}

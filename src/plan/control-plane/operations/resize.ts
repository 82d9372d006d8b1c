import {
  type ControlPlanePlan,
  type EtcdCluster,
  type EtcdMember,
  type KubeadmSettings,
  toleranceOf,
} from "../layout/index.ts";
import {
  healthChange,
  etcdFunctions,
  hostStep,
  type Operation,
  type OperationOutline,
  type OperationStep,
  recoveryCopies,
  type EtcdHealth,
  healthOf,
  unchanged,
} from "../members/index.ts";
import { releaseScript } from "../balancer/index.ts";
import { stepsOf } from "../steps/index.ts";
import { type ControlPlaneStatus, type LiveMember, healthWith } from "./cluster-state.ts";
import * as scripts from "./leave-scripts.ts";
import { type LeavingHost, leavingHosts, movedHosts, podOf } from "./leaving-hosts.ts";
import { leadScript, machinesOf } from "./replace.ts";
import type { LocalVolume } from "./drain-blockers.ts";
import { saveLines } from "./upgrade-scripts.ts";
import { lines, list, prelude } from "../../util/index.ts";

/** Input of a resize. */
export interface ResizeInput {
  readonly settings: KubeadmSettings;
  readonly plan: ControlPlanePlan;
  readonly found: ControlPlaneStatus;
  /** Names of hosts that are permanently lost. */
  readonly dead: readonly string[];
  /** Volumes on disks of hosts that leave, whose claims are deleted. */
  readonly abandoned: readonly LocalVolume[];
}

/**
 * The steps before `up`: they remove lost hosts, and prepare those that `up` gives another role. Other hosts leave after it, so that the
 * failure tolerance never falls below that of the start and the end.
 */
export function resizeBefore(input: ResizeInput): Operation {
  const { settings, plan, found, dead } = input;
  const leaving = leavingHosts(plan, found);
  const lost = leaving.filter(({ name, down }) => down && dead.includes(name));
  const moved = movedHosts(plan, found);
  const promoted = promotedWorkers(plan, found);
  const speaker = respondingMember(input, "main");
  const count = new Votes(found.members);
  const leads = found.hosts.some(({ host, facts }) => host === plan.first.name && Object.keys(facts).length > 0);
  const steps: OperationStep[] = [
    {
      host: speaker.host,
      what: "saves an etcd snapshot on its disk",
      script: lines(
        prelude,
        etcdFunctions,
        ...saveLines({ name: speaker.host }, `${recoveryCopies}/before-resize.db`),
        "standing",
      ),
      standing: unchanged(count.now),
    },
    ...(leads
      ? []
      : [
          {
            host: plan.first.name,
            what: "becomes the host that others join through",
            script: leadScript(settings, plan),
            standing: unchanged(count.now),
          },
        ]),
    ...lost.flatMap((host) => lostSteps(input, host, count)),
    // The node is deleted last: by its address, an interrupted run finds the host.
    ...moved.flatMap((host) => [
      ...(plan.firewall
        ? [
            hostStep(
              plan.first,
              `checks that ${host.name} has left its old address`,
              scripts.oldAddressScript(host, found.nodes),
              unchanged(count.now),
            ),
          ]
        : []),
      {
        host: host.name,
        what: `resets Kubernetes, to join at ${host.address}; volumes in /var/lib/quorum are kept`,
        script: scripts.resetMovedScript(plan, host, found.nodes),
        standing: unchanged(count.now),
      },
      ...lostSteps(input, host, count),
    ]),
    ...releaseSteps(input, lost).map((step) => ({ ...step, standing: unchanged(count.now) })),
    ...promoted.map((name) => ({
      host: name,
      what: "prepares to become a control-plane host; its pods keep running",
      script: scripts.joinAgainScript,
      standing: unchanged(count.now),
    })),
  ];
  return {
    title: `resize of cluster ${plan.clusterName}`,
    standing: healthWith(found.members),
    undoes: stepsOf(plan, [...promoted, ...moved.map(({ name }) => name)]),
    steps,
  };
}

/** Releases the API's address on hosts that no longer share it with the others: otherwise they would claim it too. */
function releaseSteps({ plan, found }: ResizeInput, lost: readonly LeavingHost[]): Omit<OperationStep, "standing">[] {
  const { balancer } = plan;
  if (balancer?.kind !== "haproxy") return [];
  const holders = leavingHosts(plan, found).filter(
    (host) =>
      found.addressHolders.includes(host.name) && host.to !== "fewer" && !lost.some(({ name }) => name === host.name),
  );
  return holders.map(({ name }) => ({
    host: name,
    what: `stops its keepalived, which shares ${balancer.address}`,
    script: releaseScript(balancer, name),
  }));
}

/** The steps after `up`, when every host of the plan has joined. */
export function resizeAfter(input: ResizeInput): Operation {
  const { plan, found } = input;
  const count = new Votes(found.members);
  const leaving = leavingHosts(plan, found).filter(({ down }) => !down);
  return {
    title: `resize of cluster ${plan.clusterName}`,
    standing: count.now,
    steps: leaving.flatMap((host) =>
      host.to === "fewer" ? fewerSteps(input, host, count) : leavingSteps(input, host, count),
    ),
  };
}

/** Hosts that `up` adds to the cluster, or whose etcd member it adds. */
export function joiningHosts(input: ResizeInput): string[] {
  const { plan } = input;
  const { nodes, members } = withoutLost(input);
  const present = new Set([...nodes.map(({ name }) => name), ...members.map(({ host }) => host)]);
  const missing = plan.etcd.filter(({ name }) => !members.some((member) => member.name === name && !member.learner));
  return machinesOf(plan).flatMap(({ name }) =>
    present.has(name) && !missing.some(({ host }) => host === name) ? [] : [name],
  );
}

/** Describes what `up` does between the two parts. */
export function upOutline(input: ResizeInput): OperationOutline["steps"][number] {
  const start = withoutLost(input);
  const joining = joiningHosts(input);
  const change = joining.length === 0 ? "no host joins" : `${list(joining)} ${joining.length === 1 ? "joins" : "join"}`;
  return {
    host: "all hosts",
    what: `deployment: ${change}; hosts that stay no longer use those that leave`,
    standing: healthChange(healthWith(start.members), healthWith(afterUp(input).members)),
  };
}

/** The expected cluster after the steps before `up` and `up` itself, for a preview. */
export function afterUp(input: ResizeInput): ControlPlaneStatus {
  const { etcd } = input.plan;
  const start = withoutLost(input);
  const joining = etcd.filter(({ name }) => !start.members.some((member) => member.name === name));
  const joined = joining.map(({ cluster, name, host, peerUrl }) => ({
    ...{ cluster, name, host, peerUrl, learner: false, answers: true, leads: false },
  }));
  return { ...start, members: [...start.members, ...joined] };
}

function withoutLost({ plan, found, dead }: ResizeInput): ControlPlaneStatus {
  const deadHosts = leavingHosts(plan, found).filter(({ name, down }) => down && dead.includes(name));
  const lost = [...deadHosts, ...movedHosts(plan, found)].map(({ name }) => name);
  return {
    ...found,
    nodes: found.nodes.filter(({ name }) => !lost.includes(name)),
    members: found.members.filter(({ host }) => !lost.includes(host)),
  };
}

/** Workers that the plan has as control-plane hosts. */
export function promotedWorkers({ hosts }: ControlPlanePlan, status: ControlPlaneStatus): string[] {
  return hosts.flatMap(({ name, role }) => {
    const worker = status.hosts.some(
      ({ host, joined, authorities, pods }) =>
        host === name && joined === "whole" && !authorities && !pods.includes("kube-apiserver"),
    );
    return role === "control-plane" && worker ? [name] : [];
  });
}

/** Voters of the main etcd, counted from step to step. */
class Votes {
  now: EtcdHealth;
  constructor(members: readonly LiveMember[]) {
    this.now = healthWith(members);
  }

  /** The effect of removing these members. */
  without(members: readonly LiveMember[]) {
    const before = this.now;
    const after = healthWith(members);
    this.now = healthOf(before.voters - after.voters, before.alive - after.alive);
    return healthChange(before, this.now);
  }
}

/** A member that stays and responds: on the first host, if possible. */
function respondingMember({ plan, found }: ResizeInput, cluster: EtcdCluster): EtcdMember {
  const staying = stayingMembers(plan, found).filter((member) => member.cluster === cluster);
  const speaker = staying.find(({ host }) => host === plan.first.name) ?? staying[0];
  if (speaker === undefined) throw new Error(`no etcd member of the plan responds, so none can be removed`);
  return speaker;
}

/** Members of the plan that run already. */
export function stayingMembers({ etcd }: ControlPlanePlan, { members }: ControlPlaneStatus): EtcdMember[] {
  return etcd.filter(({ name }) => members.some((member) => member.name === name && member.answers && !member.learner));
}

/**
 * Removes members from their clusters. If a whole cluster is removed, such as the one for events, its members are not
 * removed individually.
 */
function removalSteps(input: ResizeInput, members: readonly LiveMember[], count: Votes, lost = false): OperationStep[] {
  return (["main", "events"] as const).flatMap((cluster): OperationStep[] => {
    const removed = members.filter((member) => member.cluster === cluster);
    if (removed.length === 0 || !input.plan.etcd.some((member) => member.cluster === cluster)) return [];
    const speaker = respondingMember(input, cluster);
    const [names, from] = [list(removed.map(({ name }) => name)), cluster === "main" ? "etcd" : "the etcd for events"];
    return [
      {
        host: speaker.host,
        what: lost
          ? `removes the lost ${names} from ${from}`
          : `removes ${names} from ${from}, if all others are healthy`,
        script: scripts.removeMembersScript(speaker, removed, lost),
        standing: count.without(removed),
      },
    ];
  });
}

function lostSteps(input: ResizeInput, host: LeavingHost, count: Votes): OperationStep[] {
  const { plan } = input;
  return [
    ...removalSteps(input, host.members, count, true),
    {
      host: plan.first.name,
      what: endWords({ ...host, to: "out" }),
      script: scripts.endLeavingScript({ ...host, to: "out" }),
      standing: unchanged(count.now),
    },
  ];
}

function endWords({ name, to, isNode }: LeavingHost): string {
  if (to === "worker") return `removes the role control-plane from the node ${name}`;
  return isNode ? `deletes the node ${name}` : `deletes its record of ${name}`;
}

/** A host leaves, or becomes a worker. */
function leavingSteps(input: ResizeInput, host: LeavingHost, count: Votes): OperationStep[] {
  const { plan, abandoned } = input;
  const { name, to, isNode, serves, members } = host;
  const first = plan.first.name;
  const out = to === "out";
  const volumes = abandoned.filter(({ node }) => node === name);
  const step = (on: string, what: string, script: string) => hostStep({ name: on }, what, script, unchanged(count.now));
  return [
    step(
      first,
      out && isNode
        ? `${volumes.length === 0 ? "" : `deletes the claims ${list(volumes.map(({ claim }) => claim))}, and `}drains ${name}`
        : `records that ${name} ${out ? "leaves" : "becomes a worker"}`,
      scripts.startLeavingScript(host, volumes),
    ),
    ...(serves ? [step(name, "stops its API server", scripts.stopControlPlaneScript(host, plan.endpoint))] : []),
    ...removalSteps(input, members, count),
    out
      ? step(
          name,
          "resets Kubernetes; volumes and snapshots in /var/lib/quorum are kept",
          scripts.resetScript(plan, host),
        )
      : step(name, "deletes what a worker must not have; its pods keep running", scripts.becomeWorkerScript(host)),
    step(first, endWords(host), scripts.endLeavingScript(host)),
  ];
}

/** A host keeps its role, and loses additional API servers and members. */
function fewerSteps(input: ResizeInput, host: LeavingHost, count: Votes): OperationStep[] {
  const { plan } = input;
  const { name, pods, members } = host;
  const end = (some: readonly string[]) => ({
    host: name,
    what: `ends ${list(some)}`,
    script: scripts.removePodsScript(plan, host, some),
    standing: unchanged(count.now),
  });
  const ofMembers = new Set(members.map(podOf));
  // API servers, and pods of members that an interrupted run has removed from etcd.
  const others = pods.filter((pod) => !ofMembers.has(pod));
  return [
    ...(others.length === 0 ? [] : [end(others)]),
    ...members
      .toSorted((a, b) => (a.name < b.name ? 1 : -1))
      .flatMap((member) => [...removalSteps(input, [member], count), end([podOf(member)])]),
  ];
}

/** Whether the cluster's failure tolerance drops to zero. */
export function losesTolerance({ plan, found }: ResizeInput): boolean {
  const planned = plan.etcd.filter(({ cluster }) => cluster === "main").length;
  return toleranceOf(planned) === 0 && healthWith(found.members).tolerance > 0;
}

/** Machines of the cluster that are not in the plan, with the address for SSH. */
export function otherAddresses(plan: ControlPlanePlan, status: ControlPlaneStatus): ReadonlyMap<string, string> {
  const planned = new Set(machinesOf(plan).map(({ name }) => name));
  return new Map(
    leavingHosts(plan, status).flatMap(({ name, address, sshAddress = address }) =>
      planned.has(name) ? [] : [[name, sshAddress]],
    ),
  );
}

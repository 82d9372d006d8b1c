import {
  type ControlPlaneStatus,
  type LeavingHost,
  leavingHosts,
  machinesOf,
  movedHosts,
  promotedWorkers,
} from "./operations/index.ts";
import type { ControlPlanePlan } from "./layout/index.ts";
import { list } from "../util/index.ts";
import { hasOneHost } from "./steps/index.ts";

/** A difference between a running cluster and its plan. */
export interface HostDifference {
  readonly host: string;
  readonly what: string;
  /** How to resolve it. */
  readonly way: string;
  /** Whether `up` changes nothing until it is resolved. Otherwise `up` ignores it. */
  readonly blocks: boolean;
  /** Whether `control-plane resize` resolves it. */
  readonly resizes: boolean;
}

/** Formats differences for the user, starting with those that block `up`. */
export function differenceLines(differences: readonly HostDifference[]): string[] {
  const shown = (heading: string, blocks: boolean) => {
    const some = differences.filter((difference) => difference.blocks === blocks);
    return some.length === 0
      ? []
      : [heading, some.map(({ host, what, way }) => `- ${host}: ${what}; ${way}`).join("\n")];
  };
  return [
    ...shown("`up` changes nothing until this is resolved:", true),
    ...shown("`up` does not change these; run `npx quorum control-plane resize` afterwards:", false),
  ];
}

const guide = "docs/clusters/control-plane-operations.md";
const resize = "`npx quorum control-plane resize`";

/**
 * Differences between the cluster and the plan that `up` cannot resolve: it adds hosts and changes settings, but does
 * not remove hosts or change roles. Sorted in the order to resolve them: those that block `up` first, then failed hosts
 * and workers, and the host of etcd's leader last.
 */
export function compareCluster(plan: ControlPlanePlan, status: ControlPlaneStatus): HostDifference[] {
  const blocking = [
    ...otherClusters(plan, status),
    ...changedSettings(plan, status),
    ...changedAddresses(plan, status),
    ...otherFirstHost(plan, status),
    ...promotions(plan, status),
    ...returningHosts(plan, status),
    ...unreachableVoters(plan, status),
  ];
  const blocked = new Set(blocking.map(({ host }) => host));
  return [
    ...blocking,
    ...leavingHosts(plan, status).flatMap((host) => (blocked.has(host.name) ? [] : [leavingDifference(host)])),
  ];
}

function otherClusters({ clusterName }: ControlPlanePlan, { hosts }: ControlPlaneStatus): HostDifference[] {
  return hosts.flatMap(({ host, cluster }) =>
    cluster === undefined || cluster === clusterName
      ? []
      : [
          {
            host,
            what: `belongs to cluster ${cluster}, but quorum:controlPlane.clusterName is ${clusterName}`,
            way: "correct its address, or remove it from quorum:controlPlane.hosts",
            blocks: true,
            resizes: false,
          },
        ],
  );
}

/**
 * Settings that cannot change in a running cluster. A step of `up` rejects them too, but only after other steps have
 * changed hosts.
 */
function changedSettings(plan: ControlPlanePlan, { hosts }: ControlPlaneStatus): HostDifference[] {
  return hosts.flatMap(({ host, facts }) =>
    Object.entries(fixedSettings(plan)).flatMap(([key, value]): HostDifference[] => {
      const previous = facts[key];
      if (previous === undefined || previous === value) return [];
      const operation = { kubernetesVersion: `upgrade ${value}`, endpoint: "endpoint" }[key];
      return [
        {
          host,
          what: `quorum:controlPlane.${key} is ${value}, but the cluster runs with ${previous}`,
          way: `set it to ${previous}${operation === undefined ? "" : `, or run \`npx quorum control-plane ${operation}\``}`,
          blocks: true,
          resizes: false,
        },
      ];
    }),
  );
}

/** Those settings by their keys, as the first host records them. */
export function fixedSettings({ kubernetesVersion, endpoint, network }: ControlPlanePlan): Record<string, string> {
  const { podSubnet, serviceSubnet } = network;
  return { kubernetesVersion, endpoint, "network.podSubnet": podSubnet, "network.serviceSubnet": serviceSubnet };
}

function changedAddresses(plan: ControlPlanePlan, status: ControlPlaneStatus): HostDifference[] {
  const { nodes } = status;
  return plan.hosts.flatMap(({ name, address }) => {
    const [previous] = nodes.find((node) => node.name === name && !node.addresses.includes(address))?.addresses ?? [];
    if (previous === undefined) return [];
    const resizes = isMoved(plan, status, name);
    const rejoin = resizes
      ? `; or run ${resize}, which resets it and joins it at ${address}; for a new machine, run \`npx quorum control-plane replace ${name}\``
      : "";
    return [
      {
        host: name,
        what: `quorum:controlPlane.hosts.${name}.address is ${address}, but its node has ${previous}`,
        way: hasOneHost(plan)
          ? `run ${resize}, which moves it with its data`
          : `if ${previous} is still yours, set it back, and give it to the machine again (${guide}#a-changed-address)${rejoin}`,
        blocks: true,
        resizes,
      },
    ];
  });
}

/** Hosts join through the host that created the cluster, and `up` cannot change which host that is. */
function otherFirstHost(plan: ControlPlanePlan, status: ControlPlaneStatus): HostDifference[] {
  const { hosts } = status;
  const { name } = plan.first;
  const creators = hosts.flatMap(({ host, facts }) => (Object.keys(facts).length > 0 ? [host] : []));
  const [creator] = creators;
  const joined = hosts.some((host) => host.host === name && host.joined === "whole");
  // After a replacement, a host may have these files in addition to the original first host.
  if (creators.includes(name) || (creator === undefined && !joined)) return [];
  const stays = creator !== undefined && isPlanned(plan, creator) && !isMoved(plan, status, creator);
  return [
    {
      host: name,
      what: `first host of the plan, but ${creator ?? "another host"} created the cluster`,
      way: stays
        ? `set quorum:controlPlane.firstHost to ${creator}`
        : `run ${resize}, which makes ${name} the first host`,
      blocks: true,
      resizes: !stays,
    },
  ];
}

function promotions(plan: ControlPlanePlan, status: ControlPlaneStatus): HostDifference[] {
  return promotedWorkers(plan, status).map((host) => ({
    host,
    what: "worker, but a control-plane host in the plan",
    way: `run ${resize}, which keeps its pods running`,
    blocks: true,
    resizes: true,
  }));
}

/** Hosts whose removal was interrupted, and which are in the plan again. */
function returningHosts({ hosts, etcdHosts }: ControlPlanePlan, { leaving }: ControlPlaneStatus): HostDifference[] {
  return leaving.flatMap(({ host, to }) => {
    const planned = [...hosts, ...etcdHosts].find(({ name }) => name === host);
    if (planned === undefined || (to === "worker" && planned.role === "worker")) return [];
    const undo = to === "out" ? "remove it from quorum:controlPlane.hosts" : "set its role to worker";
    return [
      {
        host,
        what: `${to === "out" ? "its removal" : "its change to a worker"} was interrupted`,
        way: `${undo}, run ${resize}, and then restore the entry`,
        blocks: true,
        resizes: false,
      },
    ];
  });
}

/** While a voter is unreachable, each additional member brings etcd closer to losing its quorum. */
function unreachableVoters(plan: ControlPlanePlan, status: ControlPlaneStatus): HostDifference[] {
  const { members, hosts } = status;
  // An interrupted join may have left it, and the next `up` resumes there.
  const inProgress = (name: string) => hosts.some(({ host, joined }) => host === name && joined === "begun");
  const silent = members.filter(
    ({ cluster, learner, answers, host }) => cluster === "main" && !learner && !answers && !inProgress(host),
  );
  const isBare = (name: string) => hosts.some(({ host, cluster }) => host === name && cluster === undefined);
  const joining = plan.etcd.filter(
    ({ cluster, name, host }) =>
      cluster === "main" && (isBare(host) || !members.some((member) => member.name === name)),
  );
  if (joining.length === 0) return [];
  const down = [...new Set(silent.map(({ host }) => host))].filter((host) => !isMoved(plan, status, host));
  return down.map((host) => ({
    host,
    what: `its etcd member is down, and ${list(joining.map(({ name }) => name))} would join`,
    way: isPlanned(plan, host)
      ? `start it, or run \`npx quorum control-plane replace ${host}\``
      : `start it, or run \`npx quorum control-plane resize --dead ${host}\``,
    blocks: true,
    resizes: !isPlanned(plan, host),
  }));
}

const isPlanned = (plan: ControlPlanePlan, name: string): boolean =>
  machinesOf(plan).some((host) => host.name === name);

const isMoved = (plan: ControlPlanePlan, status: ControlPlaneStatus, name: string): boolean =>
  movedHosts(plan, status).some((host) => host.name === name);

/** A host, a role or members that the plan no longer has. */
function leavingDifference({ name, to, serves, isNode, members, pods, recorded, down }: LeavingHost): HostDifference {
  const common = { host: name, blocks: false, resizes: true };
  if (to === "worker")
    return { ...common, what: "control-plane host, but a worker in the plan", way: "its pods keep running" };
  if (to === "fewer") {
    const known = members.map((member) => `etcd member ${member.name}`);
    const parts = [...(pods.includes("kube-apiserver2") ? ["a second API server"] : []), ...known];
    const shown = parts.length === 0 ? pods : parts;
    return { ...common, what: `has ${list(shown)}, but the plan does not`, way: "they are removed one at a time" };
  }
  if (recorded) return { ...common, what: "its removal was interrupted", way: "it is reset" };
  const role = serves ? "control-plane host" : isNode ? "worker" : "host with etcd";
  return {
    ...common,
    what: `${role}, but not in quorum:controlPlane.hosts`,
    way: down ? `it is down: start it, or add \`--dead ${name}\`` : "it is drained, removed and reset",
  };
}

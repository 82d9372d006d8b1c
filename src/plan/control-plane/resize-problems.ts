import { compareCluster } from "./cluster-differences.ts";
import type { ControlPlanePlan } from "./layout/index.ts";
import {
  type ControlPlaneStatus,
  leavingHosts,
  machinesOf,
  movedHosts,
  type DrainBlockers,
} from "./operations/index.ts";
import { list, oneProblem, type Problem, problemAt } from "../util/index.ts";

const key = "quorum:controlPlane.hosts";

/** Reasons why a cluster cannot be resized to the hosts of its plan now. */
export function resizeProblems(
  plan: ControlPlanePlan,
  status: ControlPlaneStatus,
  dead: readonly string[],
  blockers: DrainBlockers,
): Problem[] {
  const leaving = leavingHosts(plan, status);
  const moved = movedHosts(plan, status).map(({ name }) => name);
  const differences = compareCluster(plan, status).filter(({ blocks, resizes }) => blocks && !resizes);
  return [
    ...differences.map(({ host, what, way }) => problemAt(`${key}.${host}:`, { rule: what, fix: way })),
    ...firstHostProblems(plan, status, moved),
    ...status.alarms.map((alarm) =>
      problemAt("etcd", {
        rule: `has the alarm ${alarm}, so it accepts no writes`,
        fix: "see docs/runbooks/etcd-quota.md",
      }),
    ),
    ...deadProblems(plan, status, dead),
    ...leaving.flatMap(({ name, down }) =>
      down && !dead.includes(name)
        ? oneProblem(`${key}.${name}`, {
            rule: "is not in the file, and the host is down",
            fix: `start it, or add --dead ${name} if it never starts again with its disks`,
          })
        : [],
    ),
    ...stayingProblems(plan, status, new Set([...differences.map(({ host }) => host), ...moved])),
    ...drainBlockerProblems(blockers),
  ];
}

/** Other hosts join through the first one, so it must belong to the cluster before any other leaves. */
function firstHostProblems(
  { first, hosts }: ControlPlanePlan,
  status: ControlPlaneStatus,
  moved: readonly string[],
): Problem[] {
  const inCluster = (name: string) =>
    !moved.includes(name) &&
    status.hosts.some(
      ({ host, joined, facts }) => host === name && (joined === "whole" || Object.keys(facts).length > 0),
    );
  if (inCluster(first.name)) return [];
  const others = hosts.filter(({ name, role }) => role === "control-plane" && inCluster(name)).map(({ name }) => name);
  const way =
    others.length === 0
      ? "keep one of the present control-plane hosts until others have joined"
      : `set it to ${list(others, "or")}`;
  const reason = moved.includes(first.name) ? "whose address has changed" : "which is not in the cluster yet";
  return [problemAt("quorum:controlPlane.firstHost", { rule: `is ${first.name}, ${reason}`, fix: way })];
}

function deadProblems(plan: ControlPlanePlan, status: ControlPlaneStatus, dead: readonly string[]): Problem[] {
  const leaving = leavingHosts(plan, status);
  const planned = new Set(machinesOf(plan).map(({ name }) => name));
  return dead.flatMap((name) => {
    const host = leaving.find((item) => item.name === name);
    if (planned.has(name))
      return oneProblem("--dead", {
        rule: `lists ${name}, but it is in the stack file`,
        fix: `run \`npx quorum control-plane replace ${name}\``,
      });
    // An interrupted run may have removed it already.
    return host?.down !== false
      ? []
      : [problemAt("--dead", { rule: `lists ${name}, but that host responds`, fix: "omit it, or turn the host off" })];
  });
}

/** While another member or node is down, the removal of one more would cost the last spare. */
function stayingProblems(
  plan: ControlPlanePlan,
  { members, nodes, hosts }: ControlPlaneStatus,
  reported: ReadonlySet<string>,
): Problem[] {
  const planned = new Set(machinesOf(plan).flatMap(({ name }) => (reported.has(name) ? [] : [name])));
  const inProgress = (name: string) => hosts.some(({ host, joined }) => host === name && joined === "begun");
  const silent = members.filter(
    ({ host, answers, learner }) => planned.has(host) && !answers && !learner && !inProgress(host),
  );
  const unready = nodes.filter(({ name, ready }) => planned.has(name) && !ready && !inProgress(name));
  const down = [...new Set([...silent.map(({ host }) => host), ...unready.map(({ name }) => name)])];
  return down.map((name) =>
    problemAt(`${key}.${name}`, {
      rule: `is ${silent.some(({ host }) => host === name) ? "a host whose etcd member is down" : "not Ready"}`,
      fix: `start it, or run \`npx quorum control-plane replace ${name}\``,
    }),
  );
}

function drainBlockerProblems({ volumes, blocked }: DrainBlockers): Problem[] {
  return [
    ...volumes.map(({ node, claim, size }) =>
      problemAt(`${key}.${node}`, {
        rule: `has the volume of ${claim} (${size}) on its disk, and its pods cannot start elsewhere without it`,
        fix: "move its data first (docs/clusters/control-plane-operations.md#volumes-on-a-host-that-leaves), or delete the claim with --volumes abandon",
      }),
    ),
    ...blocked.map(({ node, reason }) =>
      problemAt(`${key}.${node}`, `has pods that cannot be evicted (docs/runbooks/drain-blocked.md): ${reason}`),
    ),
  ];
}

import { resizeProblems } from "../../plan/control-plane/index.ts";
import { hostDirectory } from "../../plan/control-plane/layout/index.ts";
import type { OperationOutline } from "../../plan/control-plane/members/index.ts";
import {
  afterUp,
  type ControlPlaneStatus,
  formatOperation,
  joiningHosts,
  leavingHosts,
  losesTolerance,
  movedHosts,
  otherAddresses,
  parseDrainBlockers,
  resizeAfter,
  resizeBefore,
  type ResizeInput,
  type DrainBlockers,
  drainBlockersScript,
  upOutline,
} from "../../plan/control-plane/operations/index.ts";
import { hasPeers } from "../../plan/control-plane/steps/index.ts";
import { refuse } from "../../plan/util/index.ts";
import { printLine } from "../../system/output.ts";
import { checkRunningApp, deployRunningApp } from "./keep-app.ts";
import { forgetHostKey } from "../../system/host-keys.ts";
import { lastLines } from "../../system/process.ts";
import { workspace } from "../../engine/stack-file/load-stack.ts";
import { presentCluster } from "../hosts/query-cluster.ts";
import { confirmLosses, forgetSteps, type OperationContext } from "./operation-context.ts";
import { addressAt, addressOf, runOn, runOperation } from "../hosts/run-operation.ts";
import { syncPeers } from "../hosts/sync-peers.ts";
import { HostUnreachable, Ssh } from "../../engine/hosts/ssh.ts";
import type { Run } from "../stack/run.ts";
import { announceVolumes, findHostVolumes } from "./lost-volumes.ts";
import { moveOnlyHost } from "./move.ts";
import { restoreLostVolumes } from "./restore-lost.ts";
import { repairRegistry } from "../images/cluster-images.ts";

type ResizeContext = OperationContext<{
  readonly dead: readonly string[];
  readonly volumes?: "refuse" | "abandon" | undefined;
}>;

/** `control-plane resize`: changes a running cluster to the hosts and roles in the stack file. */
export async function resize(context: ResizeContext): Promise<void> {
  const { plan, settings, options, steps } = context;
  const { dead } = options;
  if (await moveOnlyHost(context)) return;
  const found = await present(context);
  for (const name of found.foreign ?? [])
    printLine(
      `${name} is not in the stack file, but quorum has not added it either, or has no access to it: it is kept`,
    );
  const { volumes, blocked } = await drainBlockersOf(context, found);
  const abandoned = options.volumes === "abandon" ? volumes : [];
  refuse("the resize", resizeProblems(plan, found, dead, { blocked, volumes: abandoned.length > 0 ? [] : volumes }));
  const app = await checkRunningApp(context);
  const confirmed = app === undefined ? [] : await findHostVolumes(context, app, dead);
  const losses = announceVolumes(context, confirmed);
  const input: ResizeInput = { settings: steps.settings, plan, found, dead, abandoned };
  const before = resizeBefore(input);
  const leaving = leavingHosts(plan, found);
  const beforePlan = (run: Run) =>
    restoreLostVolumes(context, run, {
      hosts: dead,
      command: ["resize", ...(dead.length === 0 ? [] : ["--dead", dead.join()])],
      confirmed,
      leaving: drainedNodes(context, found),
    });
  const done = `cluster ${plan.clusterName} has the hosts, roles and etcd members of the stack file`;
  if (leaving.length === 0 && before.steps.length === 1 && joiningHosts(input).length === 0) {
    // An earlier run may have ended during its deployment, after the last host had joined or left.
    if (!options.show) {
      await confirmLosses(context, losses);
      await deployRunningApp(context, { hasListedDifferences: true, beforePlan });
    }
    printLine(`${done}; there is nothing to resize`);
    return;
  }
  const after = resizeAfter({ ...input, found: afterUp(input) });
  const outline: OperationOutline = { ...before, steps: [...before.steps, upOutline(input), ...after.steps] };
  printLine(formatOperation(outline, options.markdown ? "markdown" : "text"));
  if (options.show) return;
  await confirmLosses(context, [
    ...losses,
    ...(losesTolerance(input) ? ["etcd then tolerates the failure of no member"] : []),
    ...movedHosts(plan, found).map(({ name, address }) => `${name} is reset at ${address}, which stops its pods`),
    ...abandoned.map(
      ({ node, claim }) => `the claim ${claim} is deleted, and its data stay only on the disk of ${node}`,
    ),
  ]);
  for (const { name, address, sshAddress = address } of leaving)
    if (dead.includes(name)) forgetHostKey(workspace, sshAddress, settings.controlPlane.ssh.port);
  await forgetSteps(before, context);
  await runOperation(before, { ...settings, others: otherAddresses(plan, found) });
  const beforeVerify = async () => {
    const joined = await present(context);
    refuse("the resize", resizeProblems(plan, joined, [], { volumes: [], blocked: [] }));
    await runOperation(resizeAfter({ ...input, found: joined }), { ...settings, others: otherAddresses(plan, joined) });
    if (hasPeers(plan)) await syncPeers(settings, plan, await presentCluster(settings, plan));
  };
  await deployRunningApp(context, {
    hasListedDifferences: true,
    beforePlan,
    beforeVerify,
    isStage: abandoned.length > 0,
  });
  // A claim that belongs to the stack is created again, without its data.
  if (abandoned.length > 0) await deployRunningApp(context, { hasListedDifferences: true, beforePlan: repairRegistry });
  printLine(done);
}

/** The cluster without nodes that quorum has not added, such as those of an autoscaler: they are not in the stack file. */
async function present(context: ResizeContext): Promise<ControlPlaneStatus> {
  const { plan, settings, options } = context;
  const found = await presentCluster(settings, plan);
  const reached = await probeUnlistedHosts(context, otherAddresses(plan, found));
  const own = (name: string) =>
    found.members.some(({ host }) => host === name) ||
    found.leaving.some(({ host }) => host === name) ||
    options.dead.includes(name);
  const ready = (name: string) => found.nodes.some((node) => node.name === name && node.ready);
  const foreign = [...reached].flatMap(([name, response]) =>
    !own(name) && (response === "foreign" || (response === "none" && ready(name))) ? [name] : [],
  );
  return {
    ...found,
    nodes: found.nodes.filter(({ name }) => !foreign.includes(name)),
    others: Object.fromEntries([...reached].map(([name, response]) => [name, response !== "none"])),
    foreign,
  };
}

/** How hosts that the stack's file does not have respond to SSH: as one of this cluster's, as a foreign one, or not at all. */
async function probeUnlistedHosts(
  { settings }: ResizeContext,
  others: ReadonlyMap<string, string>,
): Promise<ReadonlyMap<string, "own" | "foreign" | "none">> {
  using ssh = new Ssh(settings.workspace);
  const reached = [...others].map(async ([name, address]): Promise<[string, "own" | "foreign" | "none"]> => {
    try {
      const script = `[ ! -e ${hostDirectory}/cluster ] || echo own\n`;
      const { stdout } = await runOn(ssh, addressAt(settings.controlPlane, address), script);
      return [name, stdout.trim() === "own" ? "own" : "foreign"];
    } catch (error) {
      if (error instanceof HostUnreachable) return [name, "none"];
      throw error;
    }
  });
  return new Map(await Promise.all(reached));
}

/** The nodes that are still running, and leave the cluster. */
const drainedNodes = ({ plan }: Pick<OperationContext, "plan">, status: ControlPlaneStatus): string[] =>
  leavingHosts(plan, status).flatMap(({ name, to, isNode, down }) => (to === "out" && isNode && !down ? [name] : []));

/** Anything that keeps pods on the nodes being removed; read on a control plane host that remains. */
async function drainBlockersOf({ plan, settings }: ResizeContext, status: ControlPlaneStatus): Promise<DrainBlockers> {
  const nodes = drainedNodes({ plan }, status);
  const host = status.hosts.find(({ pods }) => pods.includes("kube-apiserver"))?.host;
  if (nodes.length === 0 || host === undefined) return { volumes: [], blocked: [] };
  using ssh = new Ssh(settings.workspace);
  const { code, stdout, stderr } = await runOn(ssh, addressOf(settings.controlPlane, host), drainBlockersScript(nodes));
  if (code !== 0) throw new Error(`volumes and pods cannot be read on ${host}: ${lastLines(stderr, 3).join("\n")}`);
  return parseDrainBlockers(nodes, stdout);
}

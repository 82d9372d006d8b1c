import { realpathSync, statSync } from "node:fs";
import { basename } from "node:path";
import { Ssh } from "../../engine/hosts/ssh.ts";
import { internalEndpoint, type PlannedHost } from "../../plan/control-plane/layout/index.ts";
import type { HostFindings } from "../../plan/control-plane/members/index.ts";
import {
  isJoining,
  kubeletProbe,
  machinesOf,
  replaceOperation,
  replaceProblems,
} from "../../plan/control-plane/operations/index.ts";
import { listOf, mapOf, oneProblem, refuse, valueAt } from "../../plan/util/index.ts";
import { trueCondition } from "../../engine/kubernetes/live-fields.ts";
import { writeAtomically } from "../../system/files.ts";
import { forgetHostKey } from "../../system/host-keys.ts";
import { openStackCluster } from "../stack/open-cluster.ts";
import { withFirstHost } from "./first-host.ts";
import { checkRunningApp, deployRunningApp } from "./keep-app.ts";
import { announceVolumes, findHostVolumes } from "./lost-volumes.ts";
import { confirmLosses, executeOperation, type OperationContext, operationContext } from "./operation-context.ts";
import { restoreLostVolumes } from "./restore-lost.ts";
import { addressOf, queryHosts, runOn } from "../hosts/run-operation.ts";

/** `control-plane replace HOST`: a new machine takes the place of a lost one, and its volumes are restored. */
export async function replace(given: OperationContext, [name = ""]: readonly string[]): Promise<void> {
  const found = await queryMachine(given, name);
  const context = given.plan.first.name === name ? await withAnotherFirstHost(given, found) : given;
  const { plan, settings, options, log } = context;
  refuse("the replacement", replaceProblems(plan, name));
  const host = machinesOf(plan).find((each) => each.name === name);
  if (host === undefined || found === undefined) return;
  const app = await checkRunningApp(context);
  if (app !== undefined) await checkNewAddress(context, host, found);
  const confirmed = app === undefined ? [] : await findHostVolumes(context, app, [name]);
  const losses = announceVolumes(context, confirmed);
  if (!options.show) await confirmLosses(context, losses);
  if (context !== given) saveFirstHost(context);
  if (!options.show && isJoining(plan, host, found)) {
    log(`an earlier run has started to add ${name} at ${host.address}; this run continues with that`);
  } else if (await executeOperation(replaceOperation(settings.controlPlane, plan, host), context)) {
    log(`${name} is removed; adding the new machine at ${host.address}`);
  } else if (options.show) return;
  // After an interruption of the deployment, the member responds and nothing is left to remove, but that still has to finish.
  await deployRunningApp(context, {
    beforePlan: (run) => restoreLostVolumes(context, run, { hosts: [name], command: ["replace", name], confirmed }),
  });
}

/** What the machine at a host's address reports; undefined if the stack has no such host. A new machine has another host key. */
async function queryMachine(
  { plan, settings, options }: OperationContext,
  name: string,
): Promise<HostFindings | undefined> {
  const host = machinesOf(plan).find((each) => each.name === name);
  if (host === undefined) return undefined;
  const [found] = await queryHosts([name], settings);
  if (found?.unreachable === undefined || options.show) return found;
  forgetHostKey(settings.workspace, host.sshAddress ?? host.address, settings.controlPlane.ssh.port);
  return (await queryHosts([name], settings))[0];
}

/** Hosts join through the first one, so another takes that part if it is lost. The context stays as it is if none can. */
async function withAnotherFirstHost(
  context: OperationContext,
  lost: HostFindings | undefined,
): Promise<OperationContext> {
  const { plan, settings, stack } = context;
  // The machine that has created the cluster is still there.
  if (lost?.authorities === true && lost.joined === undefined) return context;
  const others = plan.hosts.flatMap(({ name, role }) =>
    role === "control-plane" && name !== plan.first.name ? name : [],
  );
  const next = (await queryHosts(others, settings)).find(
    ({ cluster, authorities, etcd }) =>
      cluster === plan.clusterName && authorities && (etcd === "answers" || !plan.members.includes(plan.first.name)),
  );
  const changed = next && withFirstHost(stack, next.host);
  return changed === undefined ? context : operationContext({ ...context, stack: changed });
}

function saveFirstHost({ plan, stack, options, log }: OperationContext): void {
  const { file, text } = stack.options.source;
  const change = `quorum:controlPlane.firstHost to ${plan.first.name} in ${basename(file)}, as hosts join through the first one`;
  if (!options.show) writeAtomically(realpathSync(file), text, statSync(file).mode);
  log(options.show ? `this sets ${change}` : `set ${change}; commit it`);
}

/** If a host has a new address, reminds of its DNS records. @throws if its old machine is not lost */
async function checkNewAddress(context: OperationContext, host: PlannedHost, found: HostFindings): Promise<void> {
  const { plan, stack, log } = context;
  const { name, address } = host;
  const { kubectl } = await openStackCluster(stack);
  const node = await kubectl.find("nodes", { name });
  const addresses = listOf(valueAt(node, ["status", "addresses"]))
    .map(mapOf)
    .flatMap((each) => (each["type"] === "InternalIP" ? String(each["address"]) : []));
  const [previous] = addresses;
  if (previous === undefined || addresses.includes(address)) return;
  const refuseAddress = (rule: string, fix: string): void =>
    refuse("the replacement", oneProblem(`quorum:controlPlane.hosts.${name}.address`, { value: address, rule, fix }));
  if (found.joined === "whole" || found.authorities)
    refuseAddress(
      "that machine is in a cluster already",
      `correct it, or run \`npx quorum control-plane resize\` if the machine has only moved from ${previous}`,
    );
  // A node stays Ready for up to a minute after its loss.
  if (trueCondition(node, "Ready") !== undefined && (await hasKubelet(context, previous)))
    refuseAddress(`the host still runs at ${previous}`, "back up its volumes and turn it off, or set the address back");
  const reason = plan.endpoint === internalEndpoint ? "" : ` first, as hosts join at ${plan.endpoint}`;
  log(
    `${name} moves from ${previous} to ${address}: update the DNS records of \`npx quorum plan --stack ${stack.name}\`${reason}`,
  );
}

/** The first host is asked, as a firewall may hide the port from this machine. */
async function hasKubelet({ plan, settings }: OperationContext, address: string): Promise<boolean> {
  using ssh = new Ssh(settings.workspace);
  const script = `${kubeletProbe(address)}\n`;
  return (await runOn(ssh, addressOf(settings.controlPlane, plan.first.name), script)).code === 0;
}

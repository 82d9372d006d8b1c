import { list, refuse } from "../../plan/util/index.ts";
import type { HostFindings } from "../../plan/control-plane/members/index.ts";
import {
  runtimeOperation,
  upgradeCheckScript,
  upgradeOf,
  upgradeOperation,
  upgradeProblems,
} from "../../plan/control-plane/operations/index.ts";
import { pause } from "../../system/process.ts";
import { checkRunningApp, deployRunningApp } from "./keep-app.ts";
import { onAllHosts, stageRelease } from "../hosts/prepare-hosts.ts";
import { queryHosts } from "../hosts/run-operation.ts";
import { printLine } from "../../system/output.ts";
import { executeOperation, type OperationContext } from "./operation-context.ts";

/** `control-plane upgrade`: upgrades to the version in the stack file, and to the containerd and runc of this version of quorum. */
export async function upgrade(context: OperationContext, version: string): Promise<void> {
  const { plan, settings, steps } = context;
  const { controlPlane } = settings;
  // Problems that can be found without connecting to a host are reported first.
  refuse("the upgrade", upgradeProblems(controlPlane, plan, version, []));
  const checkHosts = async (needsBinaries: boolean) => {
    const found = await queryAfterRestarts(context);
    refuse("the upgrade", upgradeProblems(controlPlane, plan, version, found, needsBinaries));
    return found;
  };
  let findings = await checkHosts(controlPlane.install !== true);
  await checkRunningApp(context);
  if (controlPlane.install === true && !context.options.show) {
    await stageRelease(settings, plan);
    findings = await checkHosts(true);
  }
  const checks = await onAllHosts(settings, plan, (host) => upgradeCheckScript(steps, host, !context.options.show));
  for (const program of ["containerd", "runc"] as const) {
    const outdated = new Map(
      checks.flatMap(({ host, stdout }) =>
        [...stdout.matchAll(new RegExp(`^${program} (.+)$`, "gm"))].map(([, from = ""]) => [host, from]),
      ),
    );
    if (outdated.size > 0) await executeOperation(runtimeOperation(steps, outdated, program), context);
  }
  const isCurrent =
    checks.some(({ stdout }) => stdout.includes(`applied ${version}\n`)) &&
    findings.every(({ versions: { kubelet, apiServer = version } }) => kubelet === version && apiServer === version);
  // kubeadm would restart the control plane for nothing.
  if (isCurrent && controlPlane.install === true) printLine(`the cluster runs Kubernetes ${version} already`);
  else if (await executeOperation(upgradeOperation(steps, upgradeOf(version, findings)), context))
    printLine(`the cluster runs Kubernetes ${version}; updating the stack's steps and kubeconfig`);
  // Also if nothing was left to upgrade: an earlier run may have ended during its deployment.
  if (!context.options.show) await deployRunningApp(context);
}

const restartSeconds = 60;

/** Queries all hosts. An interrupted upgrade may leave etcd restarting, and such a member needs time, not a recovery. */
async function queryAfterRestarts({ plan, settings }: OperationContext): Promise<HostFindings[]> {
  const hosts = [...plan.hosts, ...plan.etcdHosts].map(({ name }) => name);
  const mayBeRestarting = ({ host, etcd, unreachable, expired }: HostFindings): boolean =>
    plan.members.includes(host) && etcd !== "answers" && unreachable === undefined && !expired;
  let findings = await queryHosts(hosts, settings);
  const down = findings.filter(mayBeRestarting).map(({ host }) => host);
  if (down.length > 0)
    printLine(`waiting up to ${restartSeconds} s for etcd on ${list(down)}, which may be restarting`);
  const deadline = performance.now() + restartSeconds * 1000;
  while (findings.some(mayBeRestarting) && performance.now() < deadline) {
    await pause(3000);
    findings = await queryHosts(hosts, settings);
  }
  return findings;
}

import { existsSync } from "node:fs";
import { HostUnreachable, Ssh } from "../../engine/hosts/ssh.ts";
import { kubeconfigFile } from "../../engine/kubernetes/cluster-access.ts";
import { workspace } from "../../engine/stack-file/load-stack.ts";
import { planControlPlane } from "../../plan/control-plane/index.ts";
import { adminKubeconfig, printKubeconfig } from "../../plan/control-plane/layout/index.ts";
import { otherStackLines } from "../../plan/control-plane/steps/index.ts";
import { lines, prelude } from "../../plan/util/index.ts";
import { writePrivate } from "../../system/files.ts";
import { lastLines } from "../../system/process.ts";
import { addressOf, type OperationSettings, runOn } from "./run-operation.ts";

/**
 * Copies the kubeconfig from a stack's first host, if that has one, as operations change its certificates. A new clone, which has none, also
 * asks the other control-plane hosts.
 *
 * @returns the message of each login that has failed, and of each host that is not the stack's
 */
export async function fetchKubeconfig(
  controlPlane: OperationSettings["controlPlane"],
  stack: string,
  owner: string | undefined,
): Promise<string[]> {
  const plan = planControlPlane(controlPlane);
  const context = { settings: controlPlane, plan, stack: { name: stack, owner } };
  using ssh = new Ssh(workspace);
  const failures: string[] = [];
  const file = kubeconfigFile(workspace, stack);
  const others = plan.hosts.filter(({ name, role }) => role === "control-plane" && name !== plan.first.name);
  for (const host of [plan.first, ...others]) {
    const { name, address, sshAddress = address } = host;
    // With a wrong address, that of another cluster must not replace the stack's.
    const check = otherStackLines(context, host);
    const script = lines(prelude, check, `[ -e ${adminKubeconfig} ] || exit 0`, printKubeconfig(sshAddress));
    try {
      const { code, stdout, stderr } = await runOn(ssh, addressOf(controlPlane, name), script);
      if (code === 0 && stdout.includes("clusters")) writePrivate(file, stdout);
      if (code !== 0) failures.push(...lastLines(stderr, 1));
    } catch (error) {
      // The command reports it when it needs the host.
      if (!(error instanceof HostUnreachable)) throw error;
      failures.push(error.message);
    }
    if (existsSync(file)) break;
  }
  return failures;
}

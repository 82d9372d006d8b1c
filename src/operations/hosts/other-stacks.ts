import { Ssh } from "../../engine/hosts/ssh.ts";
import { workspace } from "../../engine/stack-file/load-stack.ts";
import { planControlPlane } from "../../plan/control-plane/index.ts";
import type { PlannedHost, StepContext } from "../../plan/control-plane/layout/index.ts";
import { otherStackLines } from "../../plan/control-plane/steps/index.ts";
import { lines, prelude } from "../../plan/util/index.ts";
import { Interrupted } from "../../system/errors.ts";
import { lastLines } from "../../system/process.ts";
import { addressOf, type OperationSettings, runOn } from "./run-operation.ts";

/**
 * Asks all hosts whose they are, and changes nothing.
 *
 * @param isNew whether the stack has no file yet
 * @throws with each host that belongs to another stack or cluster
 */
export async function refuseOtherStacks(
  controlPlane: OperationSettings["controlPlane"],
  stack: StepContext["stack"],
  isNew = false,
): Promise<void> {
  if (controlPlane.local) return;
  const plan = planControlPlane(controlPlane);
  using ssh = new Ssh(workspace);
  const refusalOf = async (host: PlannedHost): Promise<string[]> => {
    const script = lines(prelude, otherStackLines({ settings: controlPlane, plan, stack }, host, isNew));
    try {
      const { code, stderr } = await runOn(ssh, addressOf(controlPlane, host.name), script);
      return code === 1 ? lastLines(stderr, 1) : [];
    } catch (error) {
      if (error instanceof Interrupted) throw error;
      // A command that needs this host reports the failed login.
      return [];
    }
  };
  const refusals = (await Promise.all([...plan.hosts, ...plan.etcdHosts].map(refusalOf))).flat();
  if (refusals.length > 0) throw new Error(refusals.join("\n"));
}

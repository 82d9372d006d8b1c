import { apiPort, internalEndpoint } from "../../plan/control-plane/layout/index.ts";
import {
  endpointHost,
  moveOperation,
  moveProblems,
  previousAddress,
} from "../../plan/control-plane/operations/index.ts";
import { hasOneHost } from "../../plan/control-plane/steps/index.ts";
import { refuse } from "../../plan/util/index.ts";
import { queryHosts } from "../hosts/run-operation.ts";
import { engineOf, openPulumiState } from "../stack/open-engine.ts";
import { deployRunningApp } from "./keep-app.ts";
import { confirmLosses, executeOperation, type OperationContext } from "./operation-context.ts";

/** The part of `control-plane resize` for a cluster whose only host has another address. @returns whether that is the case */
export async function moveOnlyHost(context: OperationContext): Promise<boolean> {
  const { plan, settings, steps, stack, options, log } = context;
  const { name, address } = plan.first;
  const [found] = hasOneHost(plan) ? await queryHosts([name], settings) : [];
  if (found?.address === undefined) return false;
  const previous = previousAddress(plan, found);
  if (previous === undefined) {
    // Behind NAT, only `sshAddress` changes. An earlier run may also have ended after its last step.
    if (!options.show) await movePulumiState(context);
    return false;
  }
  refuse("the move", moveProblems(plan, previous));
  if (!options.show)
    await confirmLosses(context, [
      `${name} moves from ${previous} to ${address}, and all its pods restart`,
      "if its disk is a copy, the original must be off, and what that has written since is lost",
    ]);
  if (!(await executeOperation(moveOperation(steps, previous), context))) return true;
  log(`${name} is at ${address}; the DNS records of all its hostnames must follow`);
  if (endpointHost(plan.endpoint) === address)
    log(
      `delete .quorum/${stack.name}.kubeconfig in other clones, and give CI new credentials, as both have ${previous}`,
    );
  await movePulumiState(context);
  await deployRunningApp(context, { hasListedDifferences: true });
  return true;
}

/** Previews and the checks of a deployment use the kubeconfig in Pulumi's state, before any step could replace it. */
async function movePulumiState(context: OperationContext): Promise<void> {
  const { endpoint, first } = context.plan;
  if (endpoint !== internalEndpoint && endpointHost(endpoint) !== first.address) return;
  const server = endpoint === internalEndpoint ? `${first.sshAddress ?? first.address}:${apiPort}` : endpoint;
  const choice = await engineOf(context);
  if (choice.engine === "cli" && !choice.isNew) await (await openPulumiState(context, choice)).moveServer(server);
}

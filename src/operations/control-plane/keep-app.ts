import { isFailedRequest } from "../../engine/kubernetes/kubectl.ts";
import { adminKubeconfig } from "../../plan/control-plane/layout/index.ts";
import { pause } from "../../system/process.ts";
import { deployStack } from "../deploy/deploy-stack.ts";
import { openStackCluster, readForGuard } from "../stack/open-cluster.ts";
import { addressChangeLines } from "../tenants/address-change.ts";
import { readLiveOffer } from "../tenants/guard-tenants.ts";
import { lacksKubeconfig } from "../stack/open-engine.ts";
import { canPrompt, confirm } from "../../system/prompt.ts";
import { readRunningApp } from "../releases/running-app.ts";
import { checkHandover } from "../deploy/check-stack.ts";
import { withNextStep } from "../deploy/failed-run.ts";
import { onHosts } from "../deploy/deployments.ts";
import { fetchKubeconfig } from "../hosts/fetch-kubeconfig.ts";
import type { OperationContext } from "./operation-context.ts";
import type { Run } from "../stack/run.ts";

/**
 * Before an operation changes its first host: says which app the deployment at its end keeps, and asks on a terminal if pods change.
 *
 * @returns the run with that app; undefined if the cluster does not respond
 * @throws if that deployment would be refused
 */
export async function checkRunningApp(context: OperationContext): Promise<Run | undefined> {
  const { options, log } = context;
  // Expired certificates and interrupted operations are reasons to run an operation.
  if ((await clusterProblem(context)) !== undefined) {
    log("the cluster does not respond now, so the app to keep is read from it after the steps on the hosts");
    return undefined;
  }
  await checkHandover(context);
  const { run, changed } = await readRunningApp(context);
  if (changed.length > 0 && !options.show && options.yes !== true && canPrompt()) await confirm();
  return run;
}

/**
 * The deployment that finishes an operation: it lets hosts join, and updates the objects that depend on them. The app is read again, as
 * another release may have been deployed in the meantime.
 *
 * @throws if the cluster does not respond, as the app that runs is then unknown
 */
export async function deployRunningApp(context: OperationContext, own?: Parameters<typeof onHosts>[0]): Promise<void> {
  const { timeoutSeconds } = context.options;
  const deadline = performance.now() + timeoutSeconds * 1000;
  let problem = await clusterProblem(context);
  if (problem !== undefined) context.log(`waiting for the API server at ${context.plan.endpoint} …`);
  for (; problem !== undefined; problem = await clusterProblem(context)) {
    if (performance.now() > deadline)
      throw new Error(
        `the steps on the hosts are done, but the cluster has not responded for ${timeoutSeconds} s, so nothing was deployed; fix that, and run the same command again: ${problem}`,
      );
    await pause(1000);
  }
  const offer = await readForGuard(context.stack, readLiveOffer);
  await deployStack(context, onHosts(own)).catch((error: unknown) => {
    // The messages of host steps recommend `up`.
    throw withNextStep(error, "to finish, run this command again; up would also deploy the app of this checkout");
  });
  for (const line of (await readForGuard(context.stack, (kubectl) => addressChangeLines(kubectl, offer))) ?? [])
    context.log(line);
}

/** Why the cluster cannot be read; undefined if it can. */
async function clusterProblem(context: OperationContext): Promise<string | undefined> {
  await fetchKubeconfig(context.stack);
  if (lacksKubeconfig(context)) return `${adminKubeconfig} cannot be read on ${context.plan.first.name}`;
  try {
    const { kubectl } = await openStackCluster(context.stack);
    await kubectl.list("namespaces", {}, { timeoutSeconds: 10, idempotent: false });
    return undefined;
  } catch (error) {
    if (isFailedRequest(error)) return (error as Error).message;
    throw error;
  }
}

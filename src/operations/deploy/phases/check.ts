import { DeliveredError } from "../../../engine/inventory/delivered.ts";
import { isFailedRequest } from "../../../system/kube-api/api-error.ts";
import { PrintedLines } from "../../../system/output.ts";
import { ignoreOutage, refuseOtherEngine, usesPulumi } from "../../stack/open-engine.ts";
import { dataLossPrompt } from "../../stack/data-loss-prompt.ts";
import { checkCapacity } from "../check-capacity.ts";
import { checkPolicy, confirmDataLoss, refuseOtherMainPort } from "../check-plan.ts";
import { type CheckedRun, type Deployment, isNewApp, type PlannedRun, type Step } from "../deployment.ts";
import { inSequence } from "../run-steps.ts";

/** Refuses a plan before a host, the registry or an object has changed. The repair of hosts is only refused after their steps. */
export async function check(run: PlannedRun, deployment: Deployment): Promise<CheckedRun> {
  const printed = new PrintedLines();
  const checked = { ...run, printed, confirm: dataLossPrompt("up", run.options, run.log) };
  if (deployment.repairsHosts === true) return checked;
  await inSequence<CheckedRun>({ ...checked, log: printed.remember(run.log) }, deployment, [
    requireObjects,
    ...(isNewApp(deployment.app) ? [checkCapacity] : []),
    ...checksOfObjects(deployment.isPreview !== true && mayRepair(run)),
  ]);
  return checked;
}

/** Checks the objects with their digests, under the Lease: a build takes minutes, and host steps may only now have brought a cluster. */
export async function checkAgain(run: CheckedRun, deployment: Deployment): Promise<void> {
  const log = run.printed.withoutRepeats(run.log);
  await inSequence({ ...run, log }, deployment, [requireObjects, ...checksOfObjects(false)]);
}

/** @throws the failure of a program that has declared nothing to check */
function requireObjects({ plan: { failure, objects } }: PlannedRun): void {
  if (failure !== undefined && objects.length === 0) throw failure;
}

/** @param mayBeDown whether a cluster that cannot be read is no reason to stop yet */
const checksOfObjects = (mayBeDown: boolean): Step<CheckedRun>[] => [
  checkPolicy,
  (run) => (mayBeDown ? refuseOtherEngine(run).catch(ignoreOutage) : refuseOtherEngine(run)),
  (run, { isPreview = false }) => refuseFailure(run, mayBeDown, isPreview),
  refuseOtherMainPort,
  confirmDataLoss,
];

/** Whether the direct engine has host steps to run, which may make the cluster answer. */
const mayRepair = (run: PlannedRun): boolean =>
  !usesPulumi(run) &&
  run.options.targets === undefined &&
  (run.plan.hostSteps.length > 0 || (run.stack.config().controlPlane.mode === "kubeadm" && run.skipsHosts !== true));

/** @throws what the planner has refused: foreign objects, data at risk, and what the API server rejects */
function refuseFailure(run: PlannedRun, mayBeDown: boolean, isPreview: boolean): void {
  const { failure } = run.plan;
  // A stack that was handed over to a GitOps tool still gets its images and host steps.
  const isDelivered =
    failure instanceof DeliveredError && !isPreview && !usesPulumi(run) && run.options.targets === undefined;
  if (failure !== undefined && !isDelivered && !(mayBeDown && isFailedRequest(failure))) throw failure;
}

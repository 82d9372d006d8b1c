import { DeliveredError } from "../../../engine/inventory/delivered.ts";
import { isFailedRequest } from "../../../system/kube-api/api-error.ts";
import { ignoreOutage, refuseOtherEngine, usesPulumi } from "../../stack/open-engine.ts";
import { dataLossPrompt } from "../../stack/data-loss-prompt.ts";
import { checkCapacity } from "../check-capacity.ts";
import { checkPolicy, confirmDataLoss } from "../check-plan.ts";
import { type CheckedRun, type Deployment, isNewApp, type PlannedRun, type Step } from "../deployment.ts";
import { inSequence } from "../run-steps.ts";

/** Refuses a plan before a host, the registry or an object has changed. The repair of hosts is only refused after their steps. */
export async function check(run: PlannedRun, deployment: Deployment): Promise<CheckedRun> {
  const printed = new Set<string>();
  const checked = { ...run, printed, confirm: dataLossPrompt("up", run.options, run.log) };
  if (deployment.repairsHosts === true) return checked;
  const { failure, objects } = run.plan;
  if (failure !== undefined && objects.length === 0) throw failure;
  const log = (line: string): void => {
    printed.add(line);
    run.log(line);
  };
  await inSequence<CheckedRun>({ ...checked, log }, deployment, [
    ...(isNewApp(deployment.app) ? [checkCapacity] : []),
    ...checksOfObjects(deployment.isPreview !== true && mayRepair(run)),
  ]);
  return checked;
}

/** Checks the objects with their digests, under the Lease: a build takes minutes, and host steps may only now have brought a cluster. */
export async function checkAgain(run: CheckedRun, deployment: Deployment): Promise<void> {
  const { failure, objects } = run.plan;
  if (failure !== undefined && objects.length === 0) throw failure;
  const log = (line: string): void => void (run.printed.has(line) || run.log(line));
  await inSequence({ ...run, log }, deployment, checksOfObjects(false));
}

/** @param mayBeDown whether a cluster that cannot be read is no reason to stop yet */
const checksOfObjects = (mayBeDown: boolean): Step<CheckedRun>[] => [
  checkPolicy,
  (run) => (mayBeDown ? refuseOtherEngine(run).catch(ignoreOutage) : refuseOtherEngine(run)),
  (run, { isPreview = false }) => refuseFailure(run, mayBeDown, isPreview),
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

import { type PolicyReport, refusals } from "../../../policy/check-policy.ts";
import { defaultsOf } from "../../config/schema/editions.ts";
import type { StackPlan } from "../../engine/engine.ts";
import { confirmLosses } from "../../engine/inventory/confirm-losses.ts";
import { findLosses } from "../../engine/inventory/data-loss.ts";
import { enforce, evaluatePolicies } from "../../engine/session/enforce-policy.ts";
import type { Run } from "../stack/run.ts";
import type { CheckedRun } from "./deployment.ts";

const policyReport = ({ stack, plan }: CheckedRun): PolicyReport =>
  evaluatePolicies(stack.onThisMachine().config(), stack.name, plan.objects);

export const violatesPolicy = (run: CheckedRun): boolean => refusals(policyReport(run)).length > 0;

/** @throws ExitError if the objects violate a mandatory rule */
export const checkPolicy = (run: CheckedRun): void => enforce(policyReport(run), run.log, run.hasChangedHosts);

/** Before edition 4, Pulumi's own commands deployed what a stack's name alone made mandatory. */
export function checkPolicyUnderPulumi({
  stack,
  plan: { objects },
  log,
}: Run & { readonly plan: Pick<StackPlan, "objects"> }): void {
  const config = stack.config();
  const report = evaluatePolicies(config, stack.name, objects);
  const isStrict = defaultsOf(config.edition).isStrictUnderPulumi || config.policy.enforcement !== undefined;
  if (isStrict || refusals(report).length === 0) return enforce(report, log);
  enforce(
    evaluatePolicies({ ...config, policy: { ...config.policy, enforcement: "advisory" } }, stack.name, objects),
    log,
  );
  log(
    `warning: stack ${stack.name} violates the policy; npx quorum up refuses that, and from quorum:edition 4 on, pulumi up does too`,
  );
}

/** @throws if the user declines */
export function confirmDataLoss(run: CheckedRun): Promise<void> {
  const { cluster, userLosses } = run.plan;
  return confirmLosses("up", run, userLosses, async () =>
    cluster === undefined ? [] : findLosses(cluster.kubectl, cluster.plan),
  );
}

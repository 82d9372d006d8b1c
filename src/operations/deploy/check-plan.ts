import { type PolicyReport, refusals } from "../../../policy/check-policy.ts";
import { defaultsOf } from "../../config/schema/editions.ts";
import type { StackPlan } from "../../engine/engine.ts";
import { confirmLosses } from "../../engine/inventory/confirm-losses.ts";
import { findLosses } from "../../engine/inventory/data-loss.ts";
import { enforce, evaluatePolicies } from "../../engine/session/enforce-policy.ts";
import { isApplied, isPulumiManaged } from "../../engine/inventory/adopt.ts";
import { servingKinds, templateOf } from "../../engine/kubernetes/live-fields.ts";
import { portsOf } from "../../plan/services/index.ts";
import { problemAt, refuse, valueAt } from "../../plan/util/index.ts";
import { usesPulumi } from "../stack/open-engine.ts";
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

/** @throws if a switch of the engine changes the main port of a service, as only the direct engine keeps the order of `ports` */
export function refuseOtherMainPort(run: CheckedRun): void {
  const { cluster } = run.plan;
  const problems = (cluster?.plan.changes ?? []).flatMap(({ object, live }) => {
    if (live === undefined || !servingKinds.has(live.kind)) return [];
    const isSwitch = usesPulumi(run) ? isApplied(live) : isPulumiManaged(live);
    const name = isSwitch ? object.metadata.labels?.["app"] : undefined;
    if (name === undefined) return [];
    const { portsToChoose } = run.stack.config().services[name] ?? {};
    const [before, after] = [live, object].map((each) => valueAt(templateOf(each), mainPortPath));
    if (before === after || !portsOf({ ports: portsToChoose }).some((each) => each.port === before)) return [];
    return problemAt(`quorum:services.${name}.port`, {
      value: null,
      rule: `this engine would move the main port from ${String(before)} to ${String(after)}, as only Pulumi sorts the keys of ports`,
      fix: `set it to ${String(before)}`,
    });
  });
  refuse("the switch of the engine", problems);
}

const mainPortPath = ["spec", "containers", "0", "ports", "0", "containerPort"];

/** @throws if the user declines */
export function confirmDataLoss(run: CheckedRun): Promise<void> {
  const { cluster, userLosses } = run.plan;
  return confirmLosses("up", run, userLosses, async () =>
    cluster === undefined ? [] : findLosses(cluster.kubectl, cluster.plan),
  );
}

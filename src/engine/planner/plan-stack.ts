import { dataRulesOf } from "../../config/data-rules.ts";
import { findKubectlFields } from "../inventory/kubectl-fields.ts";
import type { StackHome } from "../inventory/stack-home.ts";
import type { Kubectl } from "../kubernetes/kubectl.ts";
import { type Session, unchangedCache } from "../session/session.ts";
import type { Wave } from "../runtime/waves.ts";
import { type ChangePlan, type ObjectChange, planChanges, type PulumiStack } from "./changes.ts";
import { findReruns } from "./failed-jobs.ts";
import { defaultsOfValues } from "../../config/schema/editions.ts";
import { isRollback } from "../../config/rollback-run.ts";

/** Plans the changes of a session's objects, including the fields that kubectl added to them and the failed jobs that run again. Changes nothing. */
export async function planStack(
  session: Session,
  kubectl: Kubectl,
  home: StackHome,
  waves: readonly Wave[],
  pulumi?: PulumiStack,
): Promise<ChangePlan> {
  const plan = await planChanges(
    kubectl,
    home,
    waves,
    session.targets,
    session.isUncached === true ? undefined : unchangedCache(session, home),
    session.allowsEmpty,
    dataRulesOf(session.config.values),
    pulumi,
    isRollback(session.config.values),
  );
  const found = await findKubectlFields(kubectl, plan.changes);
  const areRemoved = defaultsOfValues(session.config.values).removesKubectlFields;
  const reruns = await findReruns(kubectl, plan.changes);
  const changes = plan.changes.map((change): ObjectChange => {
    const { desired } = change;
    if (reruns.some((rerun) => rerun.desired === desired))
      return { desired, action: "create", fields: [], live: undefined, object: desired.object };
    const paths = found.get(change);
    if (paths === undefined) return change;
    return { ...change, kubectlFields: { paths, areRemoved }, ...(areRemoved && { action: "update" }) };
  });
  return { ...plan, changes, reruns };
}

import { dataRulesOf } from "../../config/data-rules.ts";
import { mapStrings } from "../../plan/util/index.ts";
import { findKubectlFields } from "../inventory/kubectl-fields.ts";
import type { StackHome } from "../inventory/stack-home.ts";
import type { Kubectl } from "../kubernetes/kubectl.ts";
import { type Session, unchangedCache } from "../session/session.ts";
import type { Wave } from "../runtime/waves.ts";
import { type ChangePlan, type ObjectChange, planChanges, type PulumiStack } from "./changes.ts";
import { findReruns } from "./failed-jobs.ts";
import { findOutdated, readClaims } from "./outdated-migrations.ts";
import { defaultsOfValues } from "../../config/schema/editions.ts";
import { isRollback } from "../../config/rollback-run.ts";
import { refuseRejectedPasswords } from "./rejected-passwords.ts";
import { refuseTakenPorts } from "./taken-ports.ts";
import { refuseTakenRoutes } from "./taken-routes.ts";

/** Plans the changes of a session's objects, including the fields that kubectl added to them and the jobs that run again. Changes nothing. */
export async function planStack(
  session: Session,
  kubectl: Kubectl,
  home: StackHome,
  waves: readonly Wave[],
  pulumi?: PulumiStack,
): Promise<ChangePlan> {
  const { migrations = new Map() } = session;
  const reading = readClaims(kubectl, migrations);
  reading.catch(() => undefined);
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
  await refuseTakenRoutes(kubectl, home, plan.changes);
  await refuseTakenPorts(kubectl, home, plan.changes);
  await refuseRejectedPasswords(session, kubectl, waves, plan);
  const found = await findKubectlFields(kubectl, plan.changes);
  const areRemoved = defaultsOfValues(session.config.values).removesKubectlFields;
  const migratedClaims = await reading;
  const reruns = (
    await Promise.all([
      findReruns(kubectl, plan.changes),
      findOutdated(kubectl, plan.changes, migrations, migratedClaims),
    ])
  ).flat();
  const changes = plan.changes.map((change): ObjectChange => {
    const { desired } = change;
    if (reruns.some((rerun) => rerun.desired === desired))
      return { desired, action: "create", fields: [], live: undefined, object: desired.object };
    const paths = found.get(change);
    if (paths === undefined) return change;
    return { ...change, kubectlFields: { paths, areRemoved }, ...(areRemoved && { action: "update" }) };
  });
  return { ...plan, changes: await hideFormerSecrets(session, kubectl, changes), reruns, migratedClaims };
}

async function hideFormerSecrets(
  { formerSecrets }: Session,
  kubectl: Kubectl,
  changes: readonly ObjectChange[],
): Promise<readonly ObjectChange[]> {
  if (formerSecrets === undefined || changes.every(({ fields }) => fields.length === 0)) return changes;
  const secretsIn = await formerSecrets(kubectl);
  return changes.map((change) => {
    const { live, desired, fields } = change;
    if (live === undefined || fields.length === 0) return change;
    const secrets = secretsIn(live, desired.urn);
    // kubectl copies a whole object into an annotation.
    const hide = (text: string): string =>
      secrets.includes(text) || (secrets.length > 0 && text.startsWith('{"apiVersion"')) ? "(hidden)" : text;
    return { ...change, fields: fields.map((field) => ({ ...field, from: mapStrings(field.from, hide) })) };
  });
}

import type { ChangePlan } from "../planner/changes.ts";
import { planStack } from "../planner/plan-stack.ts";
import { chooseTargets } from "../planner/choose-targets.ts";
import { findHome } from "../inventory/find-home.ts";
import { createImportFile } from "../pulumi-cli/import-file.ts";
import { findLosses, type DataLoss, lossLines } from "../inventory/data-loss.ts";
import { isForbidden } from "../kubernetes/kubectl.ts";
import { pulumiId } from "../runtime/objects.ts";
import { countChanges, changeLines, previewJson, previewLines, summarize } from "../planner/report.ts";
import {
  claimOf,
  type Evaluation,
  evaluate,
  kubectlSettings,
  openCluster,
  reportHiddenSecrets,
  type Session,
} from "../session/session.ts";
import { ExitError } from "../../system/errors.ts";
import { paintChange } from "../../system/terminal.ts";
import { planReadOnly } from "./read-only-plan.ts";

/** Prints what `up` would change; changes nothing. With `json`, returns the same in machine-readable form. */
export async function preview(session: Session, json: boolean, expectsNoChange = false): Promise<object | undefined> {
  const evaluation = await evaluate(session, "preview");
  session.enforcePolicy?.(evaluation.objects, session.log);
  const { plan, losses } = await planOf(session, evaluation);
  if (json)
    return { ...previewJson(session.config.stack, evaluation, plan), losses, import: importOf(evaluation, plan) };
  for (const line of [...previewLines(evaluation.images, evaluation.steps), ...changeLines(plan)])
    session.log(paintChange(line));
  if (losses.length > 0) for (const line of ["permanently lost with up:", ...lossLines(losses)]) session.log(line);
  const counts = countChanges(plan);
  session.log(summarize(counts, true));
  if (expectsNoChange && counts.created + counts.changed + counts.deleted > 0)
    throw new ExitError(
      `stack ${session.config.stack} differs from its cluster; npx quorum up applies these changes`,
      2,
    );
  return undefined;
}

/** Input for `pulumi import --file` to manage the same objects; without the provider's secrets. */
function importOf({ resources }: Evaluation, plan: ChangePlan): object {
  const present = plan.changes
    .filter(({ live }) => live !== undefined)
    .map(({ desired }) => ({ urn: desired.urn, id: pulumiId(desired.object) }));
  const { nameTable, resources: specs } = createImportFile(resources, present);
  return { nameTable, resources: specs };
}

/** If the cluster does not exist yet, every object is planned for creation. */
async function planOf(
  session: Session,
  { cluster, waves: program, objects }: Evaluation,
): Promise<{ plan: ChangePlan; losses: readonly DataLoss[] }> {
  const { targets = [] } = session;
  if (cluster !== undefined) {
    const kubectl = await openCluster(session, cluster);
    const home = await findHome(kubectl, claimOf(session), objects);
    const tried = await planStack(session, kubectl, home, program).catch((error: unknown) => {
      if (!isForbidden(error)) throw error;
      return undefined;
    });
    if (tried !== undefined) reportHiddenSecrets(session);
    else
      session.log(
        "this account may not try changes or read Secrets, so the API server does not check the changes, and the values of secrets are not compared, nor the reruns of jobs with secrets",
      );
    const plan = tried ?? (await planReadOnly(session, await kubectlSettings(session, cluster), home, program));
    return { plan, losses: await findLosses(kubectl, plan) };
  }
  if (objects.length > 0)
    session.log("the cluster's kubeconfig is only known after up, so all objects are shown as new");
  const chosen = targets.length === 0 ? undefined : chooseTargets(program, targets, [], () => false);
  const waves = chosen?.waves ?? program;
  const changes = waves
    .flatMap((wave) => wave.objects)
    .map((desired) => ({ desired, action: "create" as const, fields: [], live: undefined, object: desired.object }));
  return { plan: { waves, changes, removals: [], remembered: [], inventory: undefined, leaving: [] }, losses: [] };
}

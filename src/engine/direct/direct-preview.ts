import type { ChangePlan } from "../planner/changes.ts";
import type { PreviewOptions } from "../engine.ts";
import { chooseTargets } from "../planner/choose-targets.ts";
import { findHome } from "../inventory/find-home.ts";
import { createImportFile } from "../pulumi-cli/import-file.ts";
import { findLosses, lossLines } from "../inventory/data-loss.ts";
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
import { asFailure, ExitError } from "../../system/errors.ts";
import { paintChange } from "../../system/terminal.ts";
import { compare, type DirectPlan, planOf } from "./direct-plan.ts";
import { planReadOnly } from "./read-only-plan.ts";

/** An account that may not try changes gets a plan without the API server's checks. */
export async function planPreview(session: Session): Promise<DirectPlan> {
  const evaluation = await evaluate(session, "preview");
  const compared = await compare(session, planOf(evaluation));
  const { cluster: access, objects, waves } = evaluation;
  if (compared.cluster !== undefined) reportHiddenSecrets(session);
  if (access === undefined || !isForbidden(compared.failure)) return compared;
  try {
    const kubectl = await openCluster(session, access);
    const home = await findHome(kubectl, claimOf(session), objects);
    session.log(
      "this account may not try changes or read Secrets, so the API server does not check the changes, and the values of secrets are not compared, nor the reruns of jobs with secrets",
    );
    const plan = await planReadOnly(session, await kubectlSettings(session, access), home, waves);
    return { ...compared, failure: undefined, cluster: { access, kubectl, home, plan } };
  } catch (error) {
    return { ...compared, failure: asFailure(error) };
  }
}

/** Prints what `up` would change. With `json`, returns the same in machine-readable form. */
export async function showPreview(
  session: Session,
  { evaluation, cluster }: DirectPlan,
  { json, expectsNoChange }: PreviewOptions,
): Promise<object | undefined> {
  if (evaluation === undefined) return undefined;
  const plan = cluster?.plan ?? planForNewCluster(session, evaluation);
  const losses = cluster === undefined ? [] : await findLosses(cluster.kubectl, plan);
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
function planForNewCluster(session: Session, { waves: program, objects }: Evaluation): ChangePlan {
  const { targets = [] } = session;
  if (objects.length > 0)
    session.log("the cluster's kubeconfig is only known after up, so all objects are shown as new");
  const chosen = targets.length === 0 ? undefined : chooseTargets(program, targets, [], () => false);
  const waves = chosen?.waves ?? program;
  const changes = waves
    .flatMap((wave) => wave.objects)
    .map((desired) => ({ desired, action: "create" as const, fields: [], live: undefined, object: desired.object }));
  return { waves, changes, removals: [], remembered: [], inventory: undefined, leaving: [] };
}

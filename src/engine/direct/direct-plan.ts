import { asPlanOfUp } from "../../config/runner.ts";
import { count, list } from "../../plan/util/index.ts";
import { asFailure } from "../../system/errors.ts";
import { isFailedRequest } from "../../system/kube-api/api-error.ts";
import { PrintedLines } from "../../system/output.ts";
import type { PlannedCluster, StackPlan } from "../engine.ts";
import type { MadeImages } from "../images/image.ts";
import { userLosses } from "../inventory/data-loss.ts";
import { findHome } from "../inventory/find-home.ts";
import { type Inventory, sameInventory, unionOf } from "../inventory/inventory.ts";
import { deletedOf } from "../inventory/removals.ts";
import { rememberEnded } from "../planner/one-off.ts";
import { planStack } from "../planner/plan-stack.ts";
import { pendingOf } from "../rollout/wait.ts";
import { showOutput } from "../runtime/monitor.ts";
import { evaluateObjects } from "../session/evaluate-objects.ts";
import { changedSteps, claimOf, evaluate, type Evaluation, openCluster, type Session } from "../session/session.ts";
import { type ApplySettings, isEmptyPlan } from "./apply.ts";

export interface DirectPlan extends StackPlan {
  /** The last run of the program; undefined if it has failed. */
  readonly evaluation: Evaluation | undefined;
  readonly printed: PrintedLines;
  /** Set once the images are built. */
  readonly madeImages?: MadeImages;
  /** Pushes the images for a registry that this deployment has yet to start. */
  readonly afterWave?: ApplySettings["afterWave"];
}

/** A plan that has not been compared with the cluster. */
export function planOf(evaluation: Evaluation, printed = new PrintedLines()): DirectPlan {
  const { objects, images } = evaluation;
  return { ...emptyPlan, evaluation, objects, images, hostSteps: changedSteps(evaluation), printed };
}

const emptyPlan = { objects: [], images: [], hostSteps: [], cluster: undefined, userLosses: [], isSettled: false };

/** @throws if targets cannot be deployed separately */
export async function planUp(session: Session): Promise<DirectPlan> {
  const printed = new PrintedLines();
  const log = printed.remember(session.log);
  const evaluation = await evaluate({ ...session, log, config: asPlanOfUp(session.config) }, "preview").catch(
    asFailure,
  );
  if (evaluation instanceof Error) {
    // The policy needs no cluster.
    const objects = isFailedRequest(evaluation) ? (await evaluateObjects(session, undefined)).objects : [];
    return { ...emptyPlan, evaluation: undefined, objects, printed, failure: evaluation };
  }
  if ((session.targets ?? []).length > 0) refuseSteps(evaluation);
  return compare(session, planOf(evaluation, printed));
}

export async function compare(session: Session, plan: DirectPlan): Promise<DirectPlan> {
  const { evaluation } = plan;
  if (evaluation?.cluster === undefined) return plan;
  try {
    const kubectl = await openCluster(session, evaluation.cluster);
    const home = await findHome(kubectl, claimOf(session), evaluation.objects);
    const changes = await planStack(session, kubectl, home, evaluation.waves);
    const cluster = { access: evaluation.cluster, kubectl, home, plan: changes };
    return {
      ...plan,
      cluster,
      failure: undefined,
      userLosses: userLosses(deletedOf(changes.removals)),
      isSettled: (session.targets ?? []).length === 0 && isSettled(evaluation, cluster),
    };
  } catch (error) {
    return { ...plan, cluster: undefined, failure: asFailure(error), isSettled: false };
  }
}

function isSettled(evaluation: Evaluation, cluster: PlannedCluster): boolean {
  const { plan } = cluster;
  return (
    evaluation.images.every(({ built, reference }) => !built && reference !== undefined) &&
    changedSteps(evaluation).length === 0 &&
    isEmptyPlan(plan) &&
    plan.leaving.length === 0 &&
    plan.inventory !== undefined &&
    sameInventory(plan.inventory, unchangedInventory(cluster, showOutput(evaluation.outputs))) &&
    pendingOf(plan.changes.flatMap(({ live }) => live ?? [])).length === 0
  );
}

/** The inventory to store when no object changes. */
export function unchangedInventory({ home, plan }: PlannedCluster, outputs: unknown): Inventory {
  const kept = plan.removals.filter(({ entry }) => entry.keep !== undefined).map(({ entry }) => entry);
  const entries = unionOf(plan.remembered, unionOf(kept, rememberEnded(plan.waves, plan.changes, false)));
  return { entries, outputs, owner: home.owner };
}

/** Targets are objects. Hosts only change with the whole stack, and every object depends on them. */
function refuseSteps(evaluation: Evaluation): void {
  const missing = changedSteps(evaluation).map(({ name, host }) => `${name} on ${host}`);
  if (missing.length === 0) return;
  throw new Error(
    `--target does not change hosts, but ${count(missing.length, "host step")} must run first: ${list(missing)}; run up without --target`,
  );
}

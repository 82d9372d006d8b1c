import { count, list } from "../../plan/util/index.ts";
import { isEmptyPlan } from "./apply.ts";
import type { ChangePlan } from "../planner/changes.ts";
import { planStack } from "../planner/plan-stack.ts";
import { findHome } from "../inventory/find-home.ts";
import { type Inventory, sameInventory } from "../inventory/inventory.ts";
import { findLosses, type DataLoss } from "../inventory/data-loss.ts";
import { showOutput } from "../runtime/monitor.ts";
import { readAhead } from "./read-ahead.ts";
import { CachingKubectl } from "../kubernetes/caching-kubectl.ts";
import { countChanges, kubectlFieldsLines, nothingToChange } from "../planner/report.ts";
import { changedSteps, claimOf, evaluate, type Evaluation, kubectlSettings, type Session } from "../session/session.ts";
import { unchangedInventory, type UpResult } from "./direct-up.ts";
import { pendingOf } from "../rollout/wait.ts";
import { asLookahead } from "../../config/runner.ts";
import { findCopies } from "../rollout/old-connections.ts";
import { Interrupted } from "../../system/errors.ts";
import { isFailedRequest } from "../../system/kube-api/api-error.ts";
import { DeliveredError } from "../inventory/delivered.ts";
import { refuseHeldLease } from "../inventory/lease.ts";
import { evaluateObjects } from "../session/evaluate-objects.ts";

/** Results of the check that `up` can reuse. */
export interface Seen {
  readonly recent?: CachingKubectl | undefined;
  /** Set if `up` has nothing to do. */
  readonly settled?: UpResult | undefined;
}

interface LookAheadOptions {
  /** Whether refusals wait until the host steps have run. */
  readonly repairsHosts: boolean;
  /** Whether a run that has nothing to change ends with this check. */
  readonly mayEndEarly: boolean;
}

/**
 * Checks whether an `up` can start before anything is created: images and host steps come before the objects, and would
 * already be done when those are refused, or when the user declines the loss of data. Changes nothing.
 *
 * @throws what `up` would refuse, if the user declines, or if targets cannot be deployed separately
 */
export async function lookAhead(session: Session, { repairsHosts, mayEndEarly }: LookAheadOptions): Promise<Seen> {
  const { confirm, targets = [] } = session;
  // `up` prints all of this again, unless it ends here.
  const lines: string[] = [];
  const quiet = { ...session, log: (line: string) => void lines.push(line) };
  const { losses, recent, settled } = await evaluateAhead(quiet).catch((error: unknown): Lookahead => {
    // A stack that was handed over still gets its images and host steps.
    const mayContinue = repairsHosts || error instanceof DeliveredError || isFailedRequest(error);
    // A host step may repair the cluster. `up` then checks and prompts once that responds.
    if (mayContinue && targets.length === 0 && !(error instanceof Interrupted)) return { losses: [] };
    for (const line of lines) session.log(line);
    throw error;
  });
  await confirm?.(losses);
  if (settled === undefined || !mayEndEarly) return { recent };
  for (const line of [...lines, nothingToChange(settled.evaluation)]) session.log(line);
  return { recent, settled };
}

interface Lookahead extends Seen {
  readonly losses: readonly DataLoss[];
}

async function evaluateAhead(session: Session): Promise<Lookahead> {
  const ahead = await readAhead(session);
  const evaluation = await evaluate({ ...session, config: asLookahead(session.config) }, "preview").catch(
    async (error: unknown) => {
      // The policy needs no cluster.
      if (isFailedRequest(error))
        session.enforcePolicy?.((await evaluateObjects(session, undefined)).objects, session.log);
      throw error;
    },
  );
  session.enforcePolicy?.(evaluation.objects, session.log);
  const { targets = [], confirm } = session;
  if (targets.length > 0) refuseSteps(evaluation);
  const { cluster, objects, waves } = evaluation;
  if (cluster === undefined) return { losses: [] };
  const recent = ahead ?? new CachingKubectl(await kubectlSettings(session, cluster));
  await session.checkEngine?.(recent);
  const home = await findHome(recent, claimOf(session), objects);
  await refuseHeldLease(recent, home.name);
  const [plan, copies, history] = await Promise.all([
    planStack(session, recent, home, waves),
    findCopies(
      recent,
      objects.map(({ object }) => object),
    ),
    session.history?.(),
  ]);
  // The ready pods of an unfinished run may still answer only with errors.
  const isFinished = copies.length === 0 && Object.keys(history?.unproven ?? {}).length === 0;
  const outputs = showOutput(evaluation.outputs) as UpResult["outputs"];
  const settled =
    targets.length === 0 && isFinished && isSettled(evaluation, plan, unchangedInventory(home, plan, outputs))
      ? { outputs, evaluation, summary: countChanges(plan) }
      : undefined;
  for (const line of kubectlFieldsLines(plan)) session.log(line);
  return { losses: confirm === undefined ? [] : await findLosses(recent, plan), recent, settled };
}

/** Whether images, hosts and objects match the program and are healthy. */
function isSettled(evaluation: Evaluation, plan: ChangePlan, inventory: Inventory): boolean {
  return (
    evaluation.images.every(({ built, reference }) => !built && reference !== undefined) &&
    changedSteps(evaluation).length === 0 &&
    isEmptyPlan(plan) &&
    plan.leaving.length === 0 &&
    plan.inventory !== undefined &&
    sameInventory(plan.inventory, inventory) &&
    pendingOf(plan.changes.flatMap(({ live }) => live ?? [])).length === 0
  );
}

/** Targets are objects. Hosts only change with the whole stack, and every object depends on them. */
function refuseSteps(evaluation: Evaluation): void {
  const missing = changedSteps(evaluation).map(({ name, host }) => `${name} on ${host}`);
  if (missing.length === 0) return;
  throw new Error(
    `--target does not change hosts, but ${count(missing.length, "host step")} must run first: ${list(missing)}; run up without --target`,
  );
}

import { DirectEngine } from "../../src/engine/direct/direct-engine.ts";
import type { Deployer, StackPlan, Written } from "../../src/engine/engine.ts";
import { confirmLosses } from "../../src/engine/inventory/confirm-losses.ts";
import { findLosses } from "../../src/engine/inventory/data-loss.ts";
import type { Session } from "../../src/engine/session/session.ts";

/* An engine's part of the phases, for a program that is no quorum stack: without a policy, releases or the Lease. */

function accepted<Plan extends StackPlan>(plan: Plan): Plan {
  if (plan.failure !== undefined) throw plan.failure;
  return plan;
}

export async function deployWith(deployer: Deployer, asks: Pick<Session, "confirm" | "log">): Promise<Written> {
  let plan = accepted(await deployer.plan());
  const { cluster } = plan;
  await confirmLosses("up", asks, plan.userLosses, async () =>
    cluster ? findLosses(cluster.kubectl, cluster.plan) : [],
  );
  plan = (await deployer.buildImages?.(plan)) ?? plan;
  plan = (await deployer.runHostSteps?.(plan)) ?? plan;
  if (plan.cluster === undefined) plan = accepted(await deployer.compare(plan));
  deployer.printChanges?.(plan);
  return deployer.write((await deployer.pushImages?.(plan)) ?? plan, {});
}

export async function previewWith(
  deployer: Deployer,
  json = false,
  expectsNoChange = false,
): Promise<object | undefined> {
  const options = { json, expectsNoChange };
  return deployer.show(accepted(await deployer.plan(options)), options);
}

export const up = (session: Session): Promise<Written> => deployWith(new DirectEngine(session), session);

export const preview = (session: Session, json = false): Promise<object | undefined> =>
  previewWith(new DirectEngine(session), json);

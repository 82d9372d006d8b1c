import { applyPlan, type ApplySettings } from "../../src/engine/direct/apply.ts";
import type { ChangePlan } from "../../src/engine/planner/changes.ts";
import { type GuardSettings, RolloutGuard } from "../../src/engine/rollout/rollout-guard.ts";
import { closeConnections, findCopies } from "../../src/engine/rollout/old-connections.ts";
import { directWriter } from "../../src/engine/direct/direct-writer.ts";

/** Applies a plan as the direct engine does for a stack without releases. */
export async function applyGuarded(
  plan: ChangePlan,
  settings: Omit<ApplySettings & GuardSettings, "guard" | "writer">,
): Promise<void> {
  const writer = directWriter(settings.kubectl, plan.changes, settings.timeoutSeconds);
  const { kubectl } = settings;
  await applyPlan(
    plan,
    plan.waves,
    {},
    { ...settings, guard: await RolloutGuard.start(plan, { ...settings, writer }) },
  );
  await closeConnections(
    await findCopies(
      kubectl,
      plan.changes.map(({ object }) => object),
    ),
    settings,
  );
}

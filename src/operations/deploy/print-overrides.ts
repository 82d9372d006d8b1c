import { withOverride } from "../../engine/kubernetes/overrides.ts";
import { namedOverrides, overrideLine } from "../containment/override-lines.ts";
import type { PlannedRun } from "./deployment.ts";

/** Names what `scale`, `job suspend` and `maintenance on` have decided, as the run keeps that. */
export function printOverrides({ plan, stack, log }: PlannedRun): void {
  const { jobs } = stack.config();
  // The CronJob of a backup only follows its service.
  const live = (plan.cluster?.plan.changes.flatMap((change) => change.live ?? []) ?? []).filter(
    ({ kind, metadata }) => kind !== "CronJob" || Object.hasOwn(jobs, metadata.name),
  );
  // The run repairs a field that differs from its override.
  for (const override of namedOverrides(
    live.map((object) => withOverride(object, object)),
    stack.name,
  ))
    log(`! ${overrideLine(override)}`);
}

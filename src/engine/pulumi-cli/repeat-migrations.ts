import { valueAt } from "../../plan/util/index.ts";
import type { PlannedCluster } from "../engine.ts";
import { specOf } from "../kubernetes/live-fields.ts";
import { hasSucceeded } from "../kubernetes/readiness.ts";
import { latestRun, repeatJob } from "../planner/failed-jobs.ts";
import type { KubeObject } from "../runtime/objects.ts";
import { parseState } from "./pulumi-state.ts";
import { rollbackManager } from "./pulumi-writer.ts";

/**
 * Replaces the Jobs of outdated migrations with suspended ones, as a program can remove nothing from Pulumi's state. Pulumi then resumes
 * each in its turn, or deletes it if the release has a newer migration.
 *
 * @returns those Jobs
 */
export async function suspendOutdated(
  { kubectl, plan }: PlannedCluster,
  state: string | undefined,
  timeoutSeconds: number,
): Promise<KubeObject[]> {
  const suspended: KubeObject[] = [];
  for (const { earlier, desired, replacedData } of plan.reruns ?? []) {
    if (replacedData === undefined) continue;
    if (earlier !== undefined) {
      await repeatJob(kubectl, earlier, timeoutSeconds, { suspend: true });
      suspended.push(earlier);
      continue;
    }
    // Its TTL has deleted it.
    const { inputs, outputs } = parseState(state ?? "{}").resources.find(({ urn }) => urn === desired.urn) ?? {};
    if (inputs === undefined) continue;
    const job = inputs as KubeObject;
    const manager = (valueAt(outputs, ["__fieldManager"]) as string | undefined) ?? rollbackManager;
    await kubectl.apply([{ ...job, spec: { ...specOf(job), suspend: true } }], { dryRun: false, manager });
    suspended.push(job);
  }
  return suspended;
}

/** The names of the outdated migrations that are still suspended after Pulumi's run, as with `--target`. */
export async function findUnrepeated({ kubectl, plan }: PlannedCluster): Promise<string[]> {
  const outdated = (plan.reruns ?? []).filter(({ replacedData }) => replacedData !== undefined);
  const found = outdated.map(async ({ name = "", desired }) => {
    const run = await latestRun(kubectl, desired.object, name);
    return run === undefined || hasSucceeded(run) ? [] : [name];
  });
  return (await Promise.all(found)).flat();
}

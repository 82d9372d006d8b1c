import type { Engine, PlannedRollout, UpOptions } from "../../engine/engine.ts";
import { isFailedRequest } from "../../engine/kubernetes/kubectl.ts";
import { annotationsOf, specOf, templateOf } from "../../engine/kubernetes/live-fields.ts";
import { hasSucceeded } from "../../engine/kubernetes/readiness.ts";
import type { ObjectChange } from "../../engine/planner/changes.ts";
import { isUnnamed, settingChanges } from "../../engine/planner/failed-jobs.ts";
import { jobLabel } from "../../plan/jobs/index.ts";
import { contentHash } from "../../plan/util/index.ts";
import { migratedDatabases } from "../../plan/workloads/index.ts";
import { isActive, patch, runsOf } from "../jobs/live-runs.ts";
import type { Deployment, DeployRun } from "./deployment.ts";

/**
 * Annotation of a migration's Job that Pulumi has run: a hash of its pod and its build contexts. Whether Pulumi runs a migration again
 * depends on an image that it has yet to build, so the next deployment compares that hash.
 */
const sourcesAnnotation = "quorum.dev/sources";

type UpResult = Awaited<ReturnType<Engine["up"]>>;

/** Runs a deployment whose engine reports its plan, and dumps the databases that the plan migrates. */
export async function guardingMigrations(
  run: DeployRun,
  { caller, app }: Deployment,
  deploy: (beforeWrite: UpOptions["beforeWrite"]) => Promise<UpResult>,
): Promise<UpResult> {
  const config = run.stack.config();
  const guarded = Object.entries(config.jobs).filter(([, job]) => migratedDatabases(config, job).length > 0);
  // The app of a release starts no migration.
  if (guarded.length === 0 || !["checkout", "images"].includes(app.from)) return deploy(undefined);
  const markers: (() => Promise<unknown>)[] = [];
  const isPending = async (rollout: PlannedRollout, change: ObjectChange, images: unknown): Promise<boolean> => {
    const { kubectl, changes, contextHash } = rollout;
    const { object, live, ended } = change;
    if (ended === true || specOf(object).suspend === true) return false;
    // A rollback leaves a suspended Job, which this run resumes.
    if (!isUnnamed(object)) return live === undefined || isActive(live) || specOf(live).suspend === true;
    const builds = Object.keys(config.images.builds).filter((name) => JSON.stringify(images).includes(`"${name}"`));
    const hashes = builds.map((name) => contextHash?.(name));
    // A build that depends on another resource's output may differ in any run.
    if (hashes.includes(undefined)) return true;
    const sources = contentHash({ all: JSON.stringify([templateOf(object), hashes]) });
    const { namespace = "default", labels = {} } = object.metadata;
    const latestRun = async () => (await runsOf(kubectl, namespace, labels[jobLabel] ?? ""))[0];
    const last = await latestRun();
    const isDone = last !== undefined && hasSucceeded(last) && annotationsOf(last)[sourcesAnnotation] === sources;
    if (isDone && settingChanges(object, changes).length === 0) return false;
    const metadata = { annotations: { [sourcesAnnotation]: sources } };
    markers.push(() => latestRun().then((job) => job && patch(kubectl, job, { metadata })));
    return true;
  };
  const result = await deploy(async (rollout) => {
    const pending: string[] = [];
    for (const [name, { image, pod }] of guarded) {
      const change = rollout.changes.find(
        ({ object }) => object.kind === "Job" && object.metadata.labels?.[jobLabel] === name,
      );
      if (change !== undefined && (await isPending(rollout, change, [image, pod]))) pending.push(name);
    }
    if (pending.length === 0) return;
    const { dumpBeforeMigrations } = await import("../backup/migration-dumps.ts");
    // `dev` migrates at each change of the code, and has no releases.
    await dumpBeforeMigrations(run, rollout, pending, config.backup?.beforeMigrations === true && caller !== "dev");
  });
  if (run.options.targets !== undefined || result.isPartial === true) return result;
  for (const mark of markers)
    await mark().catch((error: unknown) => {
      // Without the annotation, the next deployment only dumps once more.
      if (!isFailedRequest(error)) throw error;
    });
  return result;
}

import { isFailedRequest } from "../../engine/kubernetes/kubectl.ts";
import { annotationsOf, specOf, templateOf } from "../../engine/kubernetes/live-fields.ts";
import { hasSucceeded } from "../../engine/kubernetes/readiness.ts";
import type { ObjectChange } from "../../engine/planner/changes.ts";
import { isUnnamed, settingChanges } from "../../engine/planner/failed-jobs.ts";
import { jobLabel } from "../../plan/jobs/index.ts";
import { contentHash } from "../../plan/util/index.ts";
import { migratedDatabases } from "../../plan/workloads/index.ts";
import { isActive, patch, runsOf } from "../jobs/live-runs.ts";
import { type Deployment, isNewApp, type PlannedRun } from "./deployment.ts";

/**
 * Annotation of a migration's Job that Pulumi has run: a hash of its pod and its build contexts. Whether Pulumi runs a migration again
 * depends on an image that it has yet to build, so the next deployment compares that hash.
 */
const sourcesAnnotation = "quorum.dev/sources";

/** Annotates the Jobs of the migrations that Pulumi has run. */
export type MarkMigrations = () => Promise<void>;

/** Dumps the databases that the plan migrates. @returns what to do once the whole stack is deployed */
export async function guardMigrations(
  run: PlannedRun,
  { app, recordsRelease = true }: Deployment,
): Promise<MarkMigrations | undefined> {
  const { cluster, contextHash } = run.plan;
  const config = run.stack.config();
  const guarded = Object.entries(config.jobs).filter(([, job]) => migratedDatabases(config, job).length > 0);
  // The app of a release starts no migration.
  if (guarded.length === 0 || !isNewApp(app) || cluster === undefined) return undefined;
  const {
    kubectl,
    plan: { changes },
  } = cluster;
  const markers: (() => Promise<unknown>)[] = [];
  const isPending = async (change: ObjectChange, images: unknown): Promise<boolean> => {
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
  const pending: string[] = [];
  for (const [name, { image, pod }] of guarded) {
    const change = changes.find(({ object }) => object.kind === "Job" && object.metadata.labels?.[jobLabel] === name);
    if (change !== undefined && (await isPending(change, [image, pod]))) pending.push(name);
  }
  if (pending.length === 0) return undefined;
  const { dumpBeforeMigrations } = await import("../backup/migration-dumps.ts");
  // A dump is named after its release.
  await dumpBeforeMigrations(run, cluster, pending, config.backup?.beforeMigrations === true && recordsRelease);
  return async () => {
    for (const mark of markers)
      await mark().catch((error: unknown) => {
        // Without the annotation, the next deployment only dumps once more.
        if (!isFailedRequest(error)) throw error;
      });
  };
}

import { refusedExitCode } from "../../engine/inventory/data-guards.ts";
import { isFailedRequest, type Kubectl } from "../../engine/kubernetes/kubectl.ts";
import { annotationsOf, specOf, templateOf } from "../../engine/kubernetes/live-fields.ts";
import { dataIdOf, outdatedRunsAnnotation } from "../../engine/kubernetes/migrations.ts";
import { isStopped } from "../../engine/kubernetes/overrides.ts";
import { hasSucceeded } from "../../engine/kubernetes/readiness.ts";
import type { ObjectChange } from "../../engine/planner/changes.ts";
import { isUnnamed, settingChanges } from "../../engine/planner/failed-jobs.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import { calleesOf, jobLabel } from "../../plan/jobs/index.ts";
import { contentHash } from "../../plan/util/index.ts";
import { migratedClaims, migratedDatabases } from "../../plan/workloads/index.ts";
import { ExitError } from "../../system/errors.ts";
import { isActive, patch, runsOf } from "../jobs/live-runs.ts";
import type { Migrated } from "../records/release.ts";
import { type Deployment, isNewApp, type PlannedRun } from "./deployment.ts";

/**
 * Annotation of a migration's Job that Pulumi has run: a hash of its pod and its build contexts. Whether Pulumi runs a migration again
 * depends on an image that it has yet to build, so the next deployment compares that hash.
 */
const sourcesAnnotation = "quorum.dev/sources";

/** The migrations of a deployment. */
export interface Migrations {
  /** Those that it is about to run. */
  readonly pending: Migrated | undefined;
  /** Reads which of them have succeeded, for a deployment that has failed. */
  readonly readApplied: () => Promise<Migrated | undefined>;
  /** Records on their Jobs and claims that the whole stack is deployed. */
  readonly mark: () => Promise<void>;
}

/** A migration of a plan that has yet to run, and its Job before this deployment. */
interface Pending {
  readonly name: string;
  readonly last: KubeObject | undefined;
  readonly latestRun: () => Promise<KubeObject | undefined>;
  /** The value of `sourcesAnnotation`, if its Job needs that. */
  readonly sources?: string;
}

/** Dumps the databases that the plan migrates. @throws if one of them is stopped, or its dump fails */
export async function guardMigrations(
  run: PlannedRun,
  { app, recordsRelease = true }: Deployment,
): Promise<Migrations | undefined> {
  const { cluster } = run.plan;
  const config = run.stack.config();
  const databases = migratedClaims(config);
  // The app of a release starts no migration.
  if (databases.size === 0 || !isNewApp(app) || cluster === undefined) return undefined;
  const { kubectl, plan } = cluster;
  const planned = plan.changes.filter(
    ({ object }) => object.kind === "Job" && databases.has(object.metadata.labels?.[jobLabel] ?? ""),
  );
  const pending = (await Promise.all(planned.map((change) => pendingOf(run, kubectl, change)))).flat();
  for (const { name } of pending)
    refuseStopped(
      run,
      name,
      (databases.get(name) ?? []).map(({ service }) => service),
    );
  const dumped = pending.flatMap(({ name }) =>
    migratedDatabases(config, config.jobs[name] ?? {}).length > 0 ? name : [],
  );
  // A dump is named after its release.
  const dumps = config.backup?.beforeMigrations === true && recordsRelease;
  const restores =
    dumped.length === 0
      ? []
      : await (await import("../backup/migration-dumps.ts")).dumpBeforeMigrations(run, cluster, dumped, dumps);
  const { migratedClaims: claims = [] } = plan;
  const migratedBy = (some: readonly Pending[]): Migrated | undefined => {
    const own = some.flatMap(({ name }) => databases.get(name) ?? []);
    const existing = claims.filter(({ metadata }) => own.some(({ name }) => name === metadata.name));
    const data = existing.map((claim) => ({
      namespace: claim.metadata.namespace ?? "",
      name: claim.metadata.name,
      id: dataIdOf(claim),
    }));
    return some.length === 0 ? undefined : { jobs: some.map(({ name }) => name), data, restores };
  };
  const hasRun = async ({ last, latestRun }: Pending): Promise<boolean> => {
    const now = await latestRun();
    return (
      now !== undefined &&
      hasSucceeded(now) &&
      !(last && hasSucceeded(last) && last.metadata["uid"] === now.metadata["uid"])
    );
  };
  return {
    pending: migratedBy(pending),
    readApplied: async () => {
      const results = await Promise.all(pending.map(hasRun));
      return migratedBy(pending.filter((_each, index) => results[index]));
    },
    mark: () => mark(kubectl, pending, claims),
  };
}

async function pendingOf({ plan, stack }: PlannedRun, kubectl: Kubectl, change: ObjectChange): Promise<Pending[]> {
  const { object, live, ended, desired } = change;
  if (ended === true || specOf(object).suspend === true) return [];
  const { namespace = "default", labels = {} } = object.metadata;
  const name = labels[jobLabel] ?? "";
  const latestRun = async (): Promise<KubeObject | undefined> => {
    const runs = await runsOf(kubectl, namespace, name);
    return runs.find(({ metadata }) => isUnnamed(object) || metadata.name === object.metadata.name);
  };
  // A rollback leaves a suspended Job, which this run resumes.
  if (!isUnnamed(object))
    return live === undefined || isActive(live) || (specOf(live).suspend === true && !hasSucceeded(live))
      ? [{ name, last: live, latestRun }]
      : [];
  const { jobs, images } = stack.config();
  const used = JSON.stringify([jobs[name]?.image, jobs[name]?.pod]);
  const hashes = Object.keys(images.builds).flatMap((build) =>
    used.includes(`"${build}"`) ? [plan.contextHash?.(build)] : [],
  );
  const last = await latestRun();
  // A build that depends on another resource's output may differ in any run.
  if (hashes.includes(undefined)) return [{ name, last, latestRun }];
  const sources = contentHash({ all: JSON.stringify([templateOf(object), hashes]) });
  const { changes = [], reruns = [] } = plan.cluster?.plan ?? {};
  const isDone = last !== undefined && hasSucceeded(last) && annotationsOf(last)[sourcesAnnotation] === sources;
  const isSettled =
    isDone && settingChanges(object, changes).length === 0 && !reruns.some((each) => each.desired === desired);
  return isSettled ? [] : [{ name, last, latestRun, sources }];
}

/** A workload without pods is ready, so the migration would start, and fail. */
function refuseStopped({ plan, stack }: PlannedRun, job: string, databases: readonly string[]): void {
  const needed = [...databases, ...calleesOf(stack.config().jobs[job] ?? {})];
  const stopped = plan.cluster?.plan.changes
    .flatMap(({ live }) => (isStopped(live) ? (live?.metadata.labels?.["app"] ?? []) : []))
    .find((service) => databases.includes(service) || (databases.length === 0 && needed.includes(service)));
  if (stopped === undefined) return;
  throw new ExitError(
    `no object was changed: the migration ${job} needs ${stopped}, which is stopped; start it with npx quorum scale ${stopped} reset --stack ${stack.name}, and deploy again`,
    refusedExitCode,
  );
}

async function mark(kubectl: Kubectl, pending: readonly Pending[], claims: readonly KubeObject[]): Promise<void> {
  const annotate = (object: KubeObject | undefined, key: string, value: string | null) =>
    object && patch(kubectl, object, { metadata: { annotations: { [key]: value } } });
  const writes = [
    ...pending.map(
      async ({ sources, latestRun }) => sources && annotate(await latestRun(), sourcesAnnotation, sources),
    ),
    ...claims.map(
      async (claim) => outdatedRunsAnnotation in annotationsOf(claim) && annotate(claim, outdatedRunsAnnotation, null),
    ),
  ];
  await Promise.all(writes).catch((error: unknown) => {
    // Without them, the next deployment only dumps once more, or repeats a migration that its TTL has deleted.
    if (!isFailedRequest(error)) throw error;
  });
}

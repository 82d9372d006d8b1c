import type { PlannedCluster } from "../../engine/engine.ts";
import type { Kubectl } from "../../engine/kubernetes/kubectl.ts";
import { specOf } from "../../engine/kubernetes/live-fields.ts";
import { getOne } from "../../engine/kubernetes/read-objects.ts";
import { deleteJob } from "../../engine/planner/failed-jobs.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import type { VolumeBackupPlan } from "../../plan/platform/index.ts";
import { migratedDatabases } from "../../plan/workloads/index.ts";
import { JobDeletedError, JobTimeoutError } from "../jobs/job-end.ts";
import { readProgress } from "../jobs/job-progress.ts";
import { titleOf } from "../jobs/live-runs.ts";
import { lastDeployed, listReleases, noneIfForbidden } from "../records/release-store.ts";
import { releaseNumberOf } from "../records/release.ts";
import type { Flags, Run } from "../stack/run.ts";
import { activeRuns } from "./start-task.ts";
import { nameOf, namespaceOf, runTask, waitOptionsOf } from "./volume-backups.ts";
import { knowsVariable, waitForVolumeJob } from "./volume-jobs.ts";

/** `--skip-backup` for Pulumi's own commands, which pass no option to their program. */
const skipVariable = "QUORUM_SKIP_BACKUP";

type DumpRun = Run<Flags<"skip-backup">>;

/** A database that a deployment is about to migrate. */
interface Database {
  readonly kubectl: Kubectl;
  readonly each: VolumeBackupPlan;
  readonly cronJob: KubeObject;
}

/**
 * Dumps the databases of these migrations, or else waits for their running dumps, whose locks would hold up a migration and every query
 * behind it.
 *
 * @param dumps false if the run only waits
 * @returns the commands that restore these dumps
 * @throws if a dump fails or stalls
 */
export async function dumpBeforeMigrations(
  run: DumpRun,
  { kubectl }: Pick<PlannedCluster, "kubectl">,
  migrations: readonly string[],
  dumps: boolean,
): Promise<string[]> {
  const restores: string[] = [];
  const config = run.stack.config();
  const skips = isSkipped(run);
  const all = migrations.flatMap((name) => migratedDatabases(config, config.jobs[name] ?? {}));
  for (const each of new Map(all.map((item) => [`${item.place}/${item.claim}`, item])).values()) {
    const namespace = namespaceOf(config, each);
    const [cronJob, claim] = await Promise.all([
      getOne(kubectl, "cronjobs", namespace, each.job),
      getOne(kubectl, "persistentvolumeclaims", namespace, each.claim),
    ]);
    // No pod has used the claim yet, so it has no data.
    if (specOf(claim).volumeName === undefined) continue;
    const isActive = cronJob !== undefined && specOf(cronJob).suspend !== true;
    if (dumps && (skips || !isActive))
      run.log(
        `warning: ${nameOf(each)} is migrated without a dump, as ${skips ? "this run skips it" : "its backups only start with this deployment, or are suspended"}`,
      );
    if (cronJob === undefined) continue;
    const database = { kubectl, each, cronJob };
    const done = skips
      ? cancelDumps(run, database)
      : dumps && isActive
        ? dump(run, database).then((commands) => void restores.push(...commands))
        : awaitDumps(run, database);
    await done.catch((error: unknown) => {
      if (error instanceof JobTimeoutError) throw refusal(run, each, [error.message]);
      if (!(error instanceof JobDeletedError)) throw error;
      run.log(`warning: the dump of ${nameOf(each)} was cancelled, so the deployment continues without it`);
    });
  }
  return restores;
}

function isSkipped({ options }: DumpRun): boolean {
  const value = process.env[skipVariable] ?? "";
  if (!["", "0", "1", "false", "true"].includes(value))
    throw new Error(`${skipVariable} is "${value}", but it must be 1 or 0; set it to 1 to migrate without a dump`);
  return options["skip-backup"] === true || value === "1" || value === "true";
}

function refusal({ program, stack }: DumpRun, each: VolumeBackupPlan, lines: readonly string[]): Error {
  const skip = program === undefined ? `npx quorum up --skip-backup` : `${skipVariable}=1 pulumi up`;
  return new Error(
    [
      `the dump of ${nameOf(each)} has not succeeded, so no object was changed and nothing is migrated:`,
      ...lines.map((line) => `  ${line}`),
      `run the command again once it can succeed; to migrate without a dump: ${skip} --stack ${stack.name}`,
    ].join("\n"),
  );
}

const cancelHint = (job: KubeObject): string =>
  `to continue without it: kubectl delete job ${job.metadata.name} -n ${job.metadata.namespace}`;

/** A release is recorded after its dump, so a command that is repeated has the same number, and joins the dump. */
async function dump(run: DumpRun, { kubectl, each, cronJob }: Database): Promise<string[]> {
  const { stack, options, log } = run;
  const config = stack.config();
  const stored = await listReleases(kubectl, { stack: stack.name, owner: config.owner ?? "" }).catch(noneIfForbidden);
  const [latest = 0, deployed = 0] = [stored[0], lastDeployed(stored)].map((item) => item && releaseNumberOf(item));
  const release = { number: latest + 1, after: deployed };
  const name = nameOf(each);
  const onStart = (job: KubeObject): Promise<void> =>
    Promise.resolve(log(`${name}: dumping it before release ${release.number} migrates it; ${cancelHint(job)}`));
  const end = await runTask({ config, kubectl, options, log, onStart }, each, { mode: "backup", release });
  if (!end.succeeded) throw refusal(run, each, end.lines);
  const [id] = end.lines.flatMap((line) => /^snapshot ([0-9a-f]+) saved/.exec(line)?.[1] ?? []);
  // An empty volume has no snapshot.
  if (id === undefined) return [];
  // The script of an earlier quorum does not know the tag.
  const snapshot = knowsVariable(cronJob, "RELEASE_TAGS") ? `before-release-${release.number}` : id;
  const restore = `npx quorum backup restore ${name} --snapshot ${snapshot} --overwrite --stack ${stack.name}`;
  log(`${name}: dumped; to return to this state: ${restore}`);
  if (latest > deployed)
    log(
      `${name}: release ${deployed + 1} did not succeed; if it has already changed the data, you need an earlier dump of: npx quorum backup list ${name} --stack ${stack.name}`,
    );
  return [restore];
}

/** A dump whose pod has not started has no locks, and this deployment may be its fix. */
async function awaitDumps(run: DumpRun, { kubectl, each, cronJob }: Database): Promise<void> {
  if (each.dump === undefined) return;
  const waiting = waitOptionsOf({ ...run, kubectl, config: run.stack.config() }, nameOf(each));
  for (const job of await activeRuns(kubectl, cronJob, "backup")) {
    if (!["running", "stalled"].includes((await readProgress(kubectl, job)).state)) continue;
    waiting.log?.(`the migration waits for Job ${titleOf(job)}, whose dump locks the tables; ${cancelHint(job)}`);
    await waitForVolumeJob(kubectl, job, waiting);
  }
}

/** A backup of files locks nothing, so it continues. */
async function cancelDumps({ options, log }: DumpRun, { kubectl, each, cronJob }: Database): Promise<void> {
  if (each.dump === undefined) return;
  for (const job of await activeRuns(kubectl, cronJob, "backup")) {
    log(`${nameOf(each)}: cancelling Job ${titleOf(job)}, whose dump would hold up the migration`);
    await deleteJob(kubectl, job, options.timeoutSeconds);
  }
}

import type { Rollout } from "../../../engine/engine.ts";
import { OutageWait } from "../../../system/kube-api/outage-wait.ts";
import { type StartedRelease, startRelease, warnIfUnrecorded } from "../../releases/record-release.ts";
import type { Addition } from "../../records/store.ts";
import { saveSecrets } from "../../secrets/save-secrets.ts";
import { migrationsOf, withJobLogs } from "../../stack/migration-logs.ts";
import { usesPulumi } from "../../stack/open-engine.ts";
import { carryCertificates } from "../carry-certificates.ts";
import { holdCertificates } from "../certificate-steps.ts";
import type { Deployment, PreparedRun, WrittenRun } from "../deployment.ts";
import { guardMigrations, type Migrations } from "../guard-migrations.ts";
import { watchOldPods } from "../killed-pods.ts";
import { inSequence } from "../run-steps.ts";
import { restartStalePods } from "../stale-files.ts";
import { recordHostSteps } from "../unchanged-hosts.ts";

/** Lets the engine change the objects. A failure is part of the result, which `record` has to store first. */
export async function write(run: PreparedRun, deployment: Deployment): Promise<WrittenRun> {
  const { deployer, plan, history, earlierMigrations, options, log } = run;
  const { recordsRelease = true, followedJobs = [], onApplied } = deployment;
  const outages = new OutageWait(options.timeoutSeconds, log);
  const oldPods = recordsRelease && !plan.isSettled ? watchOldPods(run) : undefined;
  let release: StartedRelease | undefined;
  let migrations: Migrations | undefined;
  let unsavedSecrets: readonly Addition[] | undefined;
  const onRollout = async (rollout: Rollout): Promise<void> => {
    if (recordsRelease)
      release =
        (await startRelease(run, rollout, release, migrations?.pending).catch(warnIfUnrecorded(log))) ?? release;
    unsavedSecrets ??= await saveSecrets(run);
  };
  const deploy = async () => {
    migrations = await guardMigrations(run, deployment);
    // The direct engine has run all host steps by now, so a rollout that fails can be rolled back without them.
    const hasRunSteps = !usesPulumi(run) && run.hosts !== undefined;
    await Promise.all([
      inSequence(run, deployment, [holdCertificates, carryCertificates]),
      hasRunSteps && recordHostSteps(run),
    ]);
    const written = await deployer.write(plan, { history, earlierMigrations, onRollout, onApplied });
    await inSequence(run, deployment, [restartStalePods]);
    return written;
  };
  const result = await withJobLogs(
    run,
    plan.isSettled || run.keptApp ? [] : [...migrationsOf(run.stack.config()), ...followedJobs],
    deploy,
  ).catch((failure: unknown) => ({ outputs: {}, failure }));
  const dispose = async (): Promise<void> => {
    outages[Symbol.dispose]();
    await oldPods?.[Symbol.asyncDispose]();
  };
  return { ...run, ...result, release, migrations, unsavedSecrets, oldPods, outages, [Symbol.asyncDispose]: dispose };
}

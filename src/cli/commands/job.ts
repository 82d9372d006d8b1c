import type { Config } from "../../config/parse.ts";
import { namespaceRoleOf } from "../../plan/calls/index.ts";
import { valueAt } from "../../plan/util/index.ts";
import { refuseUnfinishedClaims } from "../../operations/backup/unfinished-restore.ts";
import { listJobs } from "../../operations/jobs/job-list.ts";
import { runJob } from "../../operations/jobs/job-runs.ts";
import type { JobRun } from "../../operations/jobs/live-runs.ts";
import { readWords } from "../options/options.ts";
import { printLine } from "../../system/output.ts";
import { createRun } from "../create-run.ts";
import { openStackCluster } from "../../operations/stack/open-cluster.ts";
import { showProgress } from "../progress/show-progress.ts";

/** `npx quorum job`: the jobs of a stack. */
export async function job(argv: string[]): Promise<number> {
  const { subcommand, words, options } = readWords("job", argv);
  const [target = ""] = words;
  if (subcommand !== "list" && subcommand !== "run")
    return (await import("./containment.ts")).containJob(subcommand, target, options);
  const command = createRun(options);
  const { config, kubectl } = await openStackCluster(command.stack, { mustOwn: true });
  const run: JobRun = {
    kubectl,
    jobs: config.jobs,
    namespaces: config.namespaces,
    timeoutSeconds: options.hasTimeout === true ? options.timeoutSeconds : undefined,
    log: printLine,
    now: () => new Date(),
  };
  if (subcommand === "list") {
    await listJobs(run, options.json);
    return 0;
  }
  await refuseUnfinishedClaims(kubectl, config, options.stack, claimsOf(config, target));
  return runJob(run, target, async (failed) =>
    (await import("../../operations/deploy/deploy-job.ts")).deployChangedJob(command, kubectl, target, failed, () =>
      showProgress(options),
    ),
  );
}

/** The claims that a job mounts, as `NAMESPACE/NAME`. */
function claimsOf({ jobs, namespaces }: Config, name: string): string[] {
  const settings = Object.hasOwn(jobs, name) ? jobs[name] : undefined;
  if (settings === undefined) return [];
  return Object.values(settings.mounts).flatMap(({ source }) => {
    const claim = valueAt(source, ["persistentVolumeClaim", "claimName"]);
    return typeof claim === "string" ? [`${namespaces[namespaceRoleOf(settings)]}/${claim}`] : [];
  });
}

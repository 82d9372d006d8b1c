import { cancelJob, resumeJob, suspendJob } from "../../operations/containment/contain-job.ts";
import { endMaintenance, startMaintenance } from "../../operations/containment/maintenance.ts";
import { resetScale, scaleService } from "../../operations/containment/scale-service.ts";
import type { ContainmentRun } from "../../operations/containment/write-override.ts";
import { printLine } from "../../system/output.ts";
import { type Options, readWords } from "../options/options.ts";
import { openRunningStack, type OutlinedStack } from "../running/open-running.ts";

/** The limit of `replicas` in a stack file. */
const maxReplicas = 1000;

async function openRun(options: Options): Promise<ContainmentRun & OutlinedStack> {
  return { ...(await openRunningStack(options)), stack: options.stack, log: printLine };
}

/** `npx quorum scale SERVICE N|reset`: stops or resizes a service, without a deployment. */
export async function scale(argv: string[]): Promise<number> {
  const { words, options } = readWords("scale", argv);
  const [name = "", number = ""] = words;
  if (number !== "reset" && !(/^\d+$/.test(number) && Number(number) <= maxReplicas))
    throw new Error(
      `the number of pods is "${number}", but it must be 0 to ${maxReplicas}, or reset for that of the release`,
    );
  const run = { ...(await openRun(options)), timeoutSeconds: options.timeoutSeconds };
  if (number === "reset") await resetScale(run, name);
  else
    await scaleService(run, name, Number(number), async () => {
      const [{ createReleasedRun }, { checkReplicas }] = await Promise.all([
        import("../running/released-run.ts"),
        import("../../operations/releases/check-replicas.ts"),
      ]);
      await checkReplicas(await createReleasedRun(options, printLine, () => undefined), name, Number(number));
    });
  return 0;
}

/** `npx quorum maintenance on|off [SERVICE…]`: shows visitors a page instead of the app. */
export async function maintenance(argv: string[]): Promise<number> {
  const { subcommand, words, options } = readWords("maintenance", argv);
  const run = await openRun(options);
  if (subcommand === "off") await endMaintenance(run, words);
  else
    await startMaintenance(
      run,
      words,
      options.message,
      run.latest?.result === "deployed" ? run.latest.outline : undefined,
    );
  return 0;
}

/** `npx quorum job suspend|resume|cancel NAME`. */
export async function containJob(subcommand: string, name: string, options: Options): Promise<number> {
  const run = await openRun(options);
  if (subcommand === "cancel") await cancelJob(run, name, options.timeoutSeconds);
  else await (subcommand === "suspend" ? suspendJob : resumeJob)(run, name);
  return 0;
}

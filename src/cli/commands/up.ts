import { formatExisting, reportExisting } from "../control-plane/existing-report.ts";
import { pinTags } from "../images/pin-tags.ts";
import { openStackCluster } from "../open-cluster.ts";
import { chooseCluster } from "../options/choose-cluster.ts";
import { readOptions } from "../options/options.ts";
import { showProgress } from "../progress/show-progress.ts";
import { guardEphemeral } from "../releases/ephemeral-guard.ts";
import { promoteImages } from "../releases/promote.ts";
import { createRun, type Run, runSteps } from "../run.ts";
import * as steps from "../steps.ts";
import { reserveStdout } from "../../system/terminal.ts";
import { printJson, printLine } from "../output.ts";
import { isConcise } from "../../system/progress.ts";

/** `npx quorum up`: deploys a stack, and prints its outputs. */
export async function up(argv: string[]): Promise<number> {
  const options = readOptions("up", argv);
  using _stdout = options.json ? reserveStdout() : undefined;
  using _progress = showProgress(options);
  const { engine, outputs, summary } = await runSteps(createRun(options, printLine, printLine), [
    pinTags,
    chooseCluster,
    guardEphemeral,
    promoteImages,
    steps.fillLocalRegistry,
    steps.ensureOwner,
    steps.printEngine,
    steps.verifySignatures,
    steps.checkHosts,
    steps.printHostDifferences,
    steps.checkHandover,
    steps.apply,
    steps.resolveUrls,
    printExistingCluster,
    steps.printRemainingDifferences,
    steps.verifyBackups,
    steps.verifyCertificates,
    steps.printOutputs,
  ]);
  if (options.json) printJson({ stack: options.stack, engine: engine?.engine, summary, outputs });
  return 0;
}

/** Reports on a cluster that quorum does not manage, and on how to reach services that have no address there. */
async function printExistingCluster(run: Run): Promise<void> {
  const config = run.stack.config();
  if (config.controlPlane.mode !== "existing") return;
  const { kubectl } = await openStackCluster(run.stack);
  const rows = await reportExisting(config, kubectl);
  if (!isConcise()) run.log(formatExisting(rows, "text"));
  else
    for (const { what, found, warning } of rows)
      if (warning !== undefined) run.log(`warning: ${what}: ${found}; ${warning}`);
  await steps.printAccessHints(run);
}

import { driftLines } from "../../plan/control-plane/index.ts";
import { checkCapacity } from "../../operations/deploy/check-capacity.ts";
import { queryStack, clusterJson } from "../../operations/hosts/query-cluster.ts";
import { appOf, resolveApp } from "../../operations/deploy/deploy-stack.ts";
import { previewPins } from "../../operations/images/pin-tags.ts";
import { openEngine } from "../../operations/stack/open-engine.ts";
import { type Options, readOptions } from "../options/options.ts";
import { printLine, printToStderr } from "../../system/output.ts";
import { showProgress } from "../progress/show-progress.ts";
import { previewCheckout } from "../../operations/releases/check-checkout.ts";
import { type Run, runSteps } from "../../operations/stack/run.ts";
import { chooseSecrets } from "../../operations/secrets/checkout-secrets.ts";
import { printEngine } from "../../operations/deploy/steps.ts";
import { skipUnchangedHosts } from "../../operations/deploy/unchanged-hosts.ts";
import { shareReads } from "../../system/read-proxy.ts";
import { createRun } from "../create-run.ts";

/** `npx quorum preview`: shows what `up` would change. With --json, standard output contains only one JSON document. */
export async function preview(argv: string[]): Promise<number> {
  const options = readOptions("preview", argv);
  if (options.json && options["expect-no-changes"] === true)
    throw new Error("--expect-no-changes cannot be combined with --json; read its summary instead");
  const log = options.json ? printToStderr : printLine;
  using _progress = showProgress(options);
  using _reads = shareReads();
  const run = await resolveApp(createRun(options, log, log), appOf(options));
  await runSteps(run, [
    previewPins,
    previewCheckout,
    printEngine,
    previewSecrets,
    skipUnchangedHosts,
    previewCapacity,
    (current: Run) => printChanges(current, options),
  ]);
  return 0;
}

const previewCapacity = (run: Run): Promise<Run> => checkCapacity(run, "nodes");
const previewSecrets = (run: Run): Promise<Run> => chooseSecrets(run, { mayHide: true });

async function printChanges(run: Run, options: Options): Promise<void> {
  const engine = await openEngine(run);
  const [cluster, document] = await Promise.all([
    run.offNodes === undefined ? queryStack(run.stack) : undefined,
    engine.preview(options.json, options["expect-no-changes"]),
  ]);
  if (document !== undefined)
    printLine(JSON.stringify({ ...document, ...(cluster && { cluster: clusterJson(cluster) }) }, null, 2));
  else if (cluster) for (const line of driftLines(cluster.plan, cluster.answer)) run.log(line);
}

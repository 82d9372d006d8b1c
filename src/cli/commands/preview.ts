import { driftLines } from "../../plan/control-plane/index.ts";
import { queryStack, clusterJson } from "../../operations/hosts/query-cluster.ts";
import { type Options, readOptions } from "../options/options.ts";
import { printLine, printToStderr } from "../../system/output.ts";
import { showProgress } from "../progress/show-progress.ts";
import type { Run } from "../../operations/stack/run.ts";
import { createRun } from "../create-run.ts";
import { appOf } from "../../operations/deploy/resolve-app.ts";
import { previewStack } from "../../operations/deploy/deploy-stack.ts";
import { withCheckoutConfig } from "../../operations/deploy/checkout-config.ts";

/** `npx quorum preview`: shows what `up` would change. With --json, standard output contains only one JSON document. */
export async function preview(argv: string[]): Promise<number> {
  const options = readOptions("preview", argv);
  if (options.json && options["expect-no-changes"] === true)
    throw new Error("--expect-no-changes cannot be combined with --json; read its summary instead");
  const log = options.json ? printToStderr : printLine;
  using _progress = showProgress(options);
  return await withCheckoutConfig(createRun(options, log, log), "preview", (run) => printChanges(run, options));
}

async function printChanges(run: Run, options: Options): Promise<void> {
  let query: ReturnType<typeof queryStack> | undefined;
  // The hosts are asked while the program runs.
  const beforePlan = ({ stack, skipsHosts }: Run): void => {
    query = skipsHosts === true ? undefined : queryStack(stack);
    query?.catch(() => undefined);
  };
  const preview = { json: options.json, expectsNoChange: options["expect-no-changes"] === true };
  const document = await previewStack(run, { app: appOf(options), beforePlan }, preview);
  const cluster = await query;
  if (document !== undefined)
    printLine(JSON.stringify({ ...document, ...(cluster && { cluster: clusterJson(cluster) }) }, null, 2));
  else if (cluster) for (const line of driftLines(cluster.plan, cluster.answer)) run.log(line);
}

import { driftLines } from "../../plan/control-plane/index.ts";
import { queryStack, clusterJson } from "../../operations/hosts/query-cluster.ts";
import { openEngine } from "../../operations/stack/open-engine.ts";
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
  return await withCheckoutConfig(createRun(options, log, log), "preview", async (run) =>
    printChanges(await previewStack(run, { caller: "command", app: appOf(options) }), options),
  );
}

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

import type { ExpectedSecret } from "../../plan/delivery/index.ts";
import { render as renderProgram } from "../../engine/session/render-program.ts";
import { workspace } from "../../engine/stack-file/load-stack.ts";
import { toolCluster } from "../../local/tool-clusters.ts";
import { type Options, readOptions } from "../options/options.ts";
import { count } from "../../plan/util/index.ts";
import { printToStderr } from "../../system/output.ts";
import type { Run } from "../../operations/stack/run.ts";
import { programFile } from "../../program/project/entry-point.ts";
import { withRenderedConfig } from "../../operations/stack/rendered-config.ts";
import { createRun } from "../create-run.ts";

/** `npx quorum render`: the stack as manifests, to review or to apply. */
export async function render(argv: string[]): Promise<number> {
  const options = readOptions("render", argv);
  const { out, push, check } = options;
  if (out === undefined) throw new Error("render needs --out DIR, the output directory");
  if (options.deliveryTool !== undefined || push === true || check === true) return deliver(options, out);
  await review(await withRenderedConfig(createRun(options), "review"), out, options.context);
  return 0;
}

/** Renders manifests for review, with placeholders for values that are only known during `up`. */
async function review({ stack, log }: Run, out: string, context: string | undefined): Promise<void> {
  // As in `up`, the nodes of a tool's cluster do not pull from the local mirror.
  const isOfTool = context !== undefined && toolCluster(context, {}) !== undefined;
  const config = (isOfTool ? stack.with({ localRegistryRuns: false }) : stack).values();
  const withPlaceholders = await renderProgram({ config, program: programFile(workspace), log }, out);
  if (withPlaceholders > 0)
    printToStderr(
      `warning: do not apply these manifests: ${count(withPlaceholders, "object")} with placeholders (unset:… or sha256:000…) for secrets or image digests; deploy with npx quorum up, or render with --for`,
    );
}

async function deliver(options: Options, out: string): Promise<number> {
  const { push = false, check = false } = options;
  if (push && check) throw new Error("--check writes nothing, so it cannot be used with --push; remove one of them");
  const run = await withRenderedConfig(createRun(options), "deployment");
  const { stack, log } = run;
  const tool = options.deliveryTool ?? stack.config().delivery.tool;
  if (tool === undefined)
    throw new Error(
      `--${push ? "push" : "check"} needs the tool that applies the manifests; add --for argocd, flux or kubectl, or set quorum:delivery.tool`,
    );
  const [{ deliveryWarnings }, { renderDeployable }, { contentsOf, differingFiles, writeContents }] = await Promise.all(
    [
      import("../../operations/gitops/deployable-problems.ts"),
      import("../../operations/gitops/deployable.ts"),
      import("../../operations/gitops/write.ts"),
    ],
  );
  if (push) {
    const { mirrorImages } = await import("../../operations/images/mirror-images.ts");
    await mirrorImages(run);
  }
  const deployable = await renderDeployable(run, { tool, push, out });
  const contents = contentsOf(deployable);
  if (check) {
    const differing = differingFiles(out, contents);
    for (const line of differing) log(line);
    log(
      differing.length === 0
        ? `${out} is up to date`
        : `${out} differs from this commit in ${count(differing.length, "file")}; render it again without --check`,
    );
    return differing.length === 0 ? 0 : 1;
  }
  writeContents(out, contents);
  log(`${count(deployable.files.length, "object")} rendered to ${out}`);
  for (const line of expectedLines(deployable.expected)) log(line);
  for (const line of deliveryWarnings(stack.config(), tool)) printToStderr(`warning: ${line}`);
  return 0;
}

function expectedLines(expected: readonly ExpectedSecret[]): string[] {
  if (expected.length === 0) return [];
  const lines = expected.flatMap(({ namespace, name, type, entries }) => [
    `  ${namespace}/${name}${type === "Opaque" ? "" : ` (${type})`}`,
    ...entries.map(([key, value]) => `    ${key}: ${value}`),
  ]);
  return [
    `not in the manifests, so ${expected.length === 1 ? "this Secret" : "these Secrets"} must exist in the cluster:`,
    ...lines,
  ];
}

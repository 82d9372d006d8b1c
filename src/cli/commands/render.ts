import type { ExpectedSecret } from "../../plan/delivery/index.ts";
import { loadStack, workspace } from "../../engine/stack-file/load-stack.ts";
import { type Options, readOptions } from "../options/options.ts";
import { readStack } from "../../engine/stack-file/read-stack.ts";
import { count } from "../../plan/util/index.ts";
import { type Log, say, sayAside } from "../output.ts";
import { programFile } from "../../engine/runtime/entry-point.ts";

/** `npm run render`: the stack as manifests, to review or to apply. */
export async function render(argv: string[]): Promise<number> {
  const options = readOptions("render", argv);
  const { out, push, check } = options;
  if (out === undefined) throw new Error("render needs --out DIR, the output directory");
  if (options.deliveryTool !== undefined || push === true || check === true) return deliver(options, out, say);
  await review(options, out);
  return 0;
}

/** Renders manifests for review, with placeholders for values that are only known during `up`. */
async function review({ stack, configFile, context }: Options, out: string): Promise<void> {
  const config = readStack(workspace, { stack, configFile, context, secrets: "placeholder" });
  const { render: direct } = await import("../../engine/runtime/render-program.ts");
  const unfit = await direct({ config, program: programFile(workspace), log: say }, out);
  if (unfit > 0)
    sayAside(
      `warning: do not apply these manifests: ${count(unfit, "object")} with placeholders (unset:… or sha256:000…) for secrets or image digests; deploy with npm run up, or render with --for`,
    );
}

async function deliver(options: Options, out: string, log: Log): Promise<number> {
  const { stack, configFile, context, push = false, check = false } = options;
  if (push && check) throw new Error("--check writes nothing, so it cannot be used with --push; remove one of them");
  const tool = options.deliveryTool ?? loadStack(stack, { configFile, context }).delivery.tool;
  if (tool === undefined)
    throw new Error(
      `--${push ? "push" : "check"} needs the tool that applies the manifests; add --for argocd, flux or kubectl, or set quorum:delivery.tool`,
    );
  const [{ deliveryWarnings }, { renderDeployable }, { contentsOf, differingFiles, writeContents }] = await Promise.all(
    [import("../gitops/deployable-problems.ts"), import("../gitops/deployable.ts"), import("../gitops/write.ts")],
  );
  if (push) {
    const { bringStackImages } = await import("../images/mirror-images.ts");
    await bringStackImages(options, log);
  }
  const deployable = await renderDeployable(options, { tool, push, out }, log);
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
  for (const line of deliveryWarnings(loadStack(stack, { configFile, context }), tool)) sayAside(`warning: ${line}`);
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

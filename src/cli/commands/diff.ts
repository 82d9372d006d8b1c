import { existsSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { dataRulesOf } from "../../config/data-rules.ts";
import type { Config } from "../../config/parse.ts";
import { knownImages } from "../../config/read-known-images.ts";
import { dataChanges } from "../../plan/workloads/index.ts";
import { refuseChanges, refusedOf } from "../../engine/inventory/data-guards.ts";
import { readTextFile } from "../../config/text-file.ts";
import { attempt, list, parseYaml, stringsIn } from "../../plan/util/index.ts";
import { render } from "../../engine/session/render-program.ts";
import { loadStack, type Stack, workspace } from "../../engine/stack-file/load-stack.ts";
import { type Options, readOptions } from "../options/options.ts";
import { runProcess } from "../../system/process.ts";
import { type Checkout, linkOutside, withRevision } from "../diff/base.ts";
import { renderCheckout } from "../diff/render-checkout.ts";
import { buildFacts, compareBuilds } from "../diff/build-facts.ts";
import { compareRenders } from "../diff/compare.ts";
import { controlPlaneReport } from "../diff/control-plane-report.ts";
import { type ControlPlaneReport, diffMarkdown } from "../diff/markdown.ts";
import { emptyRender, readRendered, type Rendered } from "../diff/rendered.ts";
import { alertFacts, imageFacts, policyFacts, routeFacts } from "../diff/topics.ts";
import { readStackSource } from "../../engine/stack-file/read-stack.ts";
import { inTemporaryDirectory } from "../../system/files.ts";
import { printLine, printToStderr } from "../../system/output.ts";
import { programFile } from "../../program/project/entry-point.ts";
import { paintChange } from "../../system/terminal.ts";
import { withRenderedConfig } from "../../operations/stack/rendered-config.ts";
import { createRun } from "../create-run.ts";

/** Exit code of --exit-code if there is a difference; 1 means failure for every command. */
const differenceExitCode = 2;

/**
 * `npx quorum diff`: the changes in a stack's rendered objects since a Git revision, as Markdown for a pull request.
 * Needs no cluster, Docker or credentials, and shows no secrets.
 * Exit codes: 0 if the comparison succeeded, 1 if it failed; with --exit-code, 2 if there is a difference;
 * 3 if a change of volumes or passwords is refused.
 */
export async function diff(argv: string[]): Promise<number> {
  const options = readOptions("diff", argv);
  const { base, baseDir, headDir } = options;
  if (base === undefined && baseDir === undefined)
    throw new Error("diff needs --base REV, the revision to compare with, or --base-dir DIR, a render of it");
  if (headDir !== undefined && options.configFile === undefined)
    throw new Error("--head-dir has only manifests; set the stack file of that render with --config-file");
  const run = createRun(options);
  const { stack } = headDir === undefined ? await withRenderedConfig(run, "review") : run;
  const config = stack.config();
  const { values, secretKeys } = stack.values();
  const hasSecrets = secretKeys.length > 0;
  return inTemporaryDirectory(join(tmpdir(), "quorum-diff-"), async (directory) => {
    // The base's settings are read without its program, so those of this checkout are too.
    const before = await readBase(options, attempt(() => run.stack.config()) ?? config, directory);
    const head =
      headDir === undefined ? await renderHead(stack, join(directory, "head")) : readRendered(headDir, "--head-dir");
    const changes = compareRenders(before.render, head);
    const images = [...before.builds, ...imageFacts(before.render, head)];
    const data = dataChanges({
      before: [...before.render.objects.values()],
      after: [...head.objects.values()],
      services: Object.keys(config.services),
      known: knownImages(),
      rules: dataRulesOf(values),
    });
    const report = {
      data,
      stack: options.stack,
      base: before.name,
      head: headDir === undefined ? await headName() : `the render in ${headDir}`,
      changes,
      images,
      routes: routeFacts(before.render, head),
      policies: policyFacts(changes),
      alerts: alertFacts(before.render, head),
      controlPlane: before.controlPlane,
      notes: [
        ...before.notes,
        ...renderNotes(before.render, head),
        ...(stack.options.source.program === undefined
          ? []
          : ["Hosts and builds in the config of deploy() are not compared."]),
        ...(hasSecrets ? ["The values of secrets are not compared."] : []),
      ],
    };
    const text = diffMarkdown(report);
    if (options.out === undefined) printLine(text.trimEnd().replaceAll(/(?<=^- )[+~±-] .*/gm, paintChange));
    else writeFileSync(options.out, text);
    refuseChanges(refusedOf(data, options["allow-empty-volumes"] ?? false));
    const same = changes.length === 0 && images.length === 0 && before.controlPlane.summary === undefined;
    return options.exitCode === true && !same ? differenceExitCode : 0;
  });
}

/** What the two renders lack of their programs. */
function renderNotes(base: Rendered, head: Rendered): string[] {
  const sides = base.note === head.note ? { "both revisions": head } : { "the base": base, "the new revision": head };
  const notes = Object.entries(sides).flatMap(([side, { note }]) => (note === undefined ? [] : `In ${side}, ${note}.`));
  if (base === emptyRender || (base.isPartial === true) === (head.isPartial === true)) return notes;
  const shown = head.isPartial === true ? "removed" : "added";
  return [...notes, `What comes from the program is therefore shown as ${shown}, even if it has not changed.`];
}

interface Base {
  readonly name: string;
  readonly render: Rendered;
  readonly controlPlane: ControlPlaneReport;
  readonly builds: ReturnType<typeof buildFacts>;
  readonly notes: readonly string[];
}

async function readBase(options: Options, head: Config, directory: string): Promise<Base> {
  const { base, baseDir, stack } = options;
  const prepared = baseDir === undefined ? undefined : readRendered(baseDir, "--base-dir");
  if (base === undefined)
    return {
      name: `the render in ${baseDir ?? ""}`,
      render: prepared ?? emptyRender,
      controlPlane: { summary: undefined, problems: [] },
      builds: [],
      notes: [
        "The control plane and build contexts are not compared, as --base-dir has only manifests; set --base too.",
      ],
    };
  return withRevision(workspace.root, base, async (checkout) => {
    const name = `${base} (${checkout.commit.slice(0, 10)})`;
    const file = join(checkout.directory, `Pulumi.${stack}.yaml`);
    if (!existsSync(file)) {
      const notes = [`The stack is new: ${base} has no Pulumi.${stack}.yaml.`];
      return { name, render: emptyRender, controlPlane: controlPlaneReport(undefined, head), builds: [], notes };
    }
    // Before the render, which adds files to the checkout.
    const { notes, ...settings } = await settingsOf(checkout, file, head, options);
    if (prepared !== undefined) return { name, render: prepared, ...settings, notes };
    // The render reports a file that cannot be read.
    const source = attempt(() => readStackSource(workspace, { stack, configFile: file }).values);
    const values = stringsIn(source ?? attempt(() => parseYaml(readTextFile(file), file))).map(({ text }) => text);
    const outside = await linkOutside(workspace.root, checkout, values);
    if (outside.length > 0) notes.push(`Outside this Git repository, so not compared: ${list(outside)}.`);
    const out = join(directory, "base");
    await renderCheckout(checkout, { root: workspace.root, stack, out, log: printToStderr });
    return { name, render: readRendered(out, "--base"), ...settings, notes };
  });
}

/** Settings of the two stack files that do not appear in any manifest. */
async function settingsOf(
  checkout: Checkout,
  file: string,
  head: Config,
  options: Options,
): Promise<Pick<Base, "controlPlane" | "builds"> & { readonly notes: string[] }> {
  let before: Config;
  try {
    before = loadStack(options.stack, { configFile: file });
  } catch (error) {
    // The base was rendered by its own code; this checkout may validate stack files more strictly.
    const reason = (error as Error).message.split("\n")[0] ?? "";
    const notes = [
      `The control plane and build contexts are not compared, as the base's stack file does not match the current schema (${reason}).`,
    ];
    return { controlPlane: { summary: undefined, problems: [] }, builds: [], notes };
  }
  const [old, now, base] = [before.images.builds, head.images.builds, checkout.directory];
  const compared =
    options.headDir === undefined
      ? await compareBuilds(old, now, { base, head: workspace.root })
      : { builds: buildFacts(old, now, { base, head: undefined }), notes: [] };
  return { controlPlane: controlPlaneReport(before, head), ...compared };
}

async function renderHead(stack: Stack, out: string): Promise<Rendered> {
  await render({ config: stack.values(), program: programFile(workspace), log: printToStderr }, out);
  return readRendered(out, "head");
}

/** The commit that is checked out, and whether files differ from it. */
async function headName(): Promise<string> {
  const git = async (...args: string[]) => (await runProcess("git", args, { cwd: workspace.root })).stdout.trim();
  const commit = await git("rev-parse", "--short=10", "HEAD");
  const edited = await git("status", "--porcelain", "--untracked-files=no");
  return edited === "" ? commit : `${commit} with uncommitted changes`;
}

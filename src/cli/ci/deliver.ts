import { writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { Stack } from "../../engine/stack-file/load-stack.ts";
import { list, mapOf, parseJson } from "../../plan/util/index.ts";
import { ExitError } from "../../system/errors.ts";
import { inTemporaryDirectory } from "../../system/files.ts";
import { stackNameOf } from "../options/choose-stack.ts";
import { optionTable } from "../options/option-table.ts";
import { readWords } from "../options/options.ts";
import { canPrompt } from "../../system/prompt.ts";
import { resolveUserPath } from "../../system/user-path.ts";
import { printLine } from "../../system/output.ts";
import { buildSettings, refuseOtherBuilds } from "../../operations/releases/build-settings.ts";
import { flagsOf, runQuorum, stacksOf } from "./run-quorum.ts";
import { requireOutsideRegistry } from "../../plan/images/index.ts";
import { registryCluster } from "../../config/cluster-registry.ts";

/**
 * `npx quorum deliver STACK…`: `up` of each stack in order. Only the first builds, and not even that with `--images-from`; the others get
 * its images, once their SBOMs and signatures are verified.
 */
export async function deliver(argv: string[]): Promise<number> {
  const { words, options } = readWords("deliver", argv);
  const stacks = stacksOf("deliver", words);
  // A mistake in the last file must not stop a delivery halfway.
  const configs = stacks.map((stack) => new Stack({ stack: stackNameOf(stack), allowsTags: true }).config());
  // The registry in a cluster has neither SBOMs nor signatures.
  const registries = new Set(configs.map(registryCluster));
  const isInCluster = registries.size === 1 && !registries.has(undefined);
  const settings = configs.map(({ images }, index) => {
    if (stacks.length > 1 && !isInCluster)
      requireOutsideRegistry(images, `sharing the images of stack ${stacks[index] ?? ""}`);
    return buildSettings(images.builds);
  });
  const [builds = {}] = settings;
  for (const [index, own] of settings.entries())
    refuseOtherBuilds({ stack: stacks[index] ?? "", own, from: stacks[0] ?? "", settings: builds });
  await inTemporaryDirectory(join(tmpdir(), "quorum-deliver-"), async (directory) => {
    const given = options["images-from"];
    let from = given?.endsWith(".json") === true ? resolveUserPath(given) : given;
    for (const [index, stack] of stacks.entries()) {
      const flags = flagsOf({ stack, "images-from": from });
      const verified =
        from === undefined || isInCluster
          ? undefined
          : await runQuorum(["supply-chain", "verify", ...flags], { showsOutput: true });
      const { code, stdout } =
        verified !== undefined && verified.code !== 0
          ? verified
          : await runQuorum(["up", "--json", ...flags, ...optionsOfUp(argv)], { mayPrompt: canPrompt() });
      if (code !== 0) throw new ExitError(stopped(stacks, index), code);
      if (index > 0) continue;
      const { images = {} } = mapOf(mapOf(parseJson(stdout, "the output of up"))["outputs"]);
      const text = `${JSON.stringify({ images, builds }, null, 2)}\n`;
      if (options.out !== undefined) writeFileSync(options.out, text);
      if (from === undefined) writeFileSync((from = join(directory, "images.json")), text);
    }
  });
  printLine(`delivered ${list(stacks)}`);
  return 0;
}

/** The options as they were typed, without those of `deliver` itself: some defaults of `up` depend on the stack. */
function optionsOfUp(args: string[]): string[] {
  const { tokens } = parseArgs({ args, options: optionTable, allowPositionals: true, tokens: true });
  return tokens.flatMap((token) =>
    token.kind !== "option" || ["images-from", "out"].includes(token.name)
      ? []
      : `--${token.name}${token.value === undefined ? "" : `=${token.value}`}`,
  );
}

function stopped(stacks: readonly string[], index: number): string {
  const [done, left] = [stacks.slice(0, index), stacks.slice(index + 1)];
  return [
    `the delivery stopped at stack ${stacks[index] ?? ""}, whose error is above`,
    ...(done.length > 0 ? [`deployed: ${list(done)}`] : []),
    ...(left.length > 0 ? [`not started: ${list(left)}`] : []),
  ].join("; ");
}

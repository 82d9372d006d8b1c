import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { stringify } from "yaml";
import { mapSecrets } from "../../config/encrypted.ts";
import { extendsKey } from "../../config/extends.ts";
import { withPrefixes } from "../../config/stack-keys.ts";
import { Stack } from "../../engine/stack-file/load-stack.ts";
import { mapOf, parseYaml, withoutKeys } from "../../plan/util/index.ts";
import { inTemporaryDirectory } from "../../system/files.ts";
import { projectRoot } from "../../system/paths.ts";
import { type ProcessResult, runProcess } from "../../system/process.ts";
import { runGit } from "../../system/run.ts";
import { stackNames } from "../options/choose-stack.ts";
import { type Options, readWords } from "../options/options.ts";
import { printLine } from "../../system/output.ts";
import { flagsOf, runQuorum, stacksOf } from "./run-quorum.ts";

/** `npx quorum review [STACK…] --base REV`: `diff` and `policy` of each stack, as Markdown. Needs no credentials. */
export async function review(argv: string[]): Promise<number> {
  const { words, options } = readWords("review", argv);
  const { base, headDir, out } = options;
  const stacks = words.join("").trim() === "" ? stackNames(projectRoot) : stacksOf("review", words);
  const commit = headDir === undefined ? base : await baseOfFork(headDir);
  if (commit === undefined)
    throw new Error("review needs --base REV, the revision to compare with, such as origin/main");
  if (out !== undefined) mkdirSync(join(out, "comments"), { recursive: true });
  let code = 0;
  for (const stack of stacks) {
    const results =
      headDir === undefined ? await reviewStack(stack, commit, options) : [await reviewFork(stack, commit, headDir)];
    const text = results
      .map(({ stdout }) => stdout.trim())
      .filter((part) => part !== "")
      .join("\n\n");
    printLine(`${text}\n`);
    if (out !== undefined && text !== "") writeFileSync(join(out, "comments", `${stack}.md`), `${text}\n`);
    code ||= results.find((result) => result.code !== 0)?.code ?? 0;
  }
  return code;
}

async function reviewStack(stack: string, base: string, options: Options): Promise<ProcessResult[]> {
  const allowed = options["allow-empty-volumes"] === true ? ["--allow-empty-volumes"] : [];
  const diff = await runQuorum(["diff", ...flagsOf({ stack, base }), ...allowed]);
  // It has reported why the stack does not render.
  if (diff.code === 1) return [diff];
  const results = [diff, await runQuorum(["policy", "--markdown", ...flagsOf({ stack })])];
  const { out } = options;
  if (out === undefined) return results;
  writeFileSync(
    join(out, "base"),
    await runGit(projectRoot, ["rev-parse", "--verify", "--end-of-options", `${base}^{commit}`]),
  );
  const config = mapSecrets(new Stack({ stack }).options.source.values, "", () => ({ secure: "unset" }));
  writeFileSync(join(out, `Pulumi.${stack}.yaml`), stringify({ config }));
  return [
    ...results,
    { ...(await runQuorum(["render", ...flagsOf({ stack, out: join(out, "renders", stack) })])), stdout: "" },
  ];
}

/** The base's code is run, so a fork may name only a commit of the branch that is checked out. */
async function baseOfFork(directory: string): Promise<string> {
  if (readdirSync(directory, { recursive: true, withFileTypes: true }).some((entry) => entry.isSymbolicLink()))
    throw new Error("--head-dir has a symbolic link, which review never writes");
  const file = join(directory, "base");
  const commit = existsSync(file) ? readFileSync(file, "utf8").trim() : "";
  const isOurs =
    /^[0-9a-f]{40,64}$/.test(commit) &&
    (await runProcess("git", ["merge-base", "--is-ancestor", commit, "HEAD"], { cwd: projectRoot })).code === 0;
  if (isOurs) return commit;
  throw new Error("the base that --head-dir names is no commit of this branch");
}

/** Only the merged sections count: a fork's file must not make this run read others. */
function reviewFork(stack: string, base: string, directory: string): Promise<ProcessResult> {
  const name = `Pulumi.${stack}.yaml`;
  const { config } = mapOf(parseYaml(readFileSync(join(directory, name), "utf8"), name));
  return inTemporaryDirectory(join(tmpdir(), "quorum-review-"), (work) => {
    writeFileSync(join(work, name), stringify({ config: withoutKeys(withPrefixes(mapOf(config)), extendsKey) }));
    const flags = flagsOf({
      stack,
      base,
      "head-dir": join(directory, "renders", stack),
      "config-file": join(work, name),
    });
    return runQuorum(["diff", ...flags, "--allow-empty-volumes"]);
  });
}

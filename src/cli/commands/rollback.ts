import { basename } from "node:path";
import { deployStack } from "../../operations/deploy/deploy-stack.ts";
import { readWords } from "../options/options.ts";
import { showProgress } from "../progress/show-progress.ts";
import { printLine } from "../../system/output.ts";
import { createReleasedRun } from "../running/released-run.ts";

/** `quorum rollback [NUMBER]`: an `up` with the images, services and jobs of an earlier release. Builds nothing, and runs no Job. */
export async function rollback(argv: string[]): Promise<number> {
  const { words, options } = readWords("rollback", argv);
  const number = readNumber(words);
  using _progress = showProgress(options);
  const { stack } = await deployStack(await createReleasedRun(options, printLine, printLine), {
    app: { from: "release", number },
  });
  printLine(`the next up deploys ${basename(stack.options.source.file)} and your code again; fix or revert them first`);
  return 0;
}

function readNumber(words: readonly string[]): number | undefined {
  if (words.length === 0) return undefined;
  const text = words.join(" ");
  if (/^[1-9]\d*$/.test(text)) return Number(text);
  throw new Error(`"${text}" is not the number of a release; npx quorum history lists them`);
}

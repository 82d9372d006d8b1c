import { createInterface, type ReadLineOptions } from "node:readline";
import { Interrupted } from "../../system/errors.ts";
import { pause } from "../../system/process.ts";
import { isCi } from "../../system/machine-facts.ts";

const pollMilliseconds = 50;

/** Whether prompts are possible: some CI systems provide a terminal, but no user. */
export function canPrompt(): boolean {
  return process.stdin.isTTY && process.stdout.isTTY && !isCi();
}

/** The user's input after a prompt; empty if the input is closed. @throws Interrupted after Ctrl-C */
export async function prompt(
  question: string,
  streams: ReadLineOptions = { input: process.stdin, output: process.stdout },
): Promise<string> {
  const terminal = createInterface(streams);
  const answers: (string | Interrupted)[] = [];
  terminal.once("close", () => answers.push(""));
  terminal.once("SIGINT", () => answers.push(new Interrupted()));
  terminal.question(question, (line) => answers.push(line));
  try {
    while (answers.length === 0) await pause(pollMilliseconds);
    const [answer = ""] = answers;
    // Without the Enter key, the next output would be on the prompt's line.
    if (answer === "" || answer instanceof Interrupted) streams.output?.write("\n");
    if (answer instanceof Interrupted) throw answer;
    return answer;
  } finally {
    terminal.close();
  }
}

/** @throws unless the user types yes */
export async function confirm(before = "", answer: (question: string) => Promise<string> = prompt): Promise<void> {
  if ((await answer(`${before}Continue? Type yes to confirm: `)).trim() !== "yes")
    throw new Error("not confirmed, so nothing was changed");
}

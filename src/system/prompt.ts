import { createInterface, type ReadLineOptions } from "node:readline";
import { Interrupted } from "./errors.ts";
import { pause } from "./process.ts";
import { isCi } from "./machine-facts.ts";
import { messageStream } from "./terminal.ts";

const pollMilliseconds = 50;

/** Whether prompts are possible: some CI systems provide a terminal, but no user. */
export function canPrompt(): boolean {
  return process.stdin.isTTY && messageStream().isTTY && !isCi();
}

/** The user's input after a prompt; empty if the input is closed. @throws Interrupted after Ctrl-C */
export async function prompt(
  query: string,
  streams: ReadLineOptions = { input: process.stdin, output: messageStream() },
): Promise<string> {
  const terminal = createInterface(streams);
  const responses: (string | Interrupted)[] = [];
  terminal.once("close", () => responses.push(""));
  terminal.once("SIGINT", () => responses.push(new Interrupted()));
  terminal.question(query, (line) => responses.push(line));
  try {
    while (responses.length === 0) await pause(pollMilliseconds);
    const [response = ""] = responses;
    // Without the Enter key, the next output would be on the prompt's line.
    if (response === "" || response instanceof Interrupted) streams.output?.write("\n");
    if (response instanceof Interrupted) throw response;
    return response;
  } finally {
    terminal.close();
  }
}

/** @throws unless the user types yes */
export async function confirm(before = "", response: (query: string) => Promise<string> = prompt): Promise<void> {
  if ((await response(`${before}Continue? Type yes to confirm: `)).trim() !== "yes")
    throw new Error("not confirmed, so nothing was changed");
}

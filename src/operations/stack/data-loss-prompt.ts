import { prompt, canPrompt, confirm } from "../../system/prompt.ts";
import { type DataLoss, lossLines } from "../../engine/inventory/data-loss.ts";
import type { StackArguments } from "./run.ts";

/** The prompt before a command deletes data: undefined with `--yes`, or without a terminal. */
export function dataLossPrompt(
  command: "up" | "down",
  { yes, stack }: Pick<StackArguments, "yes" | "stack">,
  log: (line: string) => void,
): ((losses: readonly DataLoss[]) => Promise<void>) | undefined {
  return yes === true || !canPrompt() ? undefined : createLossPrompt(`${command} of stack ${stack}`, log, prompt);
}

/** Prompts once about all losses, and continues only after `yes`. */
export function createLossPrompt(
  action: string,
  log: (line: string) => void,
  response: (query: string) => Promise<string>,
): (losses: readonly DataLoss[]) => Promise<void> {
  const confirmed = new Set<string>();
  return async (losses) => {
    const lines = lossLines(losses).filter((line) => !confirmed.has(line));
    if (lines.length === 0) return;
    for (const line of [`${action} permanently deletes:`, ...lines]) log(line);
    await confirm("", response);
    for (const line of lines) confirmed.add(line);
  };
}

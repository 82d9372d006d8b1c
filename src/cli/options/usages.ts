import type { Command } from "../command-table.ts";
import type { OptionName } from "./option-table.ts";

type Usages = Pick<Command, "words" | "options" | "optionsByUsage">;

/** Whether a part of a usage stands for a value, as `NAME` does, and is not typed as it is. */
export const isPlaceholder = (part: string): boolean => /[A-Z]/.test(part);

/** The usages of a command that can start with these arguments. */
export function usagesWith({ words = [] }: Usages, start: readonly string[]): string[] {
  return words.filter((usage) =>
    usage.split(" ").every((part, index) => isPlaceholder(part) || part === (start[index] ?? part)),
  );
}

/** The options that any of these usages takes. */
export function optionsOfUsages({ options, optionsByUsage = {} }: Usages, usages: readonly string[]): OptionName[] {
  const specific = Object.values(optionsByUsage).flat();
  return options.filter(
    (name) => !specific.includes(name) || usages.some((usage) => optionsByUsage[usage]?.includes(name)),
  );
}

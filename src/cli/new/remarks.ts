import type { Tell } from "./app.ts";
import type { ComposeFile } from "./compose/compose-file.ts";

/** A setting that was not translated exactly, and what to do about it. */
export interface Remark {
  /** Line in the Compose file. */
  readonly line: number;
  readonly text: string;
}

/** Maximum number of names that are listed. */
const mostNames = 8;

/** Collects remarks: one that applies to several services is reported once, at its first line. */
export function remarksOn({ lineOf }: ComposeFile): { readonly tell: Tell; readonly remarks: () => Remark[] } {
  const told = new Map<string, { readonly line: number; readonly names: Set<string> }>();
  return {
    tell: (path, text, name) => {
      const one = told.get(text) ?? { line: lineOf(path), names: new Set() };
      told.set(text, one);
      if (name !== undefined) one.names.add(name);
    },
    remarks: () =>
      [...told]
        .map(([text, { line, names }]) => ({ line, text: text.replaceAll("{}", () => listOf([...names])) }))
        .sort((a, b) => a.line - b.line),
  };
}

const longestLine = 160;

/**
 * A message in lines of at most 160 characters. It is only split between its clauses, so that commands and keys stay whole.
 *
 * @param before length of what precedes it in its first line
 */
export function inLines(message: string, before = 0): string {
  const lines: string[] = [];
  for (const clause of message.split(/(?<=;|\b(?:with|then|it|there):) /)) {
    const last = lines.at(-1);
    const room = longestLine - (lines.length === 1 ? before : 0);
    if (last === undefined) lines.push(clause);
    else if (last.length + 1 + clause.length <= room) lines[lines.length - 1] = `${last} ${clause}`;
    else lines.push(`  ${clause}`);
  }
  return lines.join("\n");
}

function listOf(names: readonly string[]): string {
  const more = names.length - mostNames;
  return more > 1 ? `${names.slice(0, mostNames).join(", ")} and ${more} more` : names.join(", ");
}

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { packageRoot } from "../../../src/system/paths.ts";
import { anchorOf } from "../../../tools/docs/anchor.ts";

export const runbooks = join(packageRoot, "docs/runbooks");

/** One row of the table under a check. */
export interface Row {
  /** The first cell without its marks; it names the row. */
  readonly name: string;
  /** Strings that the output must all contain; if empty, any output matches. */
  readonly words: readonly string[];
  /** Marked †: taken from its source, not reproduced by the tests. */
  readonly untried: boolean;
  /** The page and heading that the last cell links to, as `page.md#heading`. */
  readonly target: string | undefined;
}

export interface Check {
  readonly command: string;
  readonly rows: readonly Row[];
}

export interface Page {
  readonly file: string;
  readonly text: string;
  /** In the page's order. */
  readonly checks: readonly Check[];
  /** Keyed by the anchor of their heading. */
  readonly fixes: ReadonlyMap<string, string>;
  /** Anchors of all headings. */
  readonly anchors: readonly string[];
  /** A command that succeeds once the fault is fixed. */
  readonly over: string | undefined;
}

export const pageFiles = () => readdirSync(runbooks).filter((file) => file.endsWith(".md") && file !== "README.md");

export const readPage = (file: string) => parsePage(file, readFileSync(join(runbooks, file), "utf8"));

/** Extracts a page's marked blocks and tables; docs/runbooks/README.md describes their format. */
export function parsePage(file: string, text: string): Page {
  const checks: { command: string; rows: Row[] }[] = [];
  const fixes = new Map<string, string>();
  const anchors: string[] = [];
  let over: string | undefined;
  const lines = text.split("\n");
  for (let at = 0; at < lines.length; at++) {
    const line = lines[at] ?? "";
    const heading = /^#+ (.*)$/.exec(line)?.[1];
    if (heading !== undefined) anchors.push(anchorOf(heading));
    const mark = /^```(.*)$/.exec(line)?.[1];
    if (mark !== undefined) {
      const end = lines.indexOf("```", at + 1);
      const command = lines.slice(at + 1, end).join("\n");
      if (mark === "sh check") checks.push({ command, rows: [] });
      if (mark === "sh fix") fixes.set(anchors.at(-1) ?? "", command);
      if (mark === "sh over") over = command;
      at = end;
    }
    const isHeader = lines[at + 1]?.startsWith("| -") === true;
    const row = isHeader ? undefined : parseRow(file, line);
    // A table before the first check is not a table of results.
    if (row) checks.at(-1)?.rows.push(row);
  }
  return { file, text, checks, fixes, anchors, over };
}

function parseRow(file: string, line: string): Row | undefined {
  const cells = line.split("|").map((cell) => cell.trim());
  const [, first = "", , last = ""] = cells;
  if (cells.length < 5 || /^-+$/.test(first)) return undefined;
  const link = /\]\(([^)]*)\)/.exec(last)?.[1];
  return {
    name: first.replaceAll("`", "").replace(" †", ""),
    words: [...first.matchAll(/`([^`]*)`/g)].map(([, word]) => word ?? ""),
    untried: first.endsWith("†"),
    target: link?.startsWith("#") === true ? file + link : link,
  };
}

const blanks = (text: string) => text.replaceAll(/\s+/g, " ");

/** The row that matches an output: the first whose words it all contains. */
export function rowFor(check: Check, answer: string, variables: Readonly<Record<string, string>>): Row | undefined {
  const read = blanks(answer);
  const filled = (word: string) => word.replaceAll(/\$([A-Z_]+)/g, (whole, name: string) => variables[name] ?? whole);
  return check.rows.find(({ words }) => words.every((word) => read.includes(blanks(filled(word)))));
}

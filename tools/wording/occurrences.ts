import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";

/** A row of words.tsv. */
export interface Word {
  readonly isBanned: boolean;
  readonly pattern: string;
  readonly term: string;
}

/** What kind of text a place is in. */
export const kinds = ["comments", "docs", "messages", "titles", "tests"] as const;
export type Kind = (typeof kinds)[number];

export interface Occurrence {
  readonly word: Word;
  readonly file: string;
  readonly line: number;
  readonly kind: Kind;
  readonly found: string;
  readonly text: string;
}

const root = join(import.meta.dirname, "../..");

export const words: readonly Word[] = readFileSync(join(import.meta.dirname, "words.tsv"), "utf8")
  .split("\n")
  .filter((row) => row !== "" && !row.startsWith("#"))
  .map((row) => {
    const [name, pattern = "", term = ""] = row.split("\t");
    return { isBanned: name === "ban", pattern, term };
  });

const files = ["*.ts", "*.tsx", "*.mjs", "*.js", "*.go", "*.sh", "*.yaml", "*.yml", "*.md", "data/dashboards/*.json"];
/** Generated from files that are checked themselves, written by others, or lists of released names. */
const excluded = [
  "stack.schema.json",
  "docs/reference/configuration.md",
  "docs/reference/configuration",
  "docs/reference/components.md",
  "docs/reference/commands.md",
  "data/kubernetes",
  "components/compat/released-modules.ts",
  "test/compat/known-changes.ts",
  "test/compat/names.json",
  "tools/wording",
];

const matches = (pattern: string) => `\\b(?:${pattern})(?![\\w-])`;

function grep(patterns: readonly string[]): string[] {
  const expressions = patterns.flatMap((pattern) => ["-e", matches(pattern)]);
  const paths = [...files, ...excluded.map((path) => `:!${path}`)];
  try {
    const output = execFileSync("git", ["grep", "-nIiP", ...expressions, "--", ...paths], {
      cwd: root,
      encoding: "utf8",
      maxBuffer: 2 ** 28,
    });
    return output.trimEnd().split("\n");
  } catch (error) {
    // git grep exits with 1 if nothing matches.
    if (error instanceof Error && "status" in error && error.status === 1) return [];
    throw error;
  }
}

/** Where the string starts that is still open at the end of `before`. An expression inside `${}` is code. */
function openString(before: string): number | undefined {
  const open: number[] = [];
  for (let at = 0; at < before.length; at++) {
    const character = before[at] ?? "";
    const last = before[open.at(-1) ?? -1];
    if (character === "\\") at++;
    else if (last === "`" && character === "$" && before[at + 1] === "{") open.push(++at);
    else if (last === "{" ? character === "}" : character === last) open.pop();
    else if ((last === undefined || last === "{") && /["'`]/.test(character)) open.push(at);
  }
  const start = open.at(-1);
  return start === undefined || before[start] === "{" ? undefined : start;
}

function yamlKind(file: string, line: string, at: number): Kind | undefined {
  const comment = /(^|\s)#/.exec(line);
  if (comment && at > comment.index) return "comments";
  if (file.startsWith("test/")) return "tests";
  if (/^\s*summary:/.test(line)) return "titles";
  return file.startsWith("data/rules/") && !/^\s*(expr|record|alert|-|by|and|on)\b/.test(line) ? "messages" : undefined;
}

/** @returns undefined for identifiers, keys and expressions */
function kindOf(file: string, line: string, at: number): Kind | undefined {
  if (file.endsWith(".md")) return /^#+ /.test(line) ? "titles" : "docs";
  if (file.endsWith(".json")) {
    if (/^\s*"title":/.test(line)) return "titles";
    return /^\s*"(description|noValue)":/.test(line) ? "messages" : undefined;
  }
  if (/\.ya?ml$/.test(file)) return yamlKind(file, line, at);
  const before = line.slice(0, at);
  const comment = file.endsWith(".sh") ? /(^|\s)#/ : /^\s*(\/?\*|\/\/)|\s\/\/ |\/\*\* /;
  if (comment.test(before)) return "comments";
  const start = openString(before);
  // A string without a blank is a name, a path or a key.
  if (start === undefined || !/\s/.test(line.slice(start + 1).split(line[start] ?? "")[0] ?? "")) return undefined;
  if (/^test\/|\.test\./.test(file))
    return /\b(it|test|describe)\b[^"'`]*\(["'`]|^\s*\]?\)\(["'`]/.test(before) ? "titles" : "tests";
  return file.endsWith("/command-table.ts") && /^\s*summary: "/.test(line) ? "titles" : "messages";
}

/** Every place of these words in the files that Git tracks. A phrase that is broken across two lines is not found. */
export function findOccurrences(searched: readonly Word[]): Occurrence[] {
  const expressions = searched.map((word) => ({ word, expression: new RegExp(matches(word.pattern), "gi") }));
  return grep(searched.map(({ pattern }) => pattern)).flatMap((hit) => {
    const [, file = "", number, text = ""] = /^([^:]+):(\d+):(.*)$/s.exec(hit) ?? [];
    return expressions.flatMap(({ word, expression }) =>
      [...text.matchAll(expression)].flatMap(({ index, 0: found }) => {
        const kind = kindOf(file, text, index);
        return kind === undefined ? [] : [{ word, file, line: Number(number), kind, found, text: text.trim() }];
      }),
    );
  });
}

import { interpolate, type Reference, valueOf, type Variables } from "./variables.ts";

export interface EnvFile {
  readonly values: Variables;
  /** What each value refers to. */
  readonly references: ReadonlyMap<string, readonly Reference[]>;
  /** The statements with a name, in their order. */
  readonly statements: readonly Statement[];
  /** Numbers of the lines that Compose rejects. Their text may be secret. */
  readonly invalidLines: readonly number[];
}

export interface Statement {
  readonly name: string;
  /** The number of its first line. */
  readonly line: number;
  /** Its value as it is written, without the quotes; undefined for a name alone. */
  readonly written: string | undefined;
  readonly quotes: "single" | "double" | "none";
}

interface Scope {
  /** Variables that take precedence over the file's own in references. */
  readonly outer?: Variables;
  /** Variables of the files before this one. */
  readonly before?: Variables;
  /** `format: raw`, in which quotes and dollar signs have no meaning. @default false */
  readonly isRaw?: boolean;
}

const blank = String.raw`[^\S\n]*`;
const key = String.raw`(?:export[^\S\n]+)?(?<name>[\p{L}\p{N}_.[\]-]+)${blank}`;
const quoted = String.raw`'(?<single>(?:[^'\\]|\\[^])*)'|"(?<double>(?:[^"\\]|\\[^])*)"`;
const statementOf = (valid: string) => new RegExp(String.raw`#[^\n]*|${valid}|(?<invalid>\S[^\n]*)`, "gu");
const statement = statementOf(
  String.raw`${key}(?:[=:]${blank}(?:${quoted}|(?![^\S\n]|['"])(?<plain>[^\n]*))|(?![^\n]))`,
);
const rawStatement = statementOf(String.raw`(?<name>[^\s=]+)(?:=(?<raw>[^\n]*)|(?![^\n]))`);

/**
 * Parses the lines `NAME=value` or `NAME: value` of an env file. A name alone takes its value from outside.
 *
 * @see https://docs.docker.com/reference/compose-file/services/#env_file-format
 */
export function readEnvFile(written: string, { outer = {}, before = {}, isRaw = false }: Scope = {}): EnvFile {
  // Compose would read all lines of such a file as one value.
  const lines = written.includes("\n") ? written : written.replaceAll("\r", "\n");
  const text = lines.replace(/^\uFEFF/, "").replace(/\r(?=\n)/g, (end) => (isRaw ? "" : end));
  const values: Record<string, string> = {};
  const references = new Map<string, Reference[]>();
  const invalidLines: number[] = [];
  const statements: Statement[] = [];
  const scope = { ...before, ...outer };
  for (const { groups = {}, index } of text.matchAll(isRaw ? rawStatement : statement)) {
    const { name, single, double, plain, raw, invalid } = groups as Partial<Variables>;
    const found: Reference[] = [];
    const template = double === undefined ? plain?.split(" #", 1)[0]?.trimEnd() : unescaped(double);
    const value =
      template === undefined
        ? (raw ?? single?.replace(/\\([^])/g, (all, sign) => (sign === "'" ? "'" : all)))
        : interpolate(template, scope, (reference) => found.push(reference));
    const line = text.slice(0, index).split("\n").length;
    const quotes = single !== undefined ? "single" : double !== undefined ? "double" : "none";
    if (name !== undefined) statements.push({ name, line, written: single ?? double ?? raw ?? template, quotes });
    if (invalid !== undefined || found.some((reference) => reference.name === "")) invalidLines.push(line);
    const result = name && (value ?? valueOf(outer, name));
    if (name === undefined || result === undefined) continue;
    values[name] = result;
    scope[name] = valueOf(outer, name) ?? result;
    references.set(name, found);
  }
  return { values, references, statements, invalidLines };
}

/** Escapes in double quotes; a backslash before any other character stays. An escaped dollar sign starts no reference. */
const escapes: Variables = {
  a: "\x07",
  b: "\b",
  f: "\f",
  n: "\n",
  r: "\r",
  t: "\t",
  v: "\v",
  $: "$$",
  '"': '"',
  "\\": "\\",
};

const unescaped = (text: string): string =>
  text.replace(/\\(?:0([0-3][0-7]{2})|([^]))/g, (all, octal: string | undefined, sign: string) =>
    octal === undefined ? (escapes[sign] ?? all) : String.fromCharCode(parseInt(octal, 8)),
  );

/** The comment on a line that is not valid. */
export const invalidLine = (path: string, line: number): string =>
  `line ${line} of ${path} is not understood, and Compose rejects it too; write NAME=value, close its quotes and braces, or start it with #`;

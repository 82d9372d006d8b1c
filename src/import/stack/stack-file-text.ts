import { stringify } from "yaml";
import { isMapping } from "../../plan/util/index.ts";
import type { Todo } from "../project/todos.ts";

/** Maximum line length for a mapping or list in flow style. */
const lineLength = 110;

/** YAML 1.1 takes some of them for line breaks. */
const unicodeSpaces = /[\x85\xa0\u2028\u2029\ufeff]/g;
/** Strings that the Pulumi CLI's parser, Go's yaml.v3, only reads in quotes: `:9001`, a URL with a query, and its own forms of numbers. */
const notPlain = new RegExp(String.raw`^:|\?|^<<$|^[-+.]?\d[\d._]*([eE][-+\d_]+|[BOX]\w+)$|${unicodeSpaces.source}`);

/** A value that is written as a comment, for the user to enable. */
export class Suggestion {
  readonly note: string;
  readonly value: object;

  constructor(note: string, value: object) {
    this.note = note;
    this.value = value;
  }
}

/**
 * The content of a stack's file.
 *
 * @param comment lines at the start
 * @param sections content of `config:`, without `quorum:`
 * @param todos each becomes a comment above its service, or above `config:`
 */
export function stackText(
  comment: readonly string[],
  sections: Readonly<Record<string, unknown>>,
  todos: readonly Todo[] = [],
): string {
  const commentsOf = (name: string | undefined, indent: string): string[] =>
    todos.flatMap(({ service, text }) => (service === name ? commentLines(`TODO: ${text}`, indent) : []));
  const written = Object.entries(sections).flatMap(([section, value]) => {
    const entries = section === "services" || section === "jobs" ? Object.entries(value as object) : [];
    if (entries.every(([name]) => commentsOf(name, "").length === 0)) return block({ [`quorum:${section}`]: value }, 1);
    return [
      `  quorum:${section}:`,
      ...entries.flatMap(([name, keys]) => [...commentsOf(name, "    "), ...block({ [name]: keys as unknown }, 2)]),
    ];
  });
  return [...comment.map((line) => `# ${line}`), ...commentsOf(undefined, ""), "config:", ...written, ""].join("\n");
}

/** A message as comments. It is split between its clauses, so that commands and keys stay whole, and no name in it can end the comment. */
function commentLines(text: string, indent: string): string[] {
  const lines: string[] = [];
  for (const clause of text.replace(/[\p{Cc}\u2028\u2029\ufeff]/gu, " ").split(/(?<=;|\w,(?= [A-Z_]{2})) /)) {
    const last = lines.at(-1);
    if (last === undefined) lines.push(`${indent}# ${clause}`);
    else if (last.length + clause.length < lineLength) lines[lines.length - 1] = `${last} ${clause}`;
    else lines.push(`${indent}#   ${clause}`);
  }
  return lines;
}

function block(value: unknown, depth: number): string[] {
  const indent = "  ".repeat(depth);
  if (Array.isArray(value))
    return value.flatMap((item: unknown) => {
      const whole = oneLine(item, depth) ?? (typeof item === "string" ? lines(item, indent) : undefined);
      const [first = "", ...rest] = whole ?? block(item, depth + 1);
      return [`${indent}- ${first.trimStart()}`, ...rest];
    });
  return Object.entries(value as object).flatMap(([key, item]: [string, unknown]) => {
    if (item instanceof Suggestion) {
      const written = block({ [key]: item.value }, depth).map((line) => `${indent}# ${line.slice(indent.length)}`);
      return [...commentLines(item.note, indent), ...written];
    }
    const name = `${indent}${flow(key)}:`;
    const [line] = oneLine(item, depth, name.length) ?? [];
    if (line !== undefined) return [`${name} ${line}`];
    if (typeof item !== "string") return [name, ...block(item, depth + 1)];
    const [sign = "", ...rest] = lines(item, indent);
    return [`${name} ${sign}`, ...rest];
  });
}

/** A multi-line string: its block indicator, and the indented lines. */
function lines(text: string, indent: string): string[] {
  const written = stringify({ k: text }, { lineWidth: 0 }).slice("k: ".length, -1);
  const [sign = "", ...rest] = written.split("\n");
  return [sign, ...rest.map((each) => each && indent + each)];
}

/** Sections and their entries have separate lines, so that each change has its own line in a diff. */
function oneLine(value: unknown, depth: number, before = 2 * depth): [string] | undefined {
  if (typeof value === "string" && /\n/.test(value) && /\S/.test(value) && value.search(unicodeSpaces) < 0)
    return undefined;
  if (typeof value !== "object" || value === null) return [flow(value)];
  if (hasSuggestion(value)) return undefined;
  const text = flow(value);
  const fits = before + text.length < lineLength && !JSON.stringify(value).includes("\\n");
  const isPlain = Object.values(value).every((item) => typeof item !== "object");
  return (fits && (depth > 1 || isPlain || Object.keys(value).length < 2)) || Object.keys(value).length === 0
    ? [text]
    : undefined;
}

const hasSuggestion = (value: unknown): boolean =>
  value instanceof Suggestion || (isMapping(value) && Object.values(value).some(hasSuggestion));

function flow(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(flow).join(", ")}]`;
  if (typeof value === "object" && value !== null) {
    const fields = Object.entries(value).map(([key, item]) => `${flow(key)}: ${flow(item)}`);
    return fields.length === 0 ? "{}" : `{ ${fields.join(", ")} }`;
  }
  if (typeof value === "string" && notPlain.test(value))
    return JSON.stringify(value).replace(
      unicodeSpaces,
      (sign) => `\\u${sign.charCodeAt(0).toString(16).padStart(4, "0")}`,
    );
  // The Pulumi CLI parses some unquoted strings as dates or numbers, unlike newer YAML parsers.
  return stringify([value], { compat: "yaml-1.1", collectionStyle: "flow", lineWidth: 0 }).trim().slice(1, -1).trim();
}

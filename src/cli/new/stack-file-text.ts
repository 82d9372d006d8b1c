import { stringify } from "yaml";

/** Maximum line length for a mapping or list in flow style. */
const lineLength = 110;

/** YAML 1.1 takes some of them for line breaks. */
const unicodeSpaces = /[\x85\xa0\u2028\u2029\ufeff]/g;
/** Strings that the Pulumi CLI's parser, Go's yaml.v3, only reads in quotes: `:9001`, a URL with a query, and its own forms of numbers. */
const notPlain = new RegExp(String.raw`^:|\?|^<<$|^[-+.]?\d[\d._]*([eE][-+\d_]+|[BOX]\w+)$|${unicodeSpaces.source}`);

/**
 * The content of a stack's file.
 *
 * @param comment lines at the start
 * @param sections content of `config:`, without `quorum:`
 */
export function stackText(comment: readonly string[], sections: Readonly<Record<string, unknown>>): string {
  const named = Object.fromEntries(Object.entries(sections).map(([name, value]) => [`quorum:${name}`, value]));
  return [...comment.map((line) => `# ${line}`), "config:", ...block(named, 1), ""].join("\n");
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
  const text = flow(value);
  const fits = before + text.length < lineLength && !JSON.stringify(value).includes("\\n");
  const isPlain = Object.values(value).every((item) => typeof item !== "object");
  return (fits && (depth > 1 || isPlain || Object.keys(value).length < 2)) || Object.keys(value).length === 0
    ? [text]
    : undefined;
}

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

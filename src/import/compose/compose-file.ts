import { type Document, isAlias, isScalar, visit } from "yaml";
import {
  aliasTargets,
  maxAliasCount,
  parseYamlDocument,
  withIndentedLines,
  withUnixLines,
} from "../../plan/util/index.ts";

/** Strings as written, null for empty values, and lists and mappings of them. */
export type Typed = string | null | readonly Typed[] | { readonly [key: string]: Typed };
export type TypedMap = Readonly<Record<string, Typed>>;

/** A Compose file that is parsed but not yet interpreted. */
export interface ComposeFile {
  /** Its path, which is absolute or starts at the directory of the first file. */
  readonly file: string;
  readonly content: TypedMap;
  /** Keys with `!reset` or `!override`: their values in earlier files are dropped. */
  readonly resets: readonly (readonly string[])[];
  /** Files that are merged over it, in order. */
  readonly overrides?: readonly ComposeFile[];
  /** Files with its variables. @default .env */
  readonly envFiles?: readonly string[];
}

/** @throws UnreadableText, or an Error if there are no services */
export function readComposeFile(written: string, file: string): ComposeFile {
  const compose = parseCompose(written, file);
  if (!isTypedMap(compose.content["services"]) && compose.content["include"] === undefined) throw noServices(file);
  return compose;
}

export const noServices = (file: string): Error =>
  new Error(`${file} has no services; set another file with --from, or indent a file of Compose 1 below services:`);

/** Parses a partial Compose file, which can have any content. @throws UnreadableText */
export function parseCompose(written: string, file: string): ComposeFile {
  const text = withIndentedLines(withUnixLines(written));
  const document = parseYamlDocument(text, file, tags);
  visit(document, {
    Scalar(key, node) {
      if (key === "key" || node.type !== "PLAIN") return;
      node.value = node.tag === stringTag ? node.source : plainValue(node.source ?? "");
    },
  });
  markTags(document);
  const resets: string[][] = [];
  const content = withoutMarks(contentOf(document, file), [], resets);
  return { file, content: isTypedMap(content) ? content : {}, resets };
}

/** What Compose makes of a value without quotes: `True` is `true`, and `1.50` is `1.5`. Integers and exponents stay as they are written. */
function plainValue(source: string): string | null {
  if (/^(|~|null|Null|NULL)$/.test(source)) return null;
  if (/^(True|TRUE|False|FALSE)$/.test(source)) return source.toLowerCase();
  return /^-?\d+\.\d+$/.test(source) ? source.replace(/\.?0+$/, "") : source;
}

const tags = ["!reset", "!override"];
const stringTag = "tag:yaml.org,2002:str";
/** Starts a key that has the tag of its sibling. Unlike a tag, it follows aliases and `<<` into the content. */
const tagMark = "\0";

function markTags(document: Document.Parsed): void {
  const targets = aliasTargets(document);
  const tagOf = (node: unknown) => ((isAlias(node) ? targets.get(node) : node) as { tag?: string } | null)?.tag ?? "";
  visit(document, {
    Map(_, map) {
      for (const { key, value } of [...map.items])
        if (isScalar(key) && tags.includes(tagOf(value))) map.set(`${tagMark}${String(key.value)}`, tagOf(value));
    },
    Seq(_, list) {
      list.items = list.items.filter((item) => tagOf(item) !== "!reset");
    },
  });
}

/** @param resets receives the paths of the marked keys */
function withoutMarks(value: Typed, path: readonly string[], resets: string[][]): Typed {
  if (Array.isArray(value)) return (value as Typed[]).map((item) => withoutMarks(item, path, []));
  if (!isTypedMap(value)) return value;
  return Object.fromEntries(
    Object.entries(value).flatMap(([key, item]) => {
      if (key.startsWith(tagMark)) resets.push([...path, key.slice(1)]);
      const isDropped = key.startsWith(tagMark) || value[`${tagMark}${key}`] === "!reset";
      return isDropped ? [] : [[key, withoutMarks(item, [...path, key], resets)]];
    }),
  );
}

function contentOf(document: Document.Parsed, file: string): Typed {
  try {
    return document.toJS({ maxAliasCount }) as Typed;
  } catch (cause) {
    throw new Error(
      `${file} has too many aliases (& and *), or << refers to a value that is not a mapping; write the values out`,
      {
        cause,
      },
    );
  }
}

export function isTypedMap(value: Typed | undefined): value is TypedMap {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** Compose accepts a single string wherever it accepts a list of strings. */
export function stringsOf(value: Typed | undefined): string[] {
  if (value === undefined || value === null) return [];
  return (Array.isArray(value) ? (value as Typed[]) : [value]).filter((item) => typeof item === "string");
}

/** Compose accepts a mapping, or a list of `NAME=value`; a name without a value gets it from the environment of the Compose command. */
export function pairsOf(value: Typed | undefined): [string, string | null][] {
  if (isTypedMap(value))
    return Object.entries(value).map(([name, item]) => [name, typeof item === "string" ? item : null]);
  return stringsOf(value).map((pair) => {
    const at = pair.indexOf("=");
    return at === -1 ? [pair, null] : [pair.slice(0, at), pair.slice(at + 1)];
  });
}

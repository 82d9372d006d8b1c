import {
  type Alias,
  type Document,
  isAlias,
  isScalar,
  type Node,
  parseAllDocuments,
  parseDocument,
  type ScalarTag,
  type Tags,
  visit,
  type YAMLError,
} from "yaml";
import { UnreadableText } from "./unreadable.ts";

/**
 * `0644`, which YAML 1.2 reads as 644, and all Go parsers as an octal number: those of Pulumi, Kubernetes and
 * Prometheus.
 */
const octal: ScalarTag = {
  tag: "tag:yaml.org,2002:int",
  default: true,
  test: /^[-+]?0[0-7]+$/,
  resolve: (text) => parseInt(text, 8),
};
/** Additional words that Kubernetes' parser reads as booleans. */
const booleanTag = (value: boolean, test: RegExp): ScalarTag => ({
  tag: "tag:yaml.org,2002:bool",
  default: true,
  test,
  resolve: () => value,
});
const booleanTags = [booleanTag(true, /^(y|yes|on)$/i), booleanTag(false, /^(n|no|off)$/i)];

/**
 * `merge` enables `<<`, which Pulumi's and Kubernetes' own parsers support. The library's pretty errors and its
 * warnings quote the input.
 */
const options = {
  merge: true,
  prettyErrors: false,
  logLevel: "error",
  customTags: (tags: Tags) => [octal, ...tags],
} as const;
/** Options for YAML that is written for Kubernetes: manifests, and rendered charts. */
export const kubernetesYaml = { ...options, customTags: (tags: Tags) => [octal, ...booleanTags, ...tags] } as const;

/** Normalizes line endings: the library would keep Windows line endings in `|` block scalars. */
export const withUnixLines = (text: string): string => text.replaceAll(/\r\n?/g, "\n");

/**
 * Parses a YAML document; a document with only comments is null.
 *
 * @param what the file's name or the origin of the string, for messages
 * @throws UnreadableText, which shows nothing of the string
 */
export function parseYaml(text: string, what: string, reviver?: Reviver): unknown {
  return yamlValue(parseYamlDocument(text, what), { text, what, reviver });
}

/**
 * A YAML document with its nodes, for callers that need to know how a value was written.
 *
 * @param tags tags that the caller interprets
 * @throws UnreadableText, which shows nothing of the string
 */
export function parseYamlDocument(written: string, what: string, tags: readonly string[] = []): Document.Parsed {
  const text = withUnixLines(written);
  const document = parseDocument(text, { ...options, uniqueKeys: false });
  document.warnings = document.warnings.filter(({ pos }) => !tags.includes(text.slice(pos[0], pos[1])));
  refuseErrors(document, text, what);
  return document;
}

/**
 * Reads every document of a stream of Kubernetes' objects.
 *
 * @throws UnreadableText, which shows nothing of the string
 */
export function parseYamlStream(written: string, what: string): unknown[] {
  const text = withUnixLines(written);
  const documents = parseAllDocuments(text, { ...kubernetesYaml, uniqueKeys: false });
  if ("empty" in documents) return [];
  return documents.map((document) => {
    refuseErrors(document, text, what);
    return yamlValue(document, { text, what });
  });
}

/** Large files use an anchor thousands of times; nested aliases could exhaust the memory. */
export const maxAliasCount = 100_000;

/** The node that each alias refers to, in one pass: the library's `resolve` visits the whole document for each. */
export function aliasTargets(document: Document.Parsed): ReadonlyMap<Alias, Node | undefined> {
  const anchors = new Map<string, Node>();
  const targets = new Map<Alias, Node | undefined>();
  visit(document, {
    Node(_, node) {
      if (isAlias(node)) targets.set(node, anchors.get(node.source));
      else if (node.anchor !== undefined) anchors.set(node.anchor, node);
    },
  });
  return targets;
}

/** Offset of the first key that its mapping already has. Replaces the library's `uniqueKeys`, which takes quadratic time. */
export function duplicateKeyAt(document: Document.Parsed): number | undefined {
  let first: number | undefined;
  visit(document, {
    Map(_, { items }) {
      const seen = new Set<unknown>();
      for (const { key } of items) {
        if (!isScalar(key)) continue;
        if (seen.has(key.value)) first = Math.min(first ?? Infinity, key.range?.[0] ?? 0);
        seen.add(key.value);
      }
    },
  });
  return first;
}

/** A reviver, as for JSON.parse. */
type Reviver = (key: unknown, value: unknown) => unknown;

/**
 * The value of a document.
 *
 * @throws UnreadableText, which shows nothing of the string
 */
export function yamlValue(
  document: Document.Parsed,
  { text, what, reviver }: { readonly text: string; readonly what: string; readonly reviver?: Reviver | undefined },
): unknown {
  try {
    return document.toJS({ maxAliasCount, ...(reviver && { reviver }) }) as unknown;
  } catch {
    const reason =
      "there are too many aliases (& and *), or << refers to a value that is not a mapping; write the values out";
    throw new UnreadableText(what, "YAML", text, document.range[0], reason);
  }
}

function refuseErrors(document: Document.Parsed, text: string, what: string): void {
  const refuse = (at: number, reason: string) => {
    const intended = likelyCause(text, at);
    throw new UnreadableText(what, "YAML", text, intended?.at ?? at, intended?.reason ?? reason);
  };
  const [error] = document.errors;
  const duplicate = duplicateKeyAt(document);
  if (duplicate !== undefined && duplicate < (error?.pos[0] ?? Infinity))
    refuse(duplicate, "this key is a duplicate; remove one");
  const exhausted = document.errors.find(({ code }) => code === "RESOURCE_EXHAUSTION");
  if (exhausted !== undefined)
    throw new UnreadableText(
      what,
      "YAML",
      text,
      exhausted.pos[0],
      "this is nested hundreds of levels deep; flatten it",
    );
  if (error !== undefined) refuse(errorOffset(error, text), reasonOf(error));
  const tag = document.warnings.find(({ code }) => code === "TAG_RESOLVE_FAILED");
  if (tag !== undefined) refuse(tag.pos[0], "this tag (!) is unknown; remove it");
  for (const [alias, target] of aliasTargets(document))
    if (target === undefined) refuse(alias.range?.[0] ?? 0, "this alias (*) has no anchor (&)");
}

/**
 * Common causes of a syntax error: invisible characters that were copied, or a value that starts with a character that has
 * a meaning in YAML. If the error's line has one, it is usually the cause, even if the parser reports another position.
 */
export function likelyCause(text: string, at: number): { at: number; reason: string } | undefined {
  const start = text.lastIndexOf("\n", at - 1) + 1;
  const line = /.*/.exec(text.slice(start))?.[0] ?? "";
  if (line.startsWith("```"))
    return { at: start, reason: "``` is Markdown from the page that this was copied from; remove it" };
  if (/^ *\t/.test(line)) return { at: start, reason: "this is indented with a tab; use spaces" };
  const space = line.search(/[^\S \t\r]/);
  if (space !== -1)
    return {
      at: start + space,
      reason: "this is a special space character, as in text copied from a web page; retype it",
    };
  const found = /(?:(?:^|\s)-\s+|:\s+|[[{,]\s*)(?=[*&!%@`]|[|>][^\s\d+-])/.exec(line);
  if (found === null) return undefined;
  const column = found.index + found[0].length;
  return { at: start + column, reason: `a string that starts with ${line.charAt(column)} needs quotes` };
}

/** The parser reports an unclosed quote at the end of the input; users need the position where it was opened. */
function errorOffset({ code, message, pos }: YAMLError, text: string): number {
  const quote = code === "MISSING_CHAR" ? /closing (["'])/.exec(message)?.[1] : undefined;
  return quote === undefined ? pos[0] : Math.max(0, text.lastIndexOf(quote, pos[0] - 1));
}

function reasonOf({ code, message }: YAMLError): string {
  switch (code) {
    case "BAD_INDENT":
      if (message.startsWith("Flow ")) return "a closing bracket is missing before this";
      return "this has a different indentation than its siblings; align it";
    case "MULTIPLE_DOCS":
      return "another document starts here, but only one is read; remove the line ---";
    case "BAD_DQ_ESCAPE":
      return "a \\ in double quotes starts an escape; write \\\\, or use single quotes";
    case "BLOCK_AS_IMPLICIT_KEY":
      return "a string contains a key; put it in quotes if the colon is part of it, or align the line after it";
    case "MULTILINE_IMPLICIT_KEY":
      return "a key and its colon must be on one line; write KEY: value, or close a quote before this";
    case "MISSING_CHAR":
      if (message.includes("closing")) return "this quote is never closed";
      if (message.startsWith("Implicit map keys")) return "this has no colon and space after a key; write KEY: value";
      return "a comma, a bracket or a space is missing before this";
    default:
      return "this is unexpected; put a string with such characters in quotes, or close a quote before this";
  }
}

/** Each line needs another pass. */
const maxIndentedLines = 100;

/** Unlike YAML, Go's parser accepts any indentation inside quotes and brackets. The text is unchanged if that is not its only fault. */
export function withIndentedLines(written: string): string {
  let text = written;
  for (let count = 0; count < maxIndentedLines; count++) {
    const [error] = parseDocument(text, { uniqueKeys: false }).errors;
    if (error === undefined) return text;
    const start = text.lastIndexOf("\n", error.pos[0]) + 1;
    const isQuote = error.code === "MISSING_CHAR" && start === error.pos[0] + 1;
    if (!isQuote && !(error.code === "BAD_INDENT" && error.message.startsWith("Flow"))) break;
    text = `${text.slice(0, start)}        ${text.slice(start)}`;
  }
  return written;
}

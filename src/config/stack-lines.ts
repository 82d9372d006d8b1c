import { type Document, isAlias, isMap, isScalar, isSeq, type Pair } from "yaml";
import { InputError, type Problem } from "../plan/util/index.ts";

/** The stack file that this process read last. */
let last: { readonly name: string; readonly document: Document.Parsed; readonly text: string } | undefined;

/** @param name the file's name for messages */
export function rememberStackFile(name: string, document: Document.Parsed, text: string): void {
  last = { name, document, text };
}

/** Adds the lines of the stack file to the problems of an error; other errors are returned unchanged. */
export function addLineNumbers(error: unknown): unknown {
  if (!(error instanceof InputError) || last === undefined) return error;
  const { name, document, text } = last;
  const problems = error.problems.map((problem) => {
    const at = problem.place === undefined ? offsetOf(document, problem) : undefined;
    return at === undefined ? problem : { ...problem, place: `${name}:${text.slice(0, at).split("\n").length}` };
  });
  return new InputError(error.subject, problems);
}

/** @throws what `run` throws, with the lines of the stack file */
export function withLineNumbers<Result>(run: () => Result): Result {
  try {
    return run();
  } catch (error) {
    throw addLineNumbers(error);
  }
}

/** Offset of a problem's key in the file; for a missing key, that of its nearest parent. */
function offsetOf(document: Document.Parsed, { key, value }: Problem): number | undefined {
  const root = document.contents;
  const config = pairsOf(root, document).find((pair) => nameOf(pair) === "config");
  const found = offsetBelow(config?.value, key, document) ?? offsetBelow(root, key, document);
  return found ?? (value === null ? startOf(config?.key) : undefined);
}

function offsetBelow(node: unknown, path: string, document: Document.Parsed): number | undefined {
  const value = isAlias(node) ? node.resolve(document) : node;
  if (isSeq(value)) {
    const [index = "", ...rest] = path.split(".");
    const item = value.items[Number(index)];
    return item === undefined ? undefined : (offsetBelow(item, rest.join("."), document) ?? startOf(item));
  }
  // Names may have dots themselves.
  const [pair] = pairsOf(value, document)
    .filter((item) => [nameOf(item), `quorum:${nameOf(item)}`].some((name) => `${path}.`.startsWith(`${name}.`)))
    .sort((a, b) => nameOf(b).length - nameOf(a).length);
  if (pair === undefined) return undefined;
  const rest = path.replace(/^quorum:/, "").slice(nameOf(pair).replace(/^quorum:/, "").length + 1);
  return offsetBelow(pair.value, rest, document) ?? startOf(pair.key);
}

/** The keys of a mapping, with those that << merges into it. */
function pairsOf(node: unknown, document: Document.Parsed): readonly Pair[] {
  const value = isAlias(node) ? node.resolve(document) : node;
  if (!isMap(value)) return [];
  const merged = value.items.filter((pair) => nameOf(pair) === "<<");
  return [...value.items, ...merged.flatMap((pair) => pairsOf(pair.value, document))];
}

// The library has a symbol for <<.
const nameOf = ({ key }: Pair): string =>
  isScalar(key) ? (typeof key.value === "symbol" ? "<<" : String(key.value)) : "";

const startOf = (node: unknown): number | undefined =>
  (node as { readonly range?: readonly [number, ...number[]] | null } | undefined)?.range?.[0];

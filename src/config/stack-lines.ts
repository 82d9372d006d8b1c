import { type Document, isAlias, isMap, isScalar, isSeq, type Pair } from "yaml";
import { InputError, parseYamlDocument, type Problem, withUnixLines } from "../plan/util/index.ts";

export interface ParsedFile {
  /** For messages. */
  readonly name: string;
  readonly document: Document.Parsed;
  readonly text: string;
}

/** The files of the stack that this process read last. */
let last: readonly ParsedFile[] = [];
let stackName = "";

/** @param files each after those that it overrides @param stack replaces `${stack}` in their keys */
export function rememberStackFiles(files: readonly ParsedFile[], stack = ""): void {
  [last, stackName] = [files, stack];
}

/** The `config` of `deploy()`, as if it were the last of those files. */
let program: ParsedFile | undefined;

/** @param sections undefined if the stack's program passes none */
export function rememberProgramKeys(sections: object | undefined): void {
  const text = JSON.stringify({ config: sections });
  program = sections && { name: "the program's deploy({ config })", text, document: parseYamlDocument(text, "config") };
}

export const hasProgramKeys = (): boolean => program !== undefined;

const lastWithProgram = (): readonly ParsedFile[] => (program === undefined ? last : [...last, program]);

/** Adds the lines of the stack's files to the problems of an error; other errors are returned unchanged. */
export function addLineNumbers(error: unknown, files = lastWithProgram()): unknown {
  if (!(error instanceof InputError)) return error;
  const problems = error.problems.map((problem) => {
    const place = problem.place ?? bestMatch(problem, files)?.place;
    return place === undefined ? problem : { ...problem, place };
  });
  return files.length === 0 ? error : new InputError(error.subject, problems);
}

/** @throws what `run` throws, with the lines of the stack's files */
export function withLineNumbers<Result>(run: () => Result, files?: readonly ParsedFile[]): Result {
  try {
    return run();
  } catch (error) {
    throw addLineNumbers(error, files);
  }
}

/** How much of a key a file has. */
interface Match {
  readonly offset: number | undefined;
  /** Number of characters of the key that it lacks; none for a part of a list, as lists are not merged. */
  readonly missing: number;
}

/** `file:line` of the value that is in effect for a key; undefined if no file has it. */
export function sourceOfKey(key: string): string | undefined {
  const match = bestMatch({ key }, lastWithProgram());
  return match?.missing === 0 ? match.place : undefined;
}

/** `file:line` of a key in one file. */
export const placeOfKey = (key: string, file: ParsedFile): string => bestMatch({ key }, [file])?.place ?? file.name;

/** The place of a key in the last file that has it; for a missing key, of its nearest parent. */
function bestMatch(
  { key, value }: Pick<Problem, "key" | "value">,
  files: readonly ParsedFile[],
): { place: string; missing: number } | undefined {
  const matches = files.toReversed().flatMap((file) => {
    const { document } = file;
    const config = pairsOf(document.contents, document).find((pair) => nameOf(pair) === "config");
    const { offset, missing } = matchBelow(config?.value, key, document) ??
      matchBelow(document.contents, key, document) ?? {
        offset: value === null ? startOf(config?.key) : undefined,
        missing: key.length,
      };
    return offset === undefined ? [] : [{ file, offset, missing }];
  });
  const [best] = matches.sort((a, b) => a.missing - b.missing);
  if (best === undefined) return undefined;
  if (best.file === program) return { place: program.name, missing: best.missing };
  const line = withUnixLines(best.file.text).slice(0, best.offset).split("\n").length;
  return { place: `${best.file.name}:${line}`, missing: best.missing };
}

function matchBelow(node: unknown, path: string, document: Document.Parsed): Match | undefined {
  const value = isAlias(node) ? node.resolve(document) : node;
  if (isSeq(value)) {
    const [index = "", ...rest] = path.split(".");
    const item = value.items[Number(index)];
    if (item === undefined) return undefined;
    return { offset: matchBelow(item, rest.join("."), document)?.offset ?? startOf(item), missing: 0 };
  }
  // Names may have dots themselves.
  const [pair] = pairsOf(value, document)
    .filter((item) => [nameOf(item), `quorum:${nameOf(item)}`].some((name) => `${path}.`.startsWith(`${name}.`)))
    .sort((a, b) => nameOf(b).length - nameOf(a).length);
  if (pair === undefined) return undefined;
  const rest = path.replace(/^quorum:/, "").slice(nameOf(pair).replace(/^quorum:/, "").length + 1);
  return matchBelow(pair.value, rest, document) ?? { offset: startOf(pair.key), missing: rest.length };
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
  isScalar(key)
    ? typeof key.value === "symbol"
      ? "<<"
      : String(key.value).replaceAll("${stack}", stackName || "${stack}")
    : "";

const startOf = (node: unknown): number | undefined =>
  (node as { readonly range?: readonly [number, ...number[]] | null } | undefined)?.range?.[0];

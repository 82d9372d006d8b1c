import { attempt, listOf, parseJson } from "../util/index.ts";
import { instructionsOf } from "./build-args.ts";

/** The words of a stage's ENTRYPOINT and CMD, as far as the Dockerfile sets them. */
interface Start {
  readonly ENTRYPOINT?: readonly string[];
  readonly CMD?: readonly string[];
}

/** Programs and their options that only pass on signals, or start a shell. */
const neutral = /^(tini(-static)?|dumb-init|catatonit|env|exec|(ba|a|da)?sh|-.*)$/;
const script = /entrypoint|\.(ba)?sh$/i;
const fileOf = (word: string): string => word.replace(/.*\//, "");
const withoutNeutral = (words: readonly string[]): string[] => words.filter((word) => !neutral.test(fileOf(word)));

/**
 * The program of a Dockerfile's ENTRYPOINT, if that prepares the container for another program and `command` skips it. An ENTRYPOINT that
 * is the app itself does not count, as only `command` can run something else in its image.
 *
 * @param target the stage that is built, by default the last one
 */
export function droppedEntrypoint(dockerfile: string, command: readonly string[], target?: string): string | undefined {
  const { ENTRYPOINT = [], CMD: [firstArgument = "-"] = [] } = startOf(dockerfile, target);
  const words = withoutNeutral(ENTRYPOINT);
  const isWrapper = ENTRYPOINT.at(-1) === "--" || !firstArgument.startsWith("-");
  const program = words.find((word) => script.test(word)) ?? (isWrapper ? words[0] : undefined);
  if (program === undefined) return undefined;
  // Node's image has a script of this name, which only chooses the interpreter.
  if (fileOf(program) === "docker-entrypoint.sh" && isNodeScript(dockerfile)) return undefined;
  const isKept = command.flatMap((word) => word.split(/[\s;&]+/)).some((word) => fileOf(word) === fileOf(program));
  return isKept ? undefined : program;
}

/** How a shell script can get at its arguments. A script that it includes can too. */
const readsArguments =
  /\$\{?[@*#1-9]|\b(getopts|shift|source|BASH_ARGV)\b|\bfor\s+\w+\s*(;|\bdo\b|$)|(^|[\s;&|(])\.\s+\S/m;

/**
 * The script of a Dockerfile's ENTRYPOINT, if that is a shell script of the build's context which never reads its arguments.
 *
 * @param read gives the text of a path in the context, if there is such a file
 */
export function entrypointWithoutArguments(
  dockerfile: string,
  read: (path: string) => string | undefined,
  target?: string,
): string | undefined {
  const words = withoutNeutral(startOf(dockerfile, target).ENTRYPOINT ?? []);
  const [program] = words;
  if (program === undefined || words.length > 1) return undefined;
  const copied = instructionsOf(dockerfile)
    .flatMap(({ keyword, text }) => (keyword === "COPY" || keyword === "ADD" ? wordsOf(text).slice(0, -1) : []))
    .filter((source) => fileOf(source) === fileOf(program));
  // A script that comes with its directory has the end of its path in the image.
  const ends = program.split("/").map((_, index, parts) => parts.slice(index).join("/"));
  const texts = (copied.length > 0 ? copied : ends).flatMap((path) => read(path) ?? []);
  const ignoresThem = (text: string): boolean =>
    /^#!.*\b(ba|a|da)?sh\b/.test(text) && !readsArguments.test(text.replace(/^\s*#.*/gm, ""));
  return texts.length > 0 && texts.every(ignoresThem) ? program : undefined;
}

/** Whether the Dockerfile builds on Node's image, and has not put a script of its own in the place of that image's. */
function isNodeScript(dockerfile: string): boolean {
  const instructions = instructionsOf(dockerfile);
  const mentions = instructions.filter(({ text }) => /\.sh\b/.test(text));
  return (
    instructions.some(({ keyword, text }) => keyword === "FROM" && /(^|[\s/])node([:@\s]|$)/.test(text)) &&
    mentions.every(({ keyword, text }) => keyword === "ENTRYPOINT" && /["\s](\/usr\/local\/bin\/)?docker-/.test(text))
  );
}

function startOf(dockerfile: string, target: string | undefined): Start {
  const stages: { readonly name: string | undefined; start: Start }[] = [];
  const named = (name: string) => stages.find((stage) => stage.name === name.toLowerCase());
  for (const { keyword, text } of instructionsOf(dockerfile)) {
    const stage = stages.at(-1);
    if (keyword === "FROM") {
      // A line of Python in a here-document starts with this word too.
      const [, base, name] = /^(?:--\S+\s+)*(\S+)(?:\s+as\s+(\S+))?\s*$/i.exec(text) ?? [];
      if (base !== undefined) stages.push({ name: name?.toLowerCase(), start: named(base)?.start ?? {} });
    } else if (stage !== undefined && (keyword === "ENTRYPOINT" || keyword === "CMD"))
      stage.start = { ...stage.start, [keyword]: wordsOf(text) };
  }
  return (target === undefined ? stages.at(-1) : named(target))?.start ?? {};
}

function wordsOf(text: string): string[] {
  const words = listOf(attempt(() => parseJson(text, "a Dockerfile")) ?? [text]).map(String);
  return words.flatMap((word) => word.match(/[^\s"';&]+/g) ?? []);
}

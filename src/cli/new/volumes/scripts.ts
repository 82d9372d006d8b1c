import { join } from "node:path/posix";
import { escaped } from "../network/detected-calls.ts";

/** Programs that run what follows them, with arguments of their own. */
const wrappers = /^(.*\/)?(tini|dumb-init|catatonit|exec|nohup|time|env|setsid|stdbuf|nice)$/;
const shells = /^(.*\/)?(ba|da|a|k|z)?sh$/;
/** An interpreter, or one of its options. */
const interpreters = /^-|^(.*\/)?((ba|da|a|k|z)?sh|python[\d.]*|node|ruby|perl|php)$/;

export interface MountedScripts {
  /** Mounted files, by path. */
  readonly strings: Readonly<Record<string, string>>;
  readonly workingDir?: string | undefined;
  /** Preceding arguments, such as the entrypoint of a command. */
  readonly before?: readonly string[] | undefined;
}

/**
 * A command that starts mounted scripts with the interpreter of their first line, as files of a ConfigMap are not executable.
 */
export function withInterpreter(
  words: readonly string[],
  { strings, workingDir, before = [] }: MountedScripts,
): string[] {
  const scripts = Object.entries(strings).flatMap(([path, text]): [path: string, interpreter: string][] => {
    const [, interpreter] = /^#!\s*(\S.*?)\s*$/m.exec(text.split("\n")[0] ?? "") ?? [];
    if (interpreter === undefined) return [];
    const relative =
      workingDir !== undefined && path.startsWith(join(workingDir, "/"))
        ? path.slice(join(workingDir, "/").length)
        : undefined;
    return [path, ...(relative === undefined ? [] : [`./${relative}`])].map((name) => [name, interpreter]);
  });
  const all = [...before, ...words];
  const changed = all.flatMap((word, index): string[][] => {
    if (index < before.length) return [];
    const isScriptOfShell = index > 1 && /^-[a-z]*c$/.test(all[index - 1] ?? "") && shells.test(all[index - 2] ?? "");
    if (isScriptOfShell) return [[withInterpreters(word, scripts)]];
    const [, interpreter] = scripts.find(([name]) => name === word) ?? [];
    // An image's own entrypoint runs its arguments; an interpreter reads them.
    const isFirst = index === before.length && !interpreters.test(all[index - 1] ?? "");
    const isStarted = interpreter !== undefined && (isFirst || isProgram(all, index));
    return [isStarted ? [...interpreter.split(/\s+/), word] : [word]];
  });
  return changed.flat();
}

/** Whether a word is a program that is started, not an argument. */
function isProgram(words: readonly string[], index: number): boolean {
  const last = words[index - 1] ?? "";
  return index === 0 || last === "--" || wrappers.test(last) || (/^\w+=/.test(last) && isProgram(words, index - 1));
}

/** Adds the interpreters in a shell script, wherever a command starts. */
function withInterpreters(script: string, scripts: readonly (readonly [path: string, interpreter: string])[]): string {
  return scripts.reduce((text, [path, interpreter]) => {
    const start = String.raw`(^\s*|[;&|({\n]\s*|(?:^|\s)(?:exec|then|do|else|time|nohup|!|--)\s+)`;
    return text.replace(new RegExp(`${start}${escaped(path)}(?![\\w./-])`, "g"), `$1${interpreter} ${path}`);
  }, script);
}

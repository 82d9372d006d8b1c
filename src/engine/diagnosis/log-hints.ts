import { posix } from "node:path";
import type { LiveContainer } from "../kubernetes/live-fields.ts";
import { settingOf, type Subject } from "./cause.ts";

const quotedLines = 20;
const quotedFrames = 3;
const lineLength = 500;
/** A frame of a stack trace that begins with the innermost call: Node.js, Java, .NET, Ruby, PHP. */
const frame = /^\s+(at|from) |^#\d+ /;

/** The last lines of a log. Long stack traces are shortened, so that the error above them stays. */
export function excerpt(log: readonly string[]): string[] {
  let frames = 0;
  const lines = log.flatMap((line) => {
    frames = frame.test(line) ? frames + 1 : 0;
    if (frames > quotedFrames) return frames === quotedFrames + 1 ? "    …" : [];
    return line.length > lineLength ? `${line.slice(0, lineLength)}…` : line.trimEnd();
  });
  const last = lines.slice(-quotedLines);
  // Go prints every goroutine below the error.
  const panic = lines.slice(0, -quotedLines).findLast((line) => /^(panic|fatal error): /.test(line));
  return panic === undefined ? last : [panic, "…", ...last.slice(2)];
}

export function memorySetting(subject: Subject): string {
  if (subject.key !== undefined) return `${subject.key}.resources.limits.memory (or memoryLimitMiB)`;
  return subject.entry === undefined ? "memoryMiB of the component" : settingOf(subject, "resources.limits.memory");
}

/** Fixes for errors that the last lines of a failed process show, in the words of the common runtimes. */
export function logHints(subject: Subject, container: LiveContainer | undefined, log: readonly string[]): string[] {
  const last = excerpt(log);
  const has = (pattern: RegExp) => log.some((line) => pattern.test(line));
  return [
    unwritablePath(subject, container, last),
    missingVariable(subject, container, last),
    has(/heap out of memory|OutOfMemoryError|^MemoryError/) &&
      `it ran out of memory; raise ${memorySetting(subject)}, and its runtime's own limit if it has one`,
    has(/exec format error/) &&
      "its program is for another processor, or is a script without #!; build the image for the nodes' platform",
    has(/no space left on device/i) &&
      `a disk is full; raise storageGiB of its volume, or ${settingOf(subject, "resources.limits.ephemeral-storage", "its ephemeral storage")}`,
  ].filter((hint) => typeof hint === "string");
}

const unset =
  /not (set|defined|found|provided|specified|configured)|\b(missing|required|undefined|unset|empty)\b|must be (set|defined|provided|specified)|KeyError|unbound variable|Could not resolve placeholder/i;

function missingVariable(
  subject: Subject,
  container: LiveContainer | undefined,
  log: readonly string[],
): string | undefined {
  // Runtimes also quote the source line of the error, and codes such as MODULE_NOT_FOUND.
  const line = log.findLast((each) => unset.test(each) && !frame.test(each) && variableIn(each) !== undefined);
  const variable = variableIn(line ?? "");
  if (variable === undefined || container?.env?.some(({ name }) => name === variable)) return undefined;
  const secret = subject.key === undefined ? "" : `, or to ${subject.key}.secrets.env`;
  return `if it needs the variable ${variable}, add it to ${settingOf(subject, "env")}${secret}`;
}

const variableIn = (line: string): string | undefined =>
  /(?<![\w/-])(?!ERR_|\w*NOT_FOUND)[A-Z][A-Z0-9]*(?:_[A-Z0-9]+)+\b|(?<=KeyError: '|variable ["'`]?)[A-Z]{3,}\b/.exec(
    line,
  )?.[0];

/** Directories that usually have an image's programs: an empty one in their place hides those. */
export const codeDirectory =
  /^\/((usr\/src\/|var\/|home\/[^/]+\/|opt\/)?(app|src|code|srv|workspace|rails)|var\/www(\/html)?|usr(\/local)?(\/s?bin|\/lib)?|s?bin|lib|etc|opt(\/[^/]+)?|var|home)?$/;

function unwritablePath(
  subject: Subject,
  container: LiveContainer | undefined,
  log: readonly string[],
): string | undefined {
  const line = log.findLast((each) => /permission denied|read-only file system/i.test(each) && pathIn(each));
  const path = pathIn(line ?? "");
  if (line === undefined || path === undefined || /\bexec\b|^\S*sh: (line )?\d+: \S+ Permission/.test(line))
    return undefined;
  const parent = posix.dirname(path);
  // A stack trace shows where the code is.
  const hasCode =
    codeDirectory.test(parent) ||
    container?.workingDir === parent ||
    log.some((each) => each !== line && /^\s+(at|from|File) /.test(each) && each.includes(`${parent}/`));
  const isDirectory = /mkdir|makedirs|create directory/i.test(log.join("\n")) || !posix.basename(path).includes(".");
  const directory = hasCode ? (isDirectory && !codeDirectory.test(path) ? path : undefined) : parent;
  const problem = `it may not write ${path}`;
  if (subject.key === undefined) return `${problem}; mount an emptyDir there, or run it as the image's user`;
  const mount = container?.volumeMounts?.find(({ mountPath }) => `${path}/`.startsWith(`${mountPath}/`));
  if (mount?.readOnly === true) return `${problem}, as ${mount.mountPath} is mounted read-only; write to another place`;
  const isReadOnly = container?.securityContext?.readOnlyRootFilesystem === true;
  const user = `set ${subject.key}.user to the ID of its owner in the image`;
  if (mount !== undefined) return `${problem}; ${user}`;
  if (directory === undefined)
    return `${problem}; ${isReadOnly ? `add / to ${subject.key}.writable and ` : ""}${user}, or write to /tmp`;
  const mounted = (container?.volumeMounts ?? []).filter(({ name }) => name === "writable");
  const writable = [...(isReadOnly ? [] : ["/"]), ...mounted.map(({ mountPath }) => mountPath), directory];
  return `${problem}; set ${subject.key}.writable: [${writable.join(", ")}], which mounts an empty directory there, or add a volume for data that must last`;
}

/** The last absolute path: shells begin a message with the script's own. */
const pathIn = (line: string): string | undefined => line.match(/(?<![\w:/.-])\/[\w.@+/-]*[\w@+]/g)?.at(-1);

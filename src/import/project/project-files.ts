import { spawnSync } from "node:child_process";
import { existsSync, readdirSync, statSync } from "node:fs";
import { basename, dirname, resolve } from "node:path";
import { readTextFile } from "../../config/text-file.ts";
import { UnreadableBytes } from "../../plan/util/index.ts";
import { git } from "../../program/build-labels.ts";

/** Files next to a Compose file, by their paths as written in it. */
export interface ProjectFiles {
  /** Its absolute path. */
  readonly directory: string;
  /** Content of a file; undefined for a directory, a missing file or a binary one. */
  readonly text: (path: string) => string | undefined;
  /** Names in a directory; undefined if it is not one. */
  readonly names: (path: string) => readonly string[] | undefined;
  /** The content that Git has of a file; undefined if it does not track it. */
  readonly committed: (path: string) => string | undefined;
  /** Whether Git tracks a file, or any file of a directory; undefined while the project is not in Git and nothing ignores the path. */
  readonly isTracked: (path: string) => boolean | undefined;
  /** The same for all files of a directory. */
  readonly isAllTracked: (path: string) => boolean | undefined;
}

/** Largest file for a ConfigMap, leaving space for other files. */
const largestText = 500_000;
/** Files that keep an otherwise empty directory in Git. */
export const placeholder = /^(\.gitkeep|\.gitignore|\.keep|\.DS_Store)$/;

export const isEmpty = (directory: string, files: ProjectFiles): boolean =>
  files.text(directory) === undefined && (files.names(directory) ?? []).every((name) => placeholder.test(name));

export const exists = (path: string, files: ProjectFiles): boolean =>
  files.names(path) !== undefined || files.names(dirname(path))?.includes(basename(path)) === true;

/** The content of a file with variables; undefined if it is missing. @throws if it is too large */
export function envText(path: string, files: ProjectFiles): string | undefined {
  const text = files.text(path);
  const stats = text === undefined ? statSync(resolve(files.directory, path), { throwIfNoEntry: false }) : undefined;
  if (stats?.isFile() === true && stats.size > largestText)
    throw new Error(
      `${path} has ${Math.ceil(stats.size / 1000)} kB, but an env file can have at most ${largestText / 1000} kB; move large values into files, and mount those`,
    );
  return text;
}

/** Whether only another user can read a file. Databases keep their directories like that. */
const isClosed = (error: unknown) => ["EACCES", "EPERM"].includes((error as NodeJS.ErrnoException).code ?? "");

/** @param main the Compose file or Dockerfile; the project is in Git once that is tracked */
export function filesIn(directory: string, main?: string): ProjectFiles {
  const find = (path: string) => {
    const file = resolve(directory, path.replace(/^~(?=\/)/, process.env["HOME"] ?? "~"));
    return existsSync(file) ? { file, stats: statSync(file) } : undefined;
  };
  /** Whether Git lists a file there. It runs next to the path, which may be in a submodule, and only the start of a long list is read. */
  const lists = (path: string, ...flags: string[]): boolean => {
    const { file, stats } = find(path) ?? {};
    if (file === undefined) return false;
    const [cwd, name] = stats?.isDirectory() === true ? [file, "."] : [dirname(file), basename(file)];
    const args = ["--literal-pathspecs", "ls-files", "-z", ...flags, "--", name];
    const { stdout } = spawnSync("git", args, { cwd, encoding: "utf8", maxBuffer: 65_536 });
    return (stdout ?? "").split("\0").some((item) => item !== "" && !placeholder.test(basename(item)));
  };
  const isInIndex = remembered((path) => lists(path));
  const isTracked = remembered((path) => {
    if (isInIndex(path)) return true;
    const isDecided = (main !== undefined && isInIndex(main)) || /^[/~]/.test(path);
    return isDecided || git(directory, "check-ignore", "--", path) !== undefined ? false : undefined;
  });
  return {
    directory: resolve(directory).replaceAll("\\", "/"),
    text: (path) => {
      const found = find(path);
      if (found?.stats.isFile() !== true || found.stats.size > largestText) return undefined;
      try {
        return readTextFile(found.file);
      } catch (error) {
        if (error instanceof UnreadableBytes || isClosed(error)) return undefined;
        throw error;
      }
    },
    names: remembered((path) => {
      const found = find(path);
      if (found?.stats.isDirectory() !== true) return undefined;
      try {
        return readdirSync(found.file);
      } catch (error) {
        if (isClosed(error)) return ["closed"];
        throw error;
      }
    }),
    committed: remembered((path) => {
      const { file } = find(path) ?? {};
      return file && git(dirname(file), "show", `:./${basename(file)}`);
    }),
    isTracked,
    isAllTracked: remembered(
      (path) => isTracked(path) && !lists(path, "--others", "--directory", "--no-empty-directory"),
    ),
  };
}

function remembered<Result>(find: (path: string) => Result): (path: string) => Result {
  const known = new Map<string, Result>();
  return (path) => {
    if (!known.has(path)) known.set(path, find(path));
    return known.get(path) as Result;
  };
}

import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { dirname, join, relative, sep } from "node:path";
import { parseJson } from "../plan/util/index.ts";

/** Locations of a checkout's program and state. */
export interface Workspace {
  /** Directory with Pulumi.yaml and index.ts. */
  readonly root: string;
  /** Directory that Git ignores: locks, logs, keys, kubeconfigs. */
  readonly stateDir: string;
}

/** A relative path as stack files and ignore files have it: with slashes, also on Windows. */
export const pathFrom = (directory: string, path: string): string => relative(directory, path).replaceAll(sep, "/");

/** Atomically writes a file that only its owner can read. */
export function writePrivate(path: string, content: string): void {
  mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
  // A project that `init` has not created may not ignore quorum's directory.
  const [stateDir] = /^.*[/\\]\.quorum(?=[/\\])/.exec(path) ?? [];
  if (stateDir !== undefined && !existsSync(join(stateDir, ".gitignore")))
    writeFileSync(join(stateDir, ".gitignore"), "*\n");
  writeAtomically(path, content, 0o600);
}

/** Writes a file atomically. */
export function writeAtomically(path: string, content: string | Uint8Array, mode = 0o666): void {
  const temporary = `${path}.${process.pid}.new`;
  writeFileSync(temporary, content, { mode });
  renameSync(temporary, path);
}

/**
 * Runs work in a new directory, whose path starts with a prefix, and deletes that directory afterwards. The work gets the real path, which is
 * the one that other programs report: on macOS, temporary files are behind a link.
 */
export async function inTemporaryDirectory<Result>(
  prefix: string,
  work: (directory: string) => Result | Promise<Result>,
): Promise<Result> {
  const directory = realpathSync.native(mkdtempSync(prefix));
  try {
    return await work(directory);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

/** The content of a JSON file; undefined if it does not exist. */
export function readJsonFile<Content>(file: string): Content | undefined {
  return existsSync(file) ? (parseJson(readFileSync(file, "utf8"), file) as Content) : undefined;
}

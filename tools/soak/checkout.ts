import { hash } from "node:crypto";
import { readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { run } from "../../src/system/run.ts";
import { git } from "../package/version.ts";

async function listPaths(root: string, command: string, ...args: string[]): Promise<string[]> {
  return (await run("git", [command, "-z", ...args], { cwd: root })).split("\0").filter((path) => path !== "");
}

/** The paths in which the working tree differs from a commit. A renamed file counts with both names. */
export async function changedPaths(root: string, revision: string): Promise<string[]> {
  const commit = await git(root, "rev-parse", "--verify", "--end-of-options", `${revision}^{commit}`);
  if (commit === undefined)
    throw new Error(
      `--since is "${revision}", but it must be a commit of this repository; use a branch, tag or hash, such as main or HEAD~3`,
    );
  return [
    ...(await listPaths(root, "diff", "--name-only", "--no-renames", commit, "--")),
    ...(await listPaths(root, "ls-files", "--others", "--exclude-standard")),
  ];
}

/** The paths of the working tree that Git does not ignore. */
export function checkoutPaths(root: string): Promise<string[]> {
  return listPaths(root, "ls-files", "--cached", "--others", "--exclude-standard");
}

/** Returns a function that hashes the names and contents of those files that exist. It reads each file once. */
export function fileHasher(root: string): (paths: readonly string[]) => string {
  const digests = new Map<string, string>();
  const digestOf = (path: string): string => {
    if (statSync(join(root, path), { throwIfNoEntry: false })?.isFile() !== true) return "";
    const content = readFileSync(join(root, path), "latin1");
    // A release sets the version, and must not outdate the results that have allowed it.
    const tested = /^package(-lock)?\.json$/.test(path) ? withoutVersion(content) : content;
    return `${path} ${hash("sha256", tested)}\n`;
  };
  return (paths) => {
    for (const path of paths) if (!digests.has(path)) digests.set(path, digestOf(path));
    return hash(
      "sha256",
      paths
        .toSorted()
        .map((path) => digests.get(path))
        .join(""),
    ).slice(0, 16);
  };
}

const withoutVersion = (manifest: string): string =>
  manifest.replaceAll(/("name": "quorum",\s+"version": )"[^"]*"/g, "$1");

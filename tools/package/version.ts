import { runProcess } from "../../src/system/process.ts";

/** The output of a git command; undefined if it fails, as outside a repository. */
export async function git(root: string, ...args: string[]): Promise<string | undefined> {
  const { code, stdout } = await runProcess("git", args, { cwd: root }).catch(() => ({ code: 1, stdout: "" }));
  return code === 0 ? stdout.trim() : undefined;
}

/** The subject of the commit that sets a release's version. */
export const releaseSubject = (version: string): string => `chore(release): ${version}`;

/** The commit that a release was built from, found by its subject: `git pull` does not fetch the tag, which is on no branch. */
export async function releaseCommit(root: string, version: string): Promise<string | undefined> {
  const commit = await git(root, "log", "-1", "--format=%H", "--basic-regexp", `--grep=^${releaseSubject(version)}$`);
  return commit === "" ? undefined : commit;
}

/** The next version after a release: of a feature if there was one, else of a fix. Before 1.0.0 a breaking change counts as a feature. */
export function nextVersion(version: string, change: "major" | "minor" | "patch"): string {
  const [major = 0, minor = 0, patch = 0] = version.split("-")[0]?.split(".").map(Number) ?? [];
  if (change === "major" && major > 0) return `${major + 1}.0.0`;
  return change === "patch" ? `${major}.${minor}.${patch + 1}` : `${major}.${minor + 1}.0`;
}

/**
 * The version of a package that is built here: the release's if its commit is checked out, else a pre-release of the next one
 * with the time of the commit. So npm replaces an installed package by each later one.
 */
export async function buildVersion(root: string, version: string): Promise<string> {
  const time = await git(root, "log", "-1", "--format=%cd", "--date=format-local:%Y%m%d%H%M%S");
  if (time === undefined || (await releaseCommit(root, version)) === (await git(root, "rev-parse", "HEAD")))
    return version;
  return `${nextVersion(version, "patch")}-dev.${time}`;
}

import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseJson } from "../../src/plan/util/index.ts";
import { inTemporaryDirectory } from "../../src/system/files.ts";
import { run, runGit } from "../../src/system/run.ts";
import { git, nextVersion, releaseCommit, releaseSubject } from "./version.ts";

/** A commit since the last release. */
export interface Commit {
  /** Such as `feat`. */
  readonly type: string;
  /** Part of the project, in parentheses in its subject. */
  readonly scope: string | undefined;
  readonly summary: string;
  readonly breaking: boolean;
}

/** Parses a subject such as `feat(library): accept outputs`, or `feat!: …` for a breaking change. */
export function parseCommit(subject: string, body = ""): Commit {
  const [, type = "", scope, mark, summary = subject] = /^(\w+)(?:\(([^)]*)\))?(!)?: (.*)$/.exec(subject) ?? [];
  return { type, scope, summary, breaking: mark !== undefined || /^BREAKING CHANGE: /m.test(body) };
}

/** Headings of the notes, with their commits. Other types change nothing for users. */
const headings: Readonly<Record<string, (commit: Commit) => boolean>> = {
  "Breaking changes": ({ breaking }) => breaking,
  Features: ({ type, breaking }) => type === "feat" && !breaking,
  Fixes: ({ type, breaking }) => type === "fix" && !breaking,
  Performance: ({ type, breaking }) => type === "perf" && !breaking,
};

/** Release notes in Markdown. */
export function releaseNotes(commits: readonly Commit[]): string {
  const parts = Object.entries(headings).flatMap(([heading, belongs]) => {
    const lines = commits
      .filter(belongs)
      .map(({ scope, summary }) => `- ${scope === undefined ? "" : `${scope}: `}${summary}`);
    return lines.length === 0 ? [] : [`## ${heading}\n\n${lines.join("\n")}\n`];
  });
  return parts.length === 0 ? "No changes for users.\n" : parts.join("\n");
}

/** The kind of version that commits need. */
export function changeOf(commits: readonly Commit[]): "major" | "minor" | "patch" {
  if (commits.some(({ breaking }) => breaking)) return "major";
  return commits.some(({ type }) => type === "feat") ? "minor" : "patch";
}

export interface Release {
  readonly version: string;
  readonly notes: string;
}

/** The next release: its version and notes, by the commits since the last one. */
export async function planRelease(root: string): Promise<Release> {
  const { version } = readPackage(root);
  const last = await releaseCommit(root, version);
  const range = last === undefined ? [] : [`${last}..HEAD`];
  const log = (await git(root, "log", "--no-merges", "--format=%s%x1f%b%x1e", ...range)) ?? "";
  const commits = log.split("\x1e").flatMap((entry) => {
    const [subject = "", body] = entry.trim().split("\x1f");
    return subject === "" ? [] : [parseCommit(subject, body)];
  });
  return { version: nextVersion(version, changeOf(commits)), notes: releaseNotes(commits) };
}

const manifests = ["package.json", "package-lock.json"];

/**
 * Sets the version and commits it. The tag is a child of that commit, on no branch, with the built package in place of the sources: npm and
 * pnpm install it like the archive, without running a script. It keeps the workflows, which users' repositories call. Nothing is pushed.
 *
 * @param build returns the directory of the built package
 * @throws if there are uncommitted changes, or the tag exists
 */
export async function createRelease(
  root: string,
  { version, notes }: Release,
  build: () => Promise<string>,
): Promise<void> {
  if ((await git(root, "status", "--porcelain", "--untracked-files=no")) !== "")
    throw new Error("there are uncommitted changes, which the release would not have; commit or stash them");
  const tag = `v${version}`;
  if ((await git(root, "tag", "--list", tag)) !== "")
    throw new Error(`the tag ${tag} exists; delete it, or merge its release`);
  const before = readPackage(root).version;
  // Before the build, as the package has the pages too.
  const pages = await setVersionInPages(root, before, version);
  const tree = await build()
    .then((directory) => treeOf(root, directory))
    .catch(async (error: unknown) => {
      await runGit(root, ["checkout", "--", ...manifests, ...pages]);
      throw error;
    });
  for (const file of manifests) {
    const text = readFileSync(join(root, file), "utf8");
    // In package-lock.json, the first two versions are the project's own.
    const [start, rest] = [text.slice(0, 600), text.slice(600)];
    writeFileSync(join(root, file), start.replaceAll(`"version": "${before}"`, `"version": "${version}"`) + rest);
  }
  await runGit(root, ["commit", "--quiet", "--message", releaseSubject(version), "--", ...manifests, ...pages]);
  const built = await runGit(root, ["commit-tree", tree, "-p", "HEAD", "-m", `chore(release): build ${version}`]);
  await runGit(root, [
    "tag",
    "--annotate",
    "--cleanup=verbatim",
    "--message",
    `${tag}

${notes}`,
    tag,
    built.trim(),
  ]);
}

/** Updates the archive and the tag that the manual's commands install. @returns the changed pages */
async function setVersionInPages(root: string, before: string, version: string): Promise<string[]> {
  const [archive, tag] = [`-${before}.tgz`, `#v${before}`];
  const found = await git(root, "grep", "-lF", "-e", archive, "-e", tag, "--", "README.md", "docs");
  const pages = found?.split("\n") ?? [];
  for (const page of pages) {
    const text = readFileSync(join(root, page), "utf8");
    writeFileSync(join(root, page), text.replaceAll(archive, `-${version}.tgz`).replaceAll(tag, `#v${version}`));
  }
  return pages;
}

/** Stores a directory and the checkout's workflows in Git, without a change of its index. */
function treeOf(root: string, directory: string): Promise<string> {
  return inTemporaryDirectory(join(tmpdir(), "quorum-release-"), async (work) => {
    const options = { cwd: root, env: { GIT_INDEX_FILE: join(work, "index") } };
    await run("git", ["--work-tree", directory, "add", "--force", "--all"], options);
    if (existsSync(join(root, ".github"))) await run("git", ["add", ".github"], options);
    return (await run("git", ["write-tree"], options)).trim();
  });
}

const readPackage = (root: string) =>
  parseJson(readFileSync(join(root, "package.json"), "utf8"), "package.json") as { readonly version: string };

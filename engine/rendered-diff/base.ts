import { existsSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { createHash } from "node:crypto";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { lastLines, runProcess } from "../../machine/process.ts";
import { inTemporaryFolder } from "../../machine/files.ts";
import { runGit } from "../../machine/run.ts";

/** A revision's files in a separate directory. */
export interface Checkout {
  readonly folder: string;
  /** The full hash: 40 or 64 hex digits. */
  readonly commit: string;
}

/**
 * Runs `work` on the files of a Git revision, and removes them afterwards. Does not change the repository.
 *
 * @throws if the revision is not a commit of the repository
 */
export async function withRevision<T>(
  root: string,
  revision: string,
  work: (checkout: Checkout) => Promise<T>,
): Promise<T> {
  const commit = await commitOf(root, revision);
  return inTemporaryFolder(join(tmpdir(), "quorum-diff-"), async (folder) => {
    const archive = join(folder, "base.tar");
    const checkout = join(folder, "base");
    await runGit(root, ["archive", "--format=tar", "--prefix=base/", `--output=${archive}`, commit]);
    const { code, stderr } = await runProcess("tar", ["-xf", archive, "-C", folder]);
    if (code !== 0) throw new Error(`the files of ${revision} could not be unpacked: ${stderr.trim()}`);
    rmSync(archive);
    return await work({ folder: checkout, commit });
  });
}

/** @throws with the revision, and the fix if the clone is too shallow to contain it */
async function commitOf(root: string, revision: string): Promise<string> {
  const asked = ["rev-parse", "--verify", "--quiet", "--end-of-options", `${revision}^{commit}`];
  const { code, stdout, stderr } = await runProcess("git", asked, { cwd: root });
  if (code === 0) return stdout.trim();
  const why = stderr.trim() === "" ? "" : ` (${stderr.trim()})`;
  throw new Error(
    `--base is "${revision}", but it must be a commit of this repository${why}; use a branch, a tag or a commit, and fetch it first if the clone is shallow (git fetch origin ${revision.replace(/^origin\//, "")})`,
  );
}

/**
 * Renders a stack of another checkout with that checkout's own code and locked dependencies.
 *
 * @throws with its last output if the render fails
 */
export async function renderCheckout(
  { folder, commit }: Checkout,
  {
    root,
    stack,
    out,
    log,
  }: { readonly root: string; readonly stack: string; readonly out: string; readonly log: (line: string) => void },
): Promise<void> {
  const launcher = join(folder, "engine", "launch.js");
  const short = commit.slice(0, 10);
  if (!existsSync(launcher))
    throw new Error(
      `--base is ${short}, but that commit has no \`npm run render\`; use a later one, or set --base-dir`,
    );
  shareDependencies(root, folder);
  log(`rendering stack ${stack} as of ${short}`);
  const { code, stderr, stdout } = await runProcess(
    process.execPath,
    [launcher, "render", "--stack", stack, "--out", out],
    {
      cwd: folder,
    },
  );
  if (code === 0) return;
  const said = lastLines(`${stdout}\n${stderr}`, 5).join("\n  ");
  throw new Error(
    `stack ${stack} does not render as of ${short}, so there is nothing to compare with; use another --base, or set --base-dir. Its output:\n  ${said}`,
  );
}

/** Shares this checkout's installed packages with the other if both lock files are the same. */
function shareDependencies(root: string, folder: string): void {
  const lock = (place: string) => {
    const file = join(place, "package-lock.json");
    return existsSync(file) ? createHash("sha256").update(readFileSync(file)).digest("hex") : undefined;
  };
  const modules = join(root, "node_modules");
  const stamp = join(modules, ".quorum-lock");
  // The other checkout's launcher must find its stamp, or it would install through the link, over this checkout's packages.
  if (!existsSync(stamp) || existsSync(join(folder, "node_modules"))) return;
  if (readFileSync(stamp, "utf8") !== lock(folder) || lock(root) !== lock(folder)) return;
  symlinkSync(modules, join(folder, "node_modules"), "junction");
}

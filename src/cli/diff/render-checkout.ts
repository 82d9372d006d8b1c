import { existsSync, readFileSync, symlinkSync } from "node:fs";
import { createHash } from "node:crypto";
import { join, relative } from "node:path";
import { installedPackage, nearestWith, runPackageManager } from "../../system/package-manager.ts";
import { lastLines, runProcess } from "../../system/process.ts";
import type { Log } from "../../system/output.ts";
import type { Checkout } from "./base.ts";

/** The entry of the commands, today and in earlier releases. */
const launchers = ["src/cli/launch.js", "engine/launch.js"];

/** Commands that install what a lock file says, and run no scripts. */
const installers: Readonly<Record<string, readonly [string, ...string[]]>> = {
  "package-lock.json": [
    "npm",
    "ci",
    "--include=dev",
    "--ignore-scripts",
    "--prefer-offline",
    "--no-audit",
    "--no-fund",
  ],
  "pnpm-lock.yaml": ["pnpm", "install", "--frozen-lockfile", "--prod=false", "--ignore-scripts"],
  "yarn.lock": ["yarn", "install", "--frozen-lockfile", "--ignore-scripts"],
};

interface RenderOptions {
  /** The project's directory today. */
  readonly root: string;
  readonly stack: string;
  readonly out: string;
  readonly log: Log;
}

/**
 * Renders a stack of another checkout with that checkout's own code and locked dependencies, so with its version of quorum.
 *
 * @throws with its last output if the render fails
 */
export async function renderCheckout(checkout: Checkout, options: RenderOptions): Promise<void> {
  const { directory, commit } = checkout;
  const { stack, out, log } = options;
  const short = commit.slice(0, 10);
  const launcher = await launcherOf(checkout, options);
  log(`rendering stack ${stack} as of ${short}`);
  const args = [launcher, "render", "--stack", stack, "--out", out];
  const { code, stderr, stdout } = await runProcess(process.execPath, args, { cwd: directory });
  if (code === 0) return;
  const output = lastLines(`${stdout}\n${stderr}`, 5).join("\n  ");
  throw new Error(
    `stack ${stack} does not render as of ${short}, so there is nothing to compare with; use another --base, or set --base-dir. Its output:\n  ${output}`,
  );
}

/** The command `quorum` of another checkout, with its packages. */
export async function launcherOf(
  { directory, commit }: Checkout,
  options: Pick<RenderOptions, "root" | "log">,
): Promise<string> {
  const ofFork = launchers.map((path) => join(directory, path)).find(existsSync);
  if (ofFork === undefined) return installedLauncher(directory, commit.slice(0, 10), options);
  shareDependencies(options.root, directory);
  return ofFork;
}

const hashOf = (file: string): string | undefined =>
  existsSync(file) ? createHash("sha256").update(readFileSync(file)).digest("hex") : undefined;

/** Gives a revision of a user's project its packages: today's if the lock file is the same. */
async function installedLauncher(
  directory: string,
  short: string,
  { root, log }: Pick<RenderOptions, "root" | "log">,
): Promise<string> {
  const locked = nearestWith(directory, Object.keys(installers)) ?? directory;
  const [lockFile, [program, ...args] = ["npm"]] =
    Object.entries(installers).find(([name]) => existsSync(join(locked, name))) ?? [];
  const fix = "use a later one, or set --base-dir";
  if (lockFile === undefined)
    throw new Error(`--base is ${short}, but that commit has no lock file with quorum's version; ${fix}`);
  const today = (path: string) => join(root, relative(directory, path));
  if (hashOf(join(locked, lockFile)) === hashOf(today(join(locked, lockFile)))) {
    for (const modules of new Set([locked, directory].map((path) => join(path, "node_modules"))))
      if (existsSync(today(modules)) && !existsSync(modules)) symlinkSync(today(modules), modules, "junction");
  } else {
    log(`installing the packages of ${short}, as its ${lockFile} differs`);
    const { code, stdout, stderr } = await runPackageManager(program, args, locked);
    if (code !== 0)
      throw new Error(
        `the packages of ${short} could not be installed; if quorum's archive is missing, commit it. The output of ${program}:\n  ${lastLines(`${stdout}\n${stderr}`, 8).join("\n  ")}`,
      );
  }
  const launcher = join(installedPackage(directory) ?? directory, launchers[0] ?? "");
  if (existsSync(launcher)) return launcher;
  throw new Error(`--base is ${short}, but that commit has no \`npx quorum render\`; ${fix}`);
}

/** Shares this checkout's installed packages with the other if both lock files are the same. */
function shareDependencies(root: string, directory: string): void {
  const [own, other] = [root, directory].map((path) => hashOf(join(path, "package-lock.json")));
  const modules = join(root, "node_modules");
  const stamp = join(modules, ".quorum-lock");
  // The other checkout's launcher must find its stamp, or it would install through the link, over this checkout's packages.
  if (!existsSync(stamp) || existsSync(join(directory, "node_modules"))) return;
  if (readFileSync(stamp, "utf8") === other && own === other)
    symlinkSync(modules, join(directory, "node_modules"), "junction");
}

import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { type ProcessResult, runProcess } from "./process.ts";

/** Runs npm, pnpm or Yarn, which are batch files on Windows. The arguments must not need quoting. */
export function runPackageManager(name: string, args: readonly string[], cwd: string): Promise<ProcessResult> {
  return process.platform === "win32"
    ? runProcess("cmd.exe", ["/d", "/c", name, ...args], { cwd })
    : runProcess(name, args, { cwd });
}

/** The nearest directory that has one of these paths, from a directory upwards. */
export function nearestWith(directory: string, paths: readonly string[]): string | undefined {
  if (paths.some((path) => existsSync(join(directory, path)))) return directory;
  return dirname(directory) === directory ? undefined : nearestWith(dirname(directory), paths);
}

/** The directory of a package that a project can import, without resolving links. */
export function installedPackage(project: string, name = "quorum"): string | undefined {
  const path = join("node_modules", name);
  const found = nearestWith(project, [path]);
  return found && join(found, path);
}

/** By lock file. One of npm beside another is usually left over. */
const managers = { "pnpm-lock.yaml": "pnpm", "yarn.lock": "yarn", "package-lock.json": "npm" } as const;

export const lockFiles: readonly string[] = Object.keys(managers);

/** The package manager whose lock file is in a directory; npm without any. */
export function packageManagerOf(directory: string): "npm" | "pnpm" | "yarn" {
  return Object.entries(managers).find(([file]) => existsSync(join(directory, file)))?.[1] ?? "npm";
}

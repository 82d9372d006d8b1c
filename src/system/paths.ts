import { createHash } from "node:crypto";
import { mkdirSync, rmdirSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import { join } from "node:path";
import { projectRoot } from "../roots/index.ts";
import type { Workspace } from "./files.ts";

export { packageRoot, projectRoot } from "../roots/index.ts";

/** The project's state; `reset` removes the files that `src/local/` put there. */
export const stateDir = join(projectRoot, ".quorum");

/** The user's project. */
export const workspace: Workspace = { root: projectRoot, stateDir };

/** Build cache shared by all projects: binaries, root file systems, the registry's images. Keyed by content. */
export const cacheDir = join(process.env["XDG_CACHE_HOME"] ?? join(homedir(), ".cache"), "quorum");

/** A project's directory for sockets: a Unix socket's path is limited to 107 bytes, and a project's path may be longer. */
export const socketDirOf = (root: string): string =>
  join(tmpdir(), `quorum-${createHash("sha256").update(root).digest("hex").slice(0, 8)}`);

export const socketDir = socketDirOf(projectRoot);

export function ensureDir(path: string, mode = 0o755): string {
  mkdirSync(path, { recursive: true, mode });
  return path;
}

/** Removes a possibly shared directory, only if it is empty. */
export function removeIfEmpty(path: string): void {
  try {
    rmdirSync(path);
  } catch {
    // In use, or already removed.
  }
}

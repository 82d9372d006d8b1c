import { createHash } from "node:crypto";
import { mkdirSync, rmdirSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import { join } from "node:path";

/** The checkout's root. */
export const root = join(import.meta.dirname, "../..");

/** State of this checkout's local cluster; `reset` removes the files that `src/local/` put there. */
export const stateDir = join(root, ".quorum");

/** Build cache shared by all checkouts: binaries, root file systems, the registry's images. Keyed by content. */
export const cacheDir = join(process.env["XDG_CACHE_HOME"] ?? join(homedir(), ".cache"), "quorum");

/** Directory for sockets: a Unix socket's path is limited to 107 bytes, and a checkout's path may be longer. */
export const socketDir = join(tmpdir(), `quorum-${createHash("sha256").update(root).digest("hex").slice(0, 8)}`);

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

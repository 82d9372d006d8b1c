import { once } from "node:events";
import { basename } from "node:path";
import { watch } from "chokidar";

/** Directories that are never edited: those with thousands of files, and the one in which each build writes its log. */
const unwatched = new Set(["node_modules", ".git", ".quorum"]);

/**
 * Reports each change in directories, regardless of how an editor saves: Node's own watcher loses a file that is replaced.
 *
 * @returns a function that stops it, once every file is watched
 */
export async function watchDirectories(
  directories: readonly string[],
  changed: () => void,
): Promise<() => Promise<void>> {
  const watcher = watch([...directories], { ignoreInitial: true, ignored: (path) => unwatched.has(basename(path)) });
  watcher.on("all", changed);
  await once(watcher, "ready");
  return () => watcher.close();
}

import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { readJsonFile } from "../system/files.ts";

/**
 * Machine-wide limits that several hosts would exceed: each host's kubelet, containers and other processes need one or two dozen inotify
 * instances, and the kernel allows 128 per user. A kubelet that cannot get one exits at startup.
 */
const min: Readonly<Record<string, number>> = {
  "/proc/sys/fs/inotify/max_user_instances": 1024,
  "/proc/sys/fs/inotify/max_user_watches": 262_144,
};
/** Machine-wide, like the limits: all checkouts share the file, and a reboot resets both. */
const noteFile = "/run/quorum-limits.json";

/** Raises limits that are too low, and records their previous values. A machine that does not allow it stays unchanged. */
export function raiseLimits(): void {
  const before = readNote();
  for (const [file, desired] of Object.entries(min)) {
    if (!existsSync(file)) continue;
    const now = Number(readFileSync(file, "utf8"));
    if (now >= desired) continue;
    try {
      writeFileSync(file, String(desired));
      before[file] ??= now;
    } catch {
      // Read-only, as in some containers: the current limits are enough for a few hosts.
    }
  }
  if (Object.keys(before).length > 0) writeFileSync(noteFile, JSON.stringify(before));
}

/** Restores the limits that `raiseLimits` raised, unless they have been changed since. */
export function restoreLimits(): void {
  for (const [file, value] of Object.entries(readNote())) {
    if (existsSync(file) && Number(readFileSync(file, "utf8")) === min[file]) writeFileSync(file, String(value));
  }
  rmSync(noteFile, { force: true });
}

function readNote(): Record<string, number> {
  return readJsonFile<Record<string, number>>(noteFile) ?? {};
}

import { rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { checkOutRelease, firstRelease } from "../../test/soak/support/first-release.ts";
import type { MeasuredCommand } from "./measure.ts";
import { benchDir } from "./bench-paths.ts";
import type { FoundTool } from "./peer-tools.ts";

/** Label of the first release in the results. */
export const asAtFirst = "quorum's first release";

/** The baseline for all later releases, run with this checkout's packages and Node. */
export function findFirstRelease(): FoundTool {
  const path = join(benchDir, firstRelease);
  rmSync(path, { recursive: true, force: true });
  try {
    checkOutRelease(path);
    return { path, version: firstRelease };
  } catch {
    return { missing: `the history here does not go back to ${firstRelease}; git fetch --unshallow brings it` };
  }
}

/** A command of the first release, without its launcher, which would install its own packages. @param kubectl replaces its kubectl */
export function byFirstRelease(path: string, args: readonly string[], kubectl?: string): MeasuredCommand {
  return {
    file: process.execPath,
    args: [join(path, "engine", "cli.ts"), ...args],
    worker: "cli.ts",
    ...(kubectl !== undefined && { env: { PATH: `${dirname(kubectl)}:${process.env["PATH"]}` } }),
  };
}

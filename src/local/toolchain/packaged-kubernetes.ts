import { existsSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { ensureDir, stateDir } from "../../system/paths.ts";

/** Exists while this checkout's hosts run conda-forge's latest Kubernetes instead of the shipped version. */
const note = join(stateDir, "packaged-kubernetes");

export const runsPackaged = (): boolean => existsSync(note);

export function notePackaged(runs: boolean): void {
  if (!runs) return rmSync(note, { force: true });
  ensureDir(stateDir);
  writeFileSync(note, "");
}

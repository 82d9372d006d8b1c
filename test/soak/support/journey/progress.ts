import { existsSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { writeAtomically } from "../../../../src/system/files.ts";
import { ensureDir } from "../../../../src/system/paths.ts";

/** Has the repositories and the progress of the journey that runs, or that has failed. Servers have fixed names, so there is only one. */
export const journeyDirectory: string = join(tmpdir(), "quorum-journey");

/** The runner sets this variable to `continue` or `remove` for a journey whose fixture was kept. */
export const modeVariable = "QUORUM_TEST_JOURNEY";

export interface Progress {
  /** The name of the journey's file, without `.test.ts`. */
  readonly journey: string;
  /** The steps that have passed; undefined until the fixture is complete. */
  readonly passed?: readonly string[];
}

const progressFile = join(journeyDirectory, "progress.json");

/** @returns undefined if no fixture was kept */
export function readProgress(): Progress | undefined {
  return existsSync(progressFile) ? (JSON.parse(readFileSync(progressFile, "utf8")) as Progress) : undefined;
}

export function writeProgress(progress: Progress): void {
  ensureDir(journeyDirectory);
  writeAtomically(progressFile, JSON.stringify(progress, undefined, 2));
}

import { join } from "node:path";
import { ensureDir, stateDir } from "./paths.ts";
import { readJsonFile, writePrivate } from "./files.ts";

const file = () => join(ensureDir(stateDir), "phases.json");

/** The phases of this process; undefined unless recording was requested, as other commands may run during a start. */
let phases: Record<string, number> | undefined;

/** Duration in seconds of each phase of the last `npm start`, in order; for the benchmark. */
export function readPhases(): Record<string, number> {
  return readJsonFile<Record<string, number>>(file()) ?? {};
}

/** Starts recording this process's phases, replacing those of an earlier run. */
export function recordPhases(): void {
  phases = {};
}

/** Not a phase: the key for the seconds from process start until the apps respond. */
export const answered = "until the apps respond";

export function recordFirstResponse(): void {
  record(answered, performance.now() / 1000);
}

function record(name: string, seconds: number): void {
  if (phases === undefined) return;
  phases[name] = Math.round(((phases[name] ?? 0) + seconds) * 1000) / 1000;
  writePrivate(file(), JSON.stringify(phases));
}

/** Runs a phase, or a part of one, and adds its duration. */
export async function timed<T>(name: string, phase: () => Promise<T>): Promise<T> {
  const started = performance.now();
  try {
    return await phase();
  } finally {
    record(name, (performance.now() - started) / 1000);
  }
}

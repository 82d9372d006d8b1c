import { existsSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { repeatDuring } from "../../src/system/concurrency.ts";
import { inTemporaryDirectory } from "../../src/system/files.ts";
import { refuseIfInterrupted } from "../../src/system/process.ts";
import { waitVariable } from "../../test/soak/support/begin-wait.ts";
import { type Counts, runProject } from "../run-project.ts";

export interface FileRun extends Counts {
  /** A line for each failed test. */
  readonly failures: readonly string[];
  readonly seconds: number;
}

interface RunSettings {
  /** @default none */
  readonly vitest?: readonly string[];
  /** @default none */
  readonly env?: Readonly<Record<string, string>>;
  /** Is called once the file has begun its long wait. */
  readonly onWait?: (() => void) | undefined;
}

/** Runs one soak file with vitest. @throws after Ctrl-C, so that an interrupted file gets no result */
export async function runFile(path: string, { vitest = [], env, onWait }: RunSettings): Promise<FileRun> {
  refuseIfInterrupted();
  const startedAt = performance.now();
  const run = await inTemporaryDirectory(join(tmpdir(), "quorum-test-"), (directory) => {
    const waitFile = join(directory, "waiting");
    return repeatDuring(
      () => runProject("soak", directory, [path, ...vitest], false, { ...env, [waitVariable]: waitFile }),
      async () => (existsSync(waitFile) ? onWait?.() : undefined),
      1000,
    );
  });
  refuseIfInterrupted();
  return { ...run, seconds: Math.round((performance.now() - startedAt) / 1000) };
}

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { onTestFinished, vi } from "vitest";
import { temporaryDirectory } from "./temporary-files.ts";

/** Replaces this machine's login of the Pulumi CLI until the test ends. */
export function loginTo(backend: string | undefined): void {
  const directory = temporaryDirectory();
  writeFileSync(join(directory, "credentials.json"), JSON.stringify({ current: backend }));
  vi.stubEnv("PULUMI_CREDENTIALS_PATH", directory);
  onTestFinished(() => void vi.unstubAllEnvs());
}

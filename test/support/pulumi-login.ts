import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { onTestFinished, vi } from "vitest";
import { temporaryFolder } from "./temporary-files.ts";

/** Replaces this machine's login of the Pulumi CLI until the test ends. */
export function loginTo(backend: string | undefined): void {
  const folder = temporaryFolder();
  writeFileSync(join(folder, "credentials.json"), JSON.stringify({ current: backend }));
  vi.stubEnv("PULUMI_CREDENTIALS_PATH", folder);
  onTestFinished(() => void vi.unstubAllEnvs());
}

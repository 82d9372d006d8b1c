import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { onTestFinished, vi } from "vitest";
import type { Workspace } from "../../src/system/files.ts";

/** A directory that is removed after the test. */
export function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), "quorum-test-"));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

/** A checkout with only the given files and a state directory. */
export function temporaryWorkspace(files: Readonly<Record<string, string>> = {}): Workspace {
  const root = temporaryFolder();
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(join(root, name, ".."), { recursive: true });
    writeFileSync(join(root, name), content);
  }
  mkdirSync(join(root, ".quorum"), { recursive: true });
  return { root, stateDir: join(root, ".quorum") };
}

/** Replaces a program with a bash script, first on the PATH, until the test ends. */
export function fakeProgram(name: string, script: string): string {
  const folder = temporaryFolder();
  const path = join(folder, name);
  writeFileSync(path, `#!/bin/bash\n${script}\n`);
  chmodSync(path, 0o755);
  const before = process.env["PATH"];
  process.env["PATH"] = `${folder}${delimiter}${before ?? ""}`;
  onTestFinished(() => {
    process.env["PATH"] = before;
  });
  return path;
}

/** Replaces this machine's login of the Pulumi CLI until the test ends. */
export function loginTo(backend: string | undefined): void {
  const folder = temporaryFolder();
  writeFileSync(join(folder, "credentials.json"), JSON.stringify({ current: backend }));
  vi.stubEnv("PULUMI_CREDENTIALS_PATH", folder);
  onTestFinished(() => void vi.unstubAllEnvs());
}

/** The error that something throws, as the command line would print it. */
export async function failureOf(work: () => unknown): Promise<string> {
  try {
    await work();
  } catch (error) {
    return (error as Error).message;
  }
  throw new Error("it did not fail");
}

import { chmodSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { onTestFinished } from "vitest";
import { temporaryDirectory } from "./temporary-files.ts";

/** Replaces a program with a bash script, first on the PATH, until the test ends. */
export function fakeProgram(name: string, script: string): string {
  const directory = temporaryDirectory();
  const path = join(directory, name);
  writeFileSync(path, `#!/bin/bash\n${script}\n`);
  chmodSync(path, 0o755);
  const before = process.env["PATH"];
  process.env["PATH"] = `${directory}${delimiter}${before ?? ""}`;
  onTestFinished(() => {
    process.env["PATH"] = before;
  });
  return path;
}

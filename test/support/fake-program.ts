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

/** A Pulumi CLI with an empty state. @param scripts what it runs for other commands, by their first words */
export function fakePulumi(scripts: Readonly<Record<string, string>> = {}): void {
  const all = {
    "stack export": `echo '{"deployment": {}}'`,
    "stack output": "echo '{}'",
    "config --json": "echo '{}'",
    ...scripts,
  };
  const cases = Object.entries(all).map(([words, script]) => `  "${words} "*) ${script};;`);
  fakeProgram("pulumi", ['case "$* " in', ...cases, "esac"].join("\n"));
}

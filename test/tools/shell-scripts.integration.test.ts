import { globSync } from "node:fs";
import { expect, test } from "vitest";
import { runProcess } from "../../src/system/process.ts";
import { packageRoot } from "../../src/system/paths.ts";
import { isMissing } from "../support/missing-program.ts";

test.skipIf(isMissing("shellcheck"))("shellcheck has no warning about any shell script", async () => {
  const directories = [
    "components/programs/**/*.sh",
    "src/cli/**/*.sh",
    "src/local/host/*",
    ".github/scripts/*",
    ".ci/run",
  ];
  const files = directories.flatMap((directory) => globSync(directory, { cwd: packageRoot }));
  const args = ["--severity=warning", "--format=gcc", ...files];
  const { code, stdout, stderr } = await runProcess("shellcheck", args, { cwd: packageRoot });
  expect(`${stdout}${stderr}`).toBe("");
  expect(code).toBe(0);
});

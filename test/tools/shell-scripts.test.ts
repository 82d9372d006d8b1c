import { globSync } from "node:fs";
import { expect, test } from "vitest";
import { shellText } from "../../src/plan/util/shell.ts";
import { findProgram } from "../../src/local/packages.ts";
import { runProcess } from "../../src/system/process.ts";
import { root } from "../../src/system/paths.ts";

const shellcheck = findProgram("shellcheck");
if (shellcheck === undefined)
  console.log("shellcheck is not installed, so it does not check the shell scripts: apt-get install shellcheck");

test.skipIf(shellcheck === undefined)("shellcheck has no warning about any shell script", async () => {
  const folders = ["components/programs/**/*.sh", "src/cli/**/*.sh", "src/local/host/*", ".github/scripts/*"];
  const files = folders.flatMap((folder) => globSync(folder, { cwd: root }));
  const args = ["--severity=warning", "--format=gcc", ...files];
  const { code, stdout, stderr } = await runProcess(shellcheck ?? "", args, { cwd: root });
  expect(`${stdout}${stderr}`).toBe("");
  expect(code).toBe(0);
});

test("a host script reports a missing value", () => {
  expect(() => shellText("hosts/static-pods.sh", { host: "a" })).toThrow(
    "hosts/static-pods.sh needs a value for @held@",
  );
});

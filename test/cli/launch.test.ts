import { copyFileSync, mkdirSync, realpathSync, rmSync, symlinkSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { runProcess } from "../../src/system/process.ts";
import { temporaryFolder } from "../support/temporary-files.ts";
import { root } from "../../src/system/paths.ts";

/** A checkout whose command line is the given program. */
function checkout(program: string): string {
  const folder = realpathSync(temporaryFolder());
  const bin = join(folder, "node_modules/node/bin");
  for (const made of [join(folder, "src/cli"), bin]) mkdirSync(made, { recursive: true });
  for (const file of ["src/cli/launch.js", "src/cli/launcher.js"]) copyFileSync(join(root, file), join(folder, file));
  writeFileSync(join(folder, "package.json"), '{ "type": "module" }');
  writeFileSync(join(folder, "package-lock.json"), "{}");
  utimesSync(join(folder, "package-lock.json"), 1, 1);
  writeFileSync(join(folder, "src/cli/main.ts"), program);
  symlinkSync(process.execPath, join(bin, "node"));
  return folder;
}

test.each([
  [
    "through npm, which changes to the checkout first",
    { npm_lifecycle_script: "node src/cli/launch.js plan", INIT_CWD: "/typed/here" },
    "/typed/here",
  ],
  ["directly", { npm_lifecycle_script: "another project's", INIT_CWD: "/typed/there" }, undefined],
])("the command receives the caller's working directory: %s", async (_title, env, expected) => {
  const folder = checkout('console.log(process.env["QUORUM_CALLED_FROM"])');
  writeFileSync(join(folder, "node_modules/.package-lock.json"), "{}");
  const { stdout } = await runProcess(process.execPath, [join(folder, "src/cli/launch.js")], { cwd: folder, env });
  expect(stdout.trim()).toBe(expected ?? folder);
});

test("dependencies are installed once, by the launcher or by hand, and again once the lock file changes", async () => {
  const folder = checkout('console.log("runs")');
  const lock = join(folder, "package-lock.json");
  mkdirSync(join(folder, "path"));
  writeFileSync(join(folder, "path/npm"), "#!/bin/sh\necho npm $1\n", { mode: 0o755 });
  const changeLock = (text: string, secondsAgo: number) => {
    writeFileSync(lock, text);
    const at = Date.now() / 1000 - secondsAgo;
    utimesSync(lock, at, at);
  };
  const launch = async () => {
    const env = { PATH: `${join(folder, "path")}:/usr/bin:/bin` };
    const { stdout, stderr } = await runProcess(process.execPath, [join(folder, "src/cli/launch.js")], { env });
    return [stderr.includes("npm ci"), stdout.trim()];
  };
  changeLock("{}", 60);
  expect(await launch()).toEqual([true, "runs"]);
  expect(await launch()).toEqual([false, "runs"]);
  changeLock("{ }", 30);
  expect(await launch()).toEqual([true, "runs"]);
  rmSync(join(folder, "node_modules/.quorum-lock"));
  writeFileSync(join(folder, "node_modules/.package-lock.json"), "{}");
  expect(await launch()).toEqual([false, "runs"]);
  rmSync(join(folder, "node_modules/.quorum-lock"));
  changeLock("{  }", -30);
  expect(await launch()).toEqual([true, "runs"]);
});

test("the help of a command needs no packages of the sample app", async () => {
  const folder = checkout('console.log("runs")');
  writeFileSync(join(folder, "node_modules/.package-lock.json"), "{}");
  const launched = await runProcess(process.execPath, [join(folder, "src/cli/launch.js"), "test", "--help"]);
  expect(launched).toEqual({ code: 0, stdout: "runs\n", stderr: "" });
});

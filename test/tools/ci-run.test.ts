import { join } from "node:path";
import { expect, test } from "vitest";
import { packageRoot } from "../../src/system/paths.ts";
import { runProcess } from "../../src/system/process.ts";
import { fakeProgram } from "../support/fake-program.ts";

const stages = ["run check -- types", "run check -- lint", "run check -- pages", "test", "run test:e2e"];

/** Runs the script with an npm that fails at one stage, with this output. */
async function runCi(failing = "none", output = "") {
  fakeProgram(
    "npm",
    `echo "called $*"
case "$*" in
  "${failing}") echo '${output}' >&2; exit 2;;
  test) echo "5 passed, 0 failed";;
  *e2e) echo "3 passed, 0 failed, 1 skipped";;
esac`,
  );
  const { code, stdout } = await runProcess(join(packageRoot, ".ci/run"), []);
  const [called, timed] = [/(?<=^called ).*/gm, /(?<=^ +\d+ s {2}npm ).*/gm].map((line) => [
    ...new Set(stdout.match(line)),
  ]);
  return { code, called, timed, end: stdout.split("\n\n").at(-1) };
}

test("runs and times every stage, and adds up both suites", async () => {
  expect(await runCi()).toEqual({ code: 0, called: stages, timed: stages, end: "8 passed, 0 failed, 1 skipped\n" });
});

const typeError = "src/a.ts(1,7): error TS2322: Type string is not assignable to type number.\n";
const lintError = "src/a.ts:1:7: Expected === and instead saw == [Error/eslint(eqeqeq)]\n";
const tests = "  test/a.test.ts > adds: expected 1 to be 2\n  test/b.test.ts: no such module\n";
const suite = `  other output\nWhat failed:\n${tests}\n4 passed, 2 failed`;

test.each([
  ["run check -- types", typeError.repeat(30), `${typeError.repeat(20)}0 passed, 1 failed`],
  ["run check -- lint", `${lintError}\n1 problem`, `${lintError}0 passed, 1 failed`],
  ["run check -- pages", "npm error 503", "called run check -- pages\nnpm error 503\n0 passed, 1 failed"],
  ["test", suite, `${tests}4 passed, 2 failed`],
  ["run test:e2e", suite, `${tests}9 passed, 2 failed`],
  ["run test:e2e", "Killed", "called run test:e2e\nKilled\n5 passed, 1 failed"],
])("stops after a failed npm %s, and ends with the cause (%#)", async (stage, output, end) => {
  const called = stages.slice(0, stages.indexOf(stage) + 1);
  expect(await runCi(stage, output)).toEqual({ code: 1, called, timed: called, end: `Failed: npm ${stage}\n${end}\n` });
});

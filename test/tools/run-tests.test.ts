import { join } from "node:path";
import { expect, test } from "vitest";
import { failures, type Report } from "../../tools/run-tests.ts";

const file = (name: string, status: string, message: string, failed: readonly string[] = []) => ({
  ...{ name: join(import.meta.dirname, name), status, message, startTime: 0, endTime: 1 },
  assertionResults: failed.map((fullName) => ({ status: "failed", fullName, failureMessages: ["too late\n at x"] })),
});
const report = (success: boolean, ...testResults: Report["testResults"]): Report => ({
  ...{ success, testResults, numPassedTests: 3, numPendingTests: 0, numTodoTests: 0 },
});

test.each([
  ["nothing failed", 0, report(true, file("a.test.ts", "passed", "")), []],
  [
    "a test failed, and a file did not load",
    1,
    report(false, file("a.test.ts", "failed", "", ["it works"]), file("b.test.ts", "failed", "no such module")),
    ["  test/a.test.ts > it works: too late", "  test/b.test.ts: no such module"],
  ],
  [
    "an error was thrown outside all tests",
    1,
    report(false, file("a.test.ts", "passed", "")),
    ["  unit: an error outside of its tests; its output above has the details"],
  ],
])("when %s, each counted failure has a line", (_, code, found, lines) =>
  expect(failures("unit", code, found)).toEqual(lines),
);

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { readResults, remainingFiles, soakReport, type SoakResult } from "../../../tools/soak/results.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";

const earlier: SoakResult = { passed: 2, failed: 0, skipped: 0, failures: [], seconds: 61.4, commit: "0123abcd" };
const passed: SoakResult = { ...earlier, fingerprint: "now" };
const failed: SoakResult = { ...passed, failed: 1, failures: ["  b > restores: timed out"] };
const skipped: SoakResult = { ...passed, passed: 0, skipped: 3, seconds: 1 };
const files = { a: "now", b: "now", c: "now", d: "now", e: "changed" };
const results = { a: passed, b: failed, c: skipped, e: passed, deleted: failed };

function stored(text: string): string {
  const path = join(temporaryDirectory(), "results.json");
  writeFileSync(path, text);
  return path;
}

it("continues with the files that have not run, and repeats failed ones last", () => {
  expect(remainingFiles(files, results)).toEqual(["d", "e", "c", "b"]);
});

it("lists each file with its result, duration and commit, but no deleted file", () => {
  expect(soakReport(files, results).split("\n")).toEqual([
    "passed      61 s  0123abcd  a",
    "FAILED      61 s  0123abcd  b",
    "SKIPPED      1 s  0123abcd  c",
    "not run                     d",
    "outdated    61 s  0123abcd  e",
    "",
    "What failed:",
    "  b > restores: timed out",
    "  c: skipped tests, which is no pass; provide what they need",
    "",
    "3 of 5 files have run with this code",
    "4 passed, 2 failed, 3 skipped",
  ]);
});

it.each([
  ["one skipped test", { ...passed, skipped: 1 }],
  ["no test", { ...passed, passed: 0 }],
  ["a result of an earlier release", earlier],
])("a file with %s has not passed", (_, a) => {
  expect(remainingFiles({ a: "now" }, readResults(stored(JSON.stringify({ a }))))).toEqual(["a"]);
});

it.each(["{", '{ "a": { "passed": 1 } }'])("rejects the results %s with the fix", (text) => {
  expect(() => readResults(stored(text))).toThrow(/has no valid results; start again with --restart/);
});

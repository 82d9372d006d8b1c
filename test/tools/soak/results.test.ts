import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { packageRoot } from "../../../src/system/paths.ts";
import {
  readResults,
  remainingFiles,
  runFiles,
  soakReport,
  type SoakResult,
  withoutDev,
} from "../../../tools/soak/results.ts";

const passed: SoakResult = { passed: 2, failed: 0, skipped: 0, failures: [], seconds: 61.4, commit: "0123abcd" };
const failed: SoakResult = { ...passed, failed: 1, failures: ["  b > restores: timed out"] };
const skipped: SoakResult = { ...passed, passed: 0, skipped: 3, seconds: 1 };
const files = ["a", "b", "c", "d"];

let directory: string;
const resultsPath = (): string => join(directory, "results.json");
beforeEach(() => void (directory = mkdtempSync(join(tmpdir(), "soak-run-"))));
afterEach(() => rmSync(directory, { recursive: true }));

/** Continues the suite. @returns what it has done, in order */
async function resume(outcomes: Readonly<Record<string, SoakResult>>, interruptAt?: string, suite = files) {
  const steps: string[] = [];
  const interruption = new AbortController();
  const step = (name: string): Promise<void> => {
    steps.push(name);
    if (name === interruptAt) interruption.abort();
    return Promise.resolve();
  };
  await runFiles(remainingFiles(suite, readResults(resultsPath())), {
    resultsPath: resultsPath(),
    refuseIfInterrupted: () => interruption.signal.throwIfAborted(),
    startCluster: () => step("start"),
    stopCluster: () => step("stop"),
    runFile: (file) => step(file).then(() => outcomes[file] ?? passed),
  }).catch((error: unknown) => steps.push((error as Error).name));
  return steps;
}

it("continues with the interrupted file, and repeats failed ones last", async () => {
  expect(await resume({ b: failed, c: failed }, "c")).toEqual(["start", "a", "b", "start", "c", "AbortError"]);
  expect(readResults(resultsPath())).toEqual({ a: passed, b: failed });
  expect(await resume({ d: skipped })).toEqual(["start", "c", "d", "b"]);
  expect(readResults(resultsPath())).toEqual({ a: passed, b: passed, c: passed, d: skipped });
  expect(await resume({})).toEqual([]);
});

it("stops stack dev for control planes on other hosts, and starts it again only for a file that uses it", async () => {
  const [resize, year] = ["test/soak/several-hosts/resize.test.ts", "test/soak/several-hosts/year.test.ts"];
  const steps = await resume({ [resize]: failed }, undefined, [resize, year, "a", "b"]);
  expect(steps).toEqual(["start", "stop", resize, "stop", year, "start", "a", "b"]);
});

it("runs no file after an interruption of the cluster's start", async () => {
  expect(await resume({}, "start")).toEqual(["start", "AbortError"]);
});

it("lists each file with its result, duration and commit, but no deleted file", () => {
  const results = { a: { ...passed, skipped: 1 }, b: failed, c: skipped, deleted: failed };
  expect(soakReport(files, results).text.split("\n")).toEqual([
    "passed     61 s  0123abcd  a (1 skipped)",
    "FAILED     61 s  0123abcd  b",
    "skipped     1 s  0123abcd  c",
    "not run                    d",
    "",
    "What failed:",
    "  b > restores: timed out",
    "",
    "3 of 4 files have run",
    "4 passed, 1 failed, 4 skipped",
  ]);
});

it.each([
  ["passed and skipped files", true, { a: passed, b: skipped }],
  ["a failed file", false, { a: passed, b: failed }],
  ["a file that has not run", false, { a: passed }],
  ["only skipped files", false, { a: skipped, b: skipped }],
])("with %s, success is %s", (_, success, results) => {
  expect(soakReport(["a", "b"], results).success).toBe(success);
});

it.each(["{", '{ "a": { "passed": 1 } }'])("rejects the results %s with the fix", (text) => {
  writeFileSync(resultsPath(), text);
  expect(() => readResults(resultsPath())).toThrow(/has no valid results; start again with --restart/);
});

it("every file that runs without stack dev exists", () => {
  expect([...withoutDev].filter((file) => !existsSync(join(packageRoot, file)))).toEqual([]);
});

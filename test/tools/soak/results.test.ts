import { execSync } from "node:child_process";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { soakFiles } from "../../../tools/soak/files.ts";
import { requireJourneys } from "../../../tools/soak/release-gate.ts";
import {
  filesToRun,
  readResults,
  recordResult,
  resultLines,
  resultsFile,
  type SoakResult,
  verdictOf,
} from "../../../tools/soak/results.ts";
import { fingerprints } from "../../../tools/soak/select.ts";
import { temporaryDirectory, temporaryWorkspace } from "../../support/temporary-files.ts";

const now = { subject: "code", test: "text" };
const passed: SoakResult = { ...now, verdict: "passed", commit: "0123abcd", date: "2027-01-04", seconds: 61 };
const files = { a: now, b: now, c: now, d: now, e: { ...now, subject: "new" }, f: { ...now, test: "new" } };
const results = {
  ...{ a: passed, e: passed, f: passed, deleted: passed },
  b: { ...passed, verdict: "failed", subject: "old" },
  c: { ...passed, verdict: "skipped" },
} as const;

it("runs the files that have not passed with the current code, and failed ones last", () => {
  expect(filesToRun(files, results, () => false)).toEqual(["d", "e", "f", "c", "b"]);
  expect(filesToRun(files, results, (id) => id === "a")).toContain("a");
});

it("lists each file with its result, duration, date and commit, but no deleted file", () => {
  expect(resultLines(files, results).map((line) => line.replaceAll(/ +/g, " "))).toEqual([
    "passed 61 s 2027-01-04 0123abcd a",
    "FAILED 61 s 2027-01-04 0123abcd b",
    "SKIPPED 61 s 2027-01-04 0123abcd c",
    "no pass d",
    "outdated 61 s 2027-01-04 0123abcd e",
    "outdated 61 s 2027-01-04 0123abcd f",
    "",
    "1 passed with this code, 2 outdated by a change, 3 without a recorded pass",
  ]);
});

it.each([
  [{ passed: 2, failed: 0, skipped: 0 }, "passed"],
  [{ passed: 2, failed: 0, skipped: 1 }, "skipped"],
  [{ passed: 0, failed: 0, skipped: 0 }, "skipped"],
  [{ passed: 2, failed: 1, skipped: 3 }, "failed"],
])("the verdict of %j is %s", (counts, verdict) => {
  expect(verdictOf(counts)).toBe(verdict);
});

function checkout(): string {
  const tests = ["journeys/data", "journeys/releases", "mesh/ingress"].map((id) => [`test/soak/${id}.test.ts`, ""]);
  const { root } = temporaryWorkspace({ ...Object.fromEntries(tests), "src/a.ts": "a" });
  execSync("git init --quiet", { cwd: root });
  return root;
}

async function record(root: string, id: string, verdict: SoakResult["verdict"] = "passed"): Promise<void> {
  recordResult(root, id, { ...passed, ...(await fingerprints(root, soakFiles(root)))[id], verdict });
}

it("keeps only the latest result of each file that exists", async () => {
  const root = checkout();
  for (const id of ["mesh/ingress", "journeys/releases", "journeys/data"]) await record(root, id);
  rmSync(join(root, "test/soak/journeys/releases.test.ts"));
  await record(root, "mesh/ingress", "failed");
  expect(Object.entries(readResults(root)).map(([id, { verdict }]) => `${id} ${verdict}`)).toEqual([
    "journeys/data passed",
    "mesh/ingress failed",
  ]);
});

it("a clone sees the same passes, whatever its commit", async () => {
  const [root, clone] = [checkout(), temporaryDirectory()];
  await record(root, "journeys/data");
  const commit = "git add --all && git -c user.name=a -c user.email=a@example.com commit --quiet --message a";
  execSync(`${commit} && git clone --quiet --depth 1 file://${root} ${clone}`, { cwd: root });
  expect(resultLines(await fingerprints(clone, soakFiles(clone)), readResults(clone))[0]).toMatch(/^passed .*data$/);
});

it.each(["{", '{ "a": { "verdict": "passed" } }'])("rejects the results %s with the fix, and keeps them", (text) => {
  const root = checkout();
  writeFileSync(join(root, resultsFile), text);
  expect(() => recordResult(root, "mesh/ingress", passed)).toThrow(/is damaged; .*git checkout HEAD -- test/);
  expect(readFileSync(join(root, resultsFile), "utf8")).toBe(text);
});

it("a release needs a pass of every journey with its product code, and of no other file", async () => {
  const root = checkout();
  await record(root, "journeys/data");
  await record(root, "journeys/releases", "failed");
  await expect(requireJourneys(root)).rejects.toThrow(/changed:\n {2}journeys\/releases has no recorded pass\nrun /);
  await record(root, "journeys/releases");
  writeFileSync(join(root, "test/soak/journeys/data.test.ts"), "// A comment.");
  await requireJourneys(root);
  writeFileSync(join(root, "src/a.ts"), "b");
  await expect(requireJourneys(root)).rejects.toThrow("journeys/data passed at 0123abcd, with other product code");
});

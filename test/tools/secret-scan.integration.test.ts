import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { run } from "../../src/system/run.ts";
import { binaryPath, ensurePart } from "../../src/local/toolchain/programs.ts";
import { packageRoot } from "../../src/system/paths.ts";

const configFile = join(packageRoot, ".gitleaks.toml");
const work = mkdtempSync(join(tmpdir(), "quorum-secrets-"));

interface Finding {
  readonly RuleID: string;
  readonly File: string;
  readonly StartLine: number;
  readonly Secret: string;
  readonly Commit: string;
}

async function gitleaks(directory: string, config: string, ...args: string[]): Promise<Finding[]> {
  const report = join(work, "report.json");
  const common = ["--config", config, "--report-format", "json", "--report-path", report, "--exit-code", "0"];
  await run(binaryPath("gitleaks", "gitleaks"), [...args, ".", ...common, "--no-banner"], { cwd: directory });
  return JSON.parse(readFileSync(report, "utf8")) as Finding[];
}

/** Scans every ancestor of HEAD, including changes that a merge itself introduces. */
const scanHistory = (repository: string, config = configFile) =>
  gitleaks(repository, config, "git", "--log-opts=--full-history --diff-merges=first-parent HEAD");

/** Scans the working tree, including uncommitted files; files that Git ignores are never published. */
async function scanTree(
  repository: string,
  config = configFile,
  expected: (file: string) => boolean = () => true,
): Promise<Finding[]> {
  const copy = mkdtempSync(join(work, "tree-"));
  const list = ["ls-files", "-z", "--cached", "--others", "--exclude-standard", "--deduplicate"];
  const gone = new Set((await git(repository, "ls-files", "-z", "--deleted")).split("\0"));
  for (const file of (await git(repository, ...list)).split("\0")) {
    if (file === "" || gone.has(file) || !expected(file)) continue;
    mkdirSync(dirname(join(copy, file)), { recursive: true });
    cpSync(join(repository, file), join(copy, file), { recursive: true });
  }
  return gitleaks(copy, config, "dir");
}

const git = (directory: string, ...args: string[]) => run("git", args, { cwd: directory });
/** Without the value: it must not get into a log. */
const places = (findings: readonly Finding[]) =>
  findings.map(({ RuleID, File, StartLine, Commit }) => `${RuleID} in ${File}:${StartLine} ${Commit}`.trim());

/** Git's answer to whether the clone is shallow; "none" outside a repository, as in a source archive. */
const shallow = await git(packageRoot, "rev-parse", "--is-shallow-repository").then(
  (text) => text.trim(),
  () => "none",
);
const noFiles = shallow === "none";
// The workflow fetches the full history, and must fail if it did not.
const noHistory = shallow !== "false" && process.env["GITHUB_ACTIONS"] === undefined;
if (noFiles)
  console.log("the scans of this checkout are skipped: it is no Git repository, which says what is published");
else if (noHistory)
  console.log("the scan of the history is skipped: this clone has a part of it; git fetch --unshallow");

beforeAll(() => ensurePart("gitleaks", console.log));
afterAll(() => rmSync(work, { recursive: true, force: true }));

describe("this repository", () => {
  test.skipIf(noFiles)("has no secret in its files", async () => {
    expect(places(await scanTree(packageRoot))).toEqual([]);
  });

  test.skipIf(noHistory)("has no secret in its history, which is complete", async () => {
    expect(shallow, "the clone has a part of the history; git fetch --unshallow brings the rest").toBe("false");
    expect(places(await scanHistory(packageRoot))).toEqual([]);
  });
});

/** Assembled at run time, so that no file contains it. */
const planted = () => `aws_access_key_id = AKIA${"Q3ZNWYHT5K6LXP2B"}\n`;

describe("a planted secret is found", () => {
  const repository = join(work, "planted");
  const commit = async (message: string) => {
    await git(repository, "add", "--all");
    await git(repository, ...["-c", "user.name=t", "-c", "user.email=t@example.org"], "commit", "--message", message);
  };
  const found = [expect.objectContaining({ RuleID: "aws-access-token", File: "settings.ini" })];

  beforeAll(async () => {
    mkdirSync(repository);
    await git(repository, "init", "--initial-branch", "main");
    writeFileSync(join(repository, "README.md"), "a\n");
    await commit("without");
  });

  test("in a file that is not committed", async () => {
    expect(await scanTree(repository)).toEqual([]);
    writeFileSync(join(repository, "settings.ini"), planted());
    expect(await scanTree(repository)).toEqual(found);
  });

  test("in a commit, after it was removed again", async () => {
    expect(await scanHistory(repository)).toEqual([]);
    await commit("with it");
    rmSync(join(repository, "settings.ini"));
    await commit("away");
    expect(await scanTree(repository)).toEqual([]);
    expect(await scanHistory(repository)).toEqual(found);
  });

  test("in a merge commit whose parents do not have it", async () => {
    await git(repository, "checkout", "--quiet", "--orphan", "other");
    writeFileSync(join(repository, "README.md"), "b\n");
    await commit("other");
    const other = (await git(repository, "rev-parse", "HEAD")).trim();
    writeFileSync(join(repository, "settings.ini"), planted());
    await git(repository, "add", "--all");
    const tree = (await git(repository, "write-tree")).trim();
    const author = ["-c", "user.name=t", "-c", "user.email=t@example.org"];
    const second = (await git(repository, ...author, "commit-tree", `${other}^{tree}`, "-m", "second")).trim();
    const parents = ["-p", other, "-p", second];
    const merge = (await git(repository, ...author, "commit-tree", tree, ...parents, "-m", "merge")).trim();
    await git(repository, "reset", "--hard", "--quiet", merge);
    expect(await scanHistory(repository)).toEqual(found);
  });
});

test.skipIf(noHistory)("each exception has a reason and one location, and is used", async () => {
  const entries = readFileSync(configFile, "utf8")
    .split("[[allowlists]]")
    .slice(1)
    .map((text) => ({
      reason: /^description = "(.*)"$/m.exec(text)?.[1] ?? "",
      both: text.includes('condition = "AND"'),
      rules: [...(/^targetRules = \[(.*)\]$/m.exec(text)?.[1] ?? "").matchAll(/"([\w-]+)"/g)].map(([, rule]) => rule),
      path: new RegExp(/^paths = \['''(\^.+\$)'''\]$/m.exec(text)?.[1] ?? "^$"),
      values: [...(text.split("regexes = ")[1] ?? "").matchAll(/'''(.+?)'''/g)].map(
        ([, value = ""]) => new RegExp(value),
      ),
    }));
  const bare = join(work, "bare.toml");
  writeFileSync(bare, "[extend]\nuseDefault = true\n");
  const findings = await scanTree(packageRoot, bare, (file) => entries.some(({ path }) => path.test(file)));
  // The exception of a deleted file is still needed for its history.
  const unused = entries.filter(({ path }) => !findings.some(({ File }) => path.test(File)));
  const deleted = (await git(packageRoot, "log", "--no-renames", "--diff-filter=D", "--name-only", "--format="))
    .split("\n")
    .filter((file) => file !== "" && unused.some(({ path }) => path.test(file)));
  if (deleted.length > 0)
    findings.push(...(await gitleaks(packageRoot, bare, "git", `--log-opts=HEAD -- ${deleted.join(" ")}`)));
  expect(entries.length).toBeGreaterThan(0);
  for (const { reason, both, rules, path, values } of entries) {
    expect(reason.length, String(path)).toBeGreaterThan(40);
    expect(both, reason).toBe(true);
    const inFile = findings.filter(({ File, RuleID }) => path.test(File) && rules.includes(RuleID));
    expect(new Set(inFile.map(({ RuleID }) => RuleID)), reason).toEqual(new Set(rules));
    for (const value of values)
      expect(
        inFile.some(({ Secret }) => value.test(Secret)),
        String(value),
      ).toBe(true);
  }
});

import { execSync } from "node:child_process";
import { expect, it } from "vitest";
import { readArguments } from "../../../tools/soak/arguments.ts";
import { changedPaths } from "../../../tools/soak/checkout.ts";
import { soakFiles } from "../../../tools/soak/files.ts";
import { fingerprints, selectByNames, selectByPaths } from "../../../tools/soak/select.ts";
import { temporaryWorkspace } from "../../support/temporary-files.ts";

const [backup, ingress, certificates] = [
  "test/soak/data/backup.test.ts",
  "test/soak/mesh/ingress.test.ts",
  "test/soak/mesh/ingress-certificates.test.ts",
] as const;
const commit = "git add --all && git -c user.name=a -c user.email=a@example.com commit --quiet --message a";

const checkout = (): string =>
  temporaryWorkspace({
    [backup]: 'import "../support/shop.ts"; import "../../../src/system/run.ts"; read("docs/backups.md");',
    [ingress]: 'start(join(import.meta.dirname, "../../support/engine", name));',
    [certificates]: "",
    "test/soak/support/shop.ts": 'import "../../support/engine/cli.ts"; build("test/fixtures/shop");',
    "test/support/engine/cli.ts": "start(join(import.meta.dirname, name));",
    ...{ "src/a.ts": "a", "src/b.ts": "b", "src/c.ts": "c", ".gitignore": "*.log" },
  }).root;

it.each([
  ["src/plan/mesh/routes.ts", ["analyzers", "mesh"]],
  ["src/system/run.ts", ["deployment"]],
  ["test/soak/mesh/deleted.test.ts", ["mesh"]],
  ["test/soak/support/shop.ts", ["data"]],
  ["test/support/engine/provider.ts", ["data", "mesh"]],
  ["test/fixtures/shop/Dockerfile", ["data"]],
  ["docs/backups.md", ["data"]],
  ["docs/other.md", []],
  ["test/support/engine/cli.test.ts", []],
])("a change of %s selects %j", (path, names) => {
  expect([...selectByPaths(checkout(), [path])]).toEqual(names.map((name) => [name, [path]]));
});

it.each([
  ["mesh", ["mesh"], []],
  ["./test/soak/mesh/", ["mesh"], []],
  ["mesh/ingress", [], [ingress]],
  [ingress, [], [ingress]],
  ["test/soak/backup.test.ts", [], [backup]],
  ["ingr", [], [certificates, ingress]],
])("the name %s selects the groups %j and the files %j", (word, groups, files) => {
  expect(selectByNames(checkout(), [word])).toEqual({ groups, files });
});

it("rejects an unknown name, also beside a known one", () => {
  expect(() => selectByNames(checkout(), ["data", "monitorng"])).toThrow(/"monitorng" is neither .*mean monitoring\?/);
});

it("finds committed, uncommitted, new, renamed and deleted files, and rejects what is no commit", async () => {
  const cwd = checkout();
  execSync(`git init --quiet && ${commit} && mv src/a.ts src/d.ts && ${commit}`, { cwd });
  execSync("rm src/b.ts; echo | tee src/c.ts 'src/é f.ts' ignored.log", { cwd });
  expect(await changedPaths(cwd, "HEAD~")).toEqual(["a", "b", "c", "d", "é f"].map((name) => `src/${name}.ts`));
  for (const revision of ["nowhere", "", "--all", "src"])
    await expect(changedPaths(cwd, revision)).rejects.toThrow(`--since is "${revision}", but it must be a commit`);
});

it.each([
  ["echo >src/a.ts", [backup, certificates, ingress]],
  [`echo >>${ingress}`, [ingress]],
  [`echo >NOTES.md && ${commit}`, []],
])("%s outdates the results of %j", async (change, outdated) => {
  const cwd = checkout();
  execSync("git init --quiet", { cwd });
  const before = await fingerprints(cwd, soakFiles(cwd));
  execSync(change, { cwd });
  const after = await fingerprints(cwd, soakFiles(cwd));
  expect(Object.keys(after).filter((path) => after[path] !== before[path])).toEqual(outdated);
});

it("separates names, its own options and those of vitest", () => {
  expect(readArguments(["--since", "main", "data", "-t", "drift", ingress, "--list"])).toEqual({
    since: "main",
    names: ["data", ingress],
    vitest: ["-t", "drift"],
    list: true,
  });
  expect(() => readArguments(["--lst"])).toThrow("--lst is none of --since, --list and --restart");
});

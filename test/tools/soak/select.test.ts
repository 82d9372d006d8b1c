import { execSync } from "node:child_process";
import { isDeepStrictEqual } from "node:util";
import { expect, it } from "vitest";
import { readArguments } from "../../../tools/soak/arguments.ts";
import { changedPaths } from "../../../tools/soak/checkout.ts";
import { soakFiles } from "../../../tools/soak/files.ts";
import { fingerprints, selectByNames, selectByPaths } from "../../../tools/soak/select.ts";
import { temporaryWorkspace } from "../../support/temporary-files.ts";

const [dumps, ingress, certificates, journey] = [
  "data/database-dumps",
  "mesh/ingress",
  "mesh/ingress-certificates",
  "journeys/data",
] as const;
const pathOf = (id: string): string => `test/soak/${id}.test.ts`;
const commit = "git add --all && git -c user.name=a -c user.email=a@example.com commit --quiet --message a";

const checkout = (): string =>
  temporaryWorkspace({
    [pathOf(dumps)]: 'import "../support/shop.ts"; import "../../../src/system/run.ts"; read("docs/backups.md");',
    [pathOf(ingress)]: 'start(join(import.meta.dirname, "../../support/engine", name));',
    [pathOf(certificates)]: "",
    [pathOf(journey)]: "",
    "test/soak/support/shop.ts": 'import "../../support/engine/cli.ts"; build("test/fixtures/shop");',
    "test/support/engine/cli.ts": "start(join(import.meta.dirname, name));",
    "package.json": '{\n  "name": "quorum",\n  "version": "0.4.0",\n  "dependencies": { "yaml": "2.9.1" }\n}\n',
    ...{ "src/a.ts": "a", "src/b.ts": "b", "src/c.ts": "c", "src/plan/ingress/a.ts": "a", ".gitignore": "*.log" },
  }).root;

it.each([
  ["src/plan/ingress/routes.ts", [journey, ingress]],
  ["src/operations/deploy/hold-orders.ts", [journey, certificates]],
  ["src/system/run.ts", [journey]],
  ["src/local/README.md", []],
  [pathOf(ingress), [ingress]],
  ["test/soak/mesh/deleted.test.ts", []],
  ["test/soak/support/shop.ts", [dumps]],
  ["test/support/engine/provider.ts", [dumps, ingress]],
  ["test/fixtures/shop/Dockerfile", [dumps]],
  ["docs/backups.md", [dumps]],
  ["docs/other.md", []],
  ["test/support/engine/cli.test.ts", []],
])("a change of %s selects %j", (path, ids) => {
  expect([...selectByPaths(checkout(), [path])]).toEqual(ids.map((id) => [id, [path]]));
});

it.each([
  ["mesh", ["mesh"], []],
  ["./test/soak/mesh/", ["mesh"], []],
  ["data", ["data"], []],
  ["journeys/data", [], [journey]],
  [pathOf(ingress), [], [ingress]],
  ["test/soak/database-dumps.test.ts", [], [dumps]],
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
  ["echo >src/a.ts", [journey]],
  ["mv src/plan/ingress/a.ts src/plan/ingress/b.ts", [journey, ingress]],
  [`echo >>${pathOf(ingress)}`, [ingress]],
  ["echo >>test/soak/support/shop.ts", [dumps]],
  ["sed -i s/2.9.1/2.9.2/ package.json", [journey]],
  ["sed -i s/0.4.0/0.5.0/ package.json", []],
  [`echo >NOTES.md && ${commit}`, []],
])("%s outdates the results of %j", async (change, outdated) => {
  const cwd = checkout();
  execSync("git init --quiet", { cwd });
  const before = await fingerprints(cwd, soakFiles(cwd));
  execSync(change, { cwd });
  const after = await fingerprints(cwd, soakFiles(cwd));
  expect(Object.keys(after).filter((id) => !isDeepStrictEqual(after[id], before[id]))).toEqual(outdated);
});

it("separates names, its own options and those of vitest", () => {
  expect(readArguments(["--since", "main", "data", "-t", "drift", pathOf(ingress), "--list"])).toEqual({
    since: "main",
    names: ["data", pathOf(ingress)],
    vitest: ["-t", "drift"],
    list: true,
  });
  expect(() => readArguments(["--lst"])).toThrow("--lst is none of --since, --list, --restart, --continue and");
  expect(() => readArguments(["journeys/data", "--continue"])).toThrow("give each of them alone");
});

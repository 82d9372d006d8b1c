import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { parse } from "yaml";
import { imageCatalog } from "../../../src/config/catalog.ts";
import { packageRoot } from "../../../src/system/paths.ts";
import { idOf, soakFiles } from "../../../tools/soak/files.ts";
import { conditions, groupNames, groups } from "../../../tools/soak/groups.ts";
import { readResults } from "../../../tools/soak/results.ts";
import { selectByPaths } from "../../../tools/soak/select.ts";
import { filesWithSubject, subjectOf } from "../../../tools/soak/subjects.ts";

const files = soakFiles(packageRoot);
const journeys = files.filter(({ group }) => group === "journeys").map(idOf);
const read = (path: string): string => readFileSync(join(packageRoot, path), "utf8");

it("every soak file is in a group", () => {
  const paths = files.map(({ path }) => path).sort();
  expect(paths).toEqual(globSync("test/soak/**/*.test.ts", { cwd: packageRoot }).sort());
  expect(files.map(idOf)).toEqual(expect.arrayContaining(Object.keys(conditions)));
});

it("every file but the journeys has a subject, whose paths exist", () => {
  expect([...journeys, ...filesWithSubject].sort()).toEqual(files.map(idOf).sort());
  const prefixes = new Set(files.flatMap(({ group, name }) => subjectOf(group, name)));
  expect([...prefixes].filter((path) => globSync(`${path}*`, { cwd: packageRoot }).length === 0)).toEqual([]);
});

it.each(["src/operations/deploy/deploy-stack.ts", "src/system/kubectl.ts", "src/engine/kubernetes/kubectl.ts"])(
  "a change of %s selects only the journeys",
  (path) => {
    expect([...selectByPaths(packageRoot, [path]).keys()]).toEqual(journeys);
  },
);

it("the committed results are valid, and outdate no file", () => {
  expect(() => readResults(packageRoot)).not.toThrow();
  expect([...selectByPaths(packageRoot, ["test/soak/results.json"])]).toEqual([]);
});

it("a file that skips itself for the machine's sake is left out of its group there", () => {
  const skipping = files.filter(({ path }) => /\bskip\("this machine|skipIf\((pulumi|charts) ===/.test(read(path)));
  expect(skipping.map(idOf).sort()).toEqual(Object.keys(conditions).sort());
});

it("the weekly workflow has an independent job for each journey and each other group", () => {
  const { strategy } = parse(read(".github/workflows/soak.yml")).jobs.soak;
  expect(strategy).toEqual({ "fail-fast": false, matrix: { group: [...journeys, ...groupNames.slice(1)] } });
});

it.each(groupNames)("the files and images of %s exist", (name) => {
  const { except = {}, overlap, serial = [], needs, buildsAhead } = groups[name];
  const own = files.filter(({ group }) => group === name);
  const named = [...Object.keys(except), ...serial, ...(overlap?.beside ?? [])];
  expect(own).not.toEqual([]);
  expect(own.map((file) => file.name)).toEqual(expect.arrayContaining(named));
  expect(own.find(({ path }) => read(path).includes("beginWait()"))?.name).toBe(overlap?.file);
  const images = [...(needs.images ?? []), ...(buildsAhead?.images ?? [])];
  expect(Object.keys(imageCatalog())).toEqual(expect.arrayContaining(images));
});

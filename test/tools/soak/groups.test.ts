import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { parse } from "yaml";
import { imageCatalog } from "../../../src/config/catalog.ts";
import { packageRoot } from "../../../src/system/paths.ts";
import { soakFiles } from "../../../tools/soak/files.ts";
import { groupNames, groups, internetFiles } from "../../../tools/soak/groups.ts";

const files = soakFiles(packageRoot);
const read = (path: string): string => readFileSync(join(packageRoot, path), "utf8");

it("every soak file is in a group", () => {
  const paths = files.map(({ path }) => path).sort();
  expect(paths).toEqual(globSync("test/soak/**/*.test.ts", { cwd: packageRoot }).sort());
  expect(paths).toEqual(expect.arrayContaining(Object.keys(internetFiles)));
});

it("the weekly workflow has an independent job for each group", () => {
  const { strategy } = parse(read(".github/workflows/soak.yml")).jobs.soak;
  expect(strategy).toEqual({ "fail-fast": false, matrix: { group: groupNames } });
});

it.each(groupNames)("the files, paths and images of %s exist", (name) => {
  const { except = {}, overlap, serial = [], paths, needs, buildsAhead } = groups[name];
  const own = files.filter(({ group }) => group === name);
  const named = [...Object.keys(except), ...serial, ...(overlap?.beside ?? [])];
  expect(own).not.toEqual([]);
  expect(own.map((file) => file.name)).toEqual(expect.arrayContaining(named));
  expect(own.find(({ path }) => read(path).includes("beginWait()"))?.name).toBe(overlap?.file);
  expect(paths.filter((path) => globSync(`${path}*`, { cwd: packageRoot }).length === 0)).toEqual([]);
  const images = [...(needs.images ?? []), ...(buildsAhead?.images ?? [])];
  expect(Object.keys(imageCatalog())).toEqual(expect.arrayContaining(images));
});

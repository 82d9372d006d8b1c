import { relative, resolve } from "node:path";
import { compileVariable } from "../../src/local/choose-release.ts";
import { didYouMean } from "../../src/plan/util/index.ts";
import { checkoutPaths, hashFiles } from "./checkout.ts";
import { type SoakFile, soakFiles, usedPaths } from "./files.ts";
import { type GroupName, groupNames, groups } from "./groups.ts";

/** Documents, other suites and the maintainers' tools, which matter only to a group that lists or uses them. */
const notSource =
  /\.md$|^(docs|\.ci)\/|^test\/(?!soak\/|e2e\/support\/)|^tools\/(?!soak\/)|^(LICENSE|renovate\.json|\.[^/]+)$/;

/** The groups that changed paths select, each with those paths. */
export function selectByPaths(root: string, paths: readonly string[]): Map<GroupName, string[]> {
  const files = soakFiles(root);
  const coverage = groupNames.map((name) => {
    const own = files.flatMap(({ group, path }) => (group === name ? path : []));
    return { name, prefixes: [...groups[name].paths, ...usedPaths(root, own)] };
  });
  const selected = new Map<GroupName, string[]>();
  for (const path of paths) {
    const isTest = path.endsWith(".test.ts");
    const names = coverage
      .filter(({ name, prefixes }) =>
        [`test/soak/${name}/`, ...(isTest ? [] : prefixes)].some((prefix) => path.startsWith(prefix)),
      )
      .map(({ name }) => name);
    if (names.length === 0 && !isTest && !notSource.test(path)) names.push("deployment");
    for (const name of names) selected.set(name, [...(selected.get(name) ?? []), path]);
  }
  return selected;
}

/** The groups and single files that arguments name. A part of a path counts only if nothing has exactly that name. */
export function selectByNames(root: string, words: readonly string[]): { groups: GroupName[]; files: string[] } {
  const all = soakFiles(root);
  const selected = { groups: [] as GroupName[], files: [] as string[] };
  for (const word of words) {
    const path = relative(root, resolve(root, word));
    const short = path.replace(/^test\/soak\//, "");
    const named = groupNames.filter((name) => name === short || path === "test/soak");
    selected.groups.push(...named);
    if (named.length > 0) continue;
    const exact = all.filter(({ group, name }) =>
      [name, `${group}/${name}`].includes(short.replace(/\.test\.ts$/, "")),
    );
    const found = exact.length > 0 ? exact : all.filter((file) => short !== "" && file.path.includes(short));
    if (found.length === 0) {
      const nearest = didYouMean(short, [...groupNames, ...all.map(({ name }) => name)]);
      const fix = nearest === undefined ? "--list shows the files" : `did you mean ${nearest}?`;
      throw new Error(
        `"${word}" is neither a file of test/soak nor one of the groups ${groupNames.join(", ")}; ${fix}`,
      );
    }
    selected.files.push(...found.map((file) => file.path));
  }
  return selected;
}

/** Identifies the code that each file tests, by its path: the file itself, and all but the tests among the paths that select any group. */
export async function fingerprints(root: string, files: readonly SoakFile[]): Promise<Record<string, string>> {
  const paths = (await checkoutPaths(root)).filter((path) => !path.endsWith(".test.ts"));
  const shared = hashFiles(root, [...new Set([...selectByPaths(root, paths).values()].flat())]);
  const kubernetes = process.env[compileVariable] === "1" ? "shipped" : "any";
  return Object.fromEntries(files.map(({ path }) => [path, `${shared}-${hashFiles(root, [path])}-${kubernetes}`]));
}

import { relative, resolve } from "node:path";
import { didYouMean } from "../../src/plan/util/index.ts";
import { checkoutPaths, fileHasher } from "./checkout.ts";
import { idOf, type SoakFile, soakFiles, usedPaths } from "./files.ts";
import { type GroupName, groupNames } from "./groups.ts";
import type { Fingerprint } from "./results.ts";
import { subjectOf } from "./subjects.ts";

/** Of some paths, those that a file tests, and those that it consists of. */
function coveredBy(root: string, file: SoakFile, paths: readonly string[]): Record<keyof Fingerprint, string[]> {
  const below = (prefixes: readonly string[]): string[] =>
    paths.filter((path) => prefixes.some((prefix) => path.startsWith(prefix)));
  // A README beside the code is no part of it.
  const subject = below(subjectOf(file.group, file.name)).filter((path) => !path.endsWith("/README.md"));
  const test = below(usedPaths(root, [file.path])).filter((path) => path === file.path || !path.endsWith(".test.ts"));
  return { subject, test };
}

/** The files that changed paths outdate, each with those paths. */
export function selectByPaths(root: string, paths: readonly string[]): Map<string, string[]> {
  return new Map(
    soakFiles(root).flatMap((file) => {
      const covered = [...new Set(Object.values(coveredBy(root, file, paths)).flat())];
      return covered.length === 0 ? [] : [[idOf(file), covered]];
    }),
  );
}

/** The current fingerprint of each file, by its ID. */
export async function fingerprints(root: string, files: readonly SoakFile[]): Promise<Record<string, Fingerprint>> {
  const [paths, hashFiles] = [await checkoutPaths(root), fileHasher(root)];
  return Object.fromEntries(
    files.map((file) => {
      const { subject, test } = coveredBy(root, file, paths);
      return [idOf(file), { subject: hashFiles(subject), test: hashFiles(test) }];
    }),
  );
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
    selected.files.push(...found.map(idOf));
  }
  return selected;
}

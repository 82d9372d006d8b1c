import { existsSync, globSync, readFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { type GroupName, groupNames } from "./groups.ts";

export interface SoakFile {
  /** The path from the checkout's root. */
  readonly path: string;
  readonly group: GroupName;
  /** The file's name without `.test.ts`. */
  readonly name: string;
}

/** How commands, results and pages name a file, such as `mesh/ingress`. */
export const idOf = ({ group, name }: SoakFile): string => `${group}/${name}`;

/** The files of all groups, in the table's order. */
export function soakFiles(root: string): SoakFile[] {
  return groupNames.flatMap((group) =>
    globSync(`test/soak/${group}/**/*.test.ts`, { cwd: root })
      .sort()
      .map((path) => ({ path, group, name: basename(path, ".test.ts") })),
  );
}

/** Prefixes of the paths that test files use: the support that they import, and the fixtures and pages that either names. */
export function usedPaths(root: string, files: readonly string[]): string[] {
  const used = new Set(files);
  for (const file of used) {
    if (!/^test\/.*\.ts$/.test(file) || !existsSync(join(root, file))) continue;
    const text = readFileSync(join(root, file), "utf8");
    for (const [, relative = ""] of text.matchAll(/"(\.\.?\/[\w./-]+\.\w+)"/g)) {
      const path = join(dirname(file), relative);
      if (path.startsWith("test/")) used.add(path);
    }
    for (const [path] of text.matchAll(/(?<=["`])(docs|examples|test)\/[\w./-]+/g))
      if (!path.endsWith(".test.ts")) used.add(path);
    // It reads or starts files beside itself, whose names it may compute.
    if (text.includes("import.meta.dirname") && !dirname(file).endsWith("/support")) used.add(`${dirname(file)}/`);
    for (const [, name = ""] of text.matchAll(/import\.meta\.dirname, "([\w./-]*\w)"/g))
      used.add(join(dirname(file), name));
  }
  return [...used];
}

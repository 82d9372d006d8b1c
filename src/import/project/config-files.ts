import { placeholder, type ProjectFiles } from "./project-files.ts";

/** Up to this many files of a directory are mounted individually. */
const maxFiles = 50;
/** Capacity of a ConfigMap, with some headroom. */
const maxLetters = 800_000;

/** The files of a directory, if it has any and they fit into `config`. */
export function configFiles(directory: string, files: ProjectFiles): string[] | undefined {
  const inside = filesBelow(directory, files) ?? [];
  const size = inside.reduce((sum, file) => sum + (files.text(file)?.length ?? Infinity), 0);
  return inside.length === 0 || size > maxLetters ? undefined : inside;
}

/** Undefined if there are too many. */
function filesBelow(directory: string, files: ProjectFiles): string[] | undefined {
  const found: string[] = [];
  for (const name of files.names(directory) ?? []) {
    if (placeholder.test(name)) continue;
    const path = `${directory}/${name}`;
    const inside = files.names(path) === undefined ? [path] : filesBelow(path, files);
    if (inside === undefined) return undefined;
    found.push(...inside);
    if (found.length > maxFiles) return undefined;
  }
  return found;
}

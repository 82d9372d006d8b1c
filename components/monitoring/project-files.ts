import { globSync, readFileSync, statSync } from "node:fs";
import { join, normalize } from "node:path";
import { decodeText } from "../../src/plan/util/index.ts";

const project = join(import.meta.dirname, "../..");

/**
 * Files of the project, sorted, including targets of symbolic links.
 *
 * @param pattern a path relative to the project's directory, with `*` and `**`
 */
export function projectFiles(pattern: string): string[] {
  return globSync(pattern, { cwd: project })
    .filter((file) => statSync(join(project, file), { throwIfNoEntry: false })?.isFile())
    .map((file) => normalize(file))
    .sort();
}

/** Content of a file of the project. */
export function projectText(file: string): string {
  return decodeText(readFileSync(join(project, file)), file);
}

/** Message for a pattern that matches no file. */
export function noSuchFile(pattern: string): string {
  return `is "${pattern}", but the project has no such file; set an existing one, or remove it`;
}

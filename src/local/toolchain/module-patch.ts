import { chmodSync, copyFileSync, cpSync, existsSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseJson } from "../../plan/util/index.ts";
import { run } from "../../system/run.ts";

/** A Go module with replaced or edited files, for example because they import packages that no proxy serves. */
export interface ModulePatch {
  readonly module: string;
  /** File of the module → its replacement in the component's directory. */
  readonly files: Readonly<Record<string, string>>;
  /** File of the module → a string that occurs in it exactly once, and its replacement. */
  readonly edits?: Readonly<Record<string, readonly [text: string, instead: string]>>;
  /** File of the module → a regular expression, all of whose matches are deleted. */
  readonly deletions?: Readonly<Record<string, string>>;
}

/** Files in a component's directory that its patches use, in a stable order. */
export function patchFiles(patches: readonly ModulePatch[]): string[] {
  return patches.flatMap(({ files }) => Object.values(files)).sort();
}

/**
 * Copies the modules, replaces and edits their files, and writes a go.mod that builds with the copies.
 * Go's `-overlay` does not work here: it rejects files in the module cache.
 *
 * @returns the path of that go.mod, for `-modfile`
 */
export async function patchedModFile(
  go: string,
  part: string,
  patches: readonly ModulePatch[],
  directory: string,
): Promise<string> {
  const modFile = join(directory, "go.mod");
  for (const file of ["go.mod", "go.sum"]) copyFileSync(join(part, file), join(directory, file));
  for (const [index, { module, files, edits = {}, deletions = {} }] of patches.entries()) {
    const downloaded = await run(go, ["mod", "download", "-json", module], { cwd: part });
    const { Dir: source } = parseJson(downloaded, "the output of go mod download") as { Dir: string };
    const copy = join(directory, String(index));
    if (existsSync(copy)) rmSync(copy, { recursive: true });
    cpSync(source, copy, { recursive: true });
    createWritable(copy);
    for (const [target, replacement] of Object.entries(files)) {
      copyFileSync(join(part, replacement), join(copy, target));
    }
    for (const [target, [text, instead]] of Object.entries(edits)) {
      const [before, after, ...more] = readFileSync(join(copy, target), "utf8").split(text);
      if (before === undefined || after === undefined || more.length > 0)
        throw new Error(
          `${module}: "${text}" must be in ${target} exactly once, but occurs ${after === undefined ? 0 : more.length + 1} times; adapt the patch to this release`,
        );
      writeFileSync(join(copy, target), `${before}${instead}${after}`);
    }
    for (const [target, pattern] of Object.entries(deletions)) {
      const file = join(copy, target);
      const text = readFileSync(file, "utf8");
      const remaining = text.replaceAll(new RegExp(pattern, "gm"), "");
      if (remaining === text)
        throw new Error(`${module}: nothing in ${target} matches ${pattern}; adapt the patch to this release`);
      writeFileSync(file, remaining);
    }
    await run(go, ["mod", "edit", `-replace=${module}=${copy}`, modFile], { cwd: part });
  }
  return modFile;
}

/** The module cache is read-only, including directories; copies must be writable and removable. */
function createWritable(directory: string): void {
  chmodSync(directory, 0o755);
  for (const entry of readdirSync(directory, { withFileTypes: true })) {
    const path = join(directory, entry.name);
    if (entry.isDirectory()) createWritable(path);
    else chmodSync(path, 0o644);
  }
}

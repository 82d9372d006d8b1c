import { existsSync, globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { brotliDecompressSync } from "node:zlib";
import ts from "typescript";
import { compareExports } from "./compare-types.ts";

/** The declaration files in the package of each release, without comments: text by path, by commit. */
const releases = JSON.parse(
  brotliDecompressSync(readFileSync(join(import.meta.dirname, "declarations.json.br"))).toString(),
) as Readonly<Record<string, Readonly<Record<string, string>>>>;

/** Each module that a release has published: its import path below the package's name, and its file in `releases`. */
export const releasedModules = Object.entries(releases).flatMap(([release, files]) =>
  Object.keys(files)
    .filter((file) => /^(components|plan)\/.*(?<!\.own)\.d\.ts$/.test(file))
    .map((file) => ({ release, file, path: file.replace(/^components\/|\.d\.ts$/g, "") })),
);

/** A program of the built package, and of the releases as if they were directories in it. */
function createProgram(library: string): ts.Program {
  const recorded = new Map(
    Object.entries(releases).flatMap(([release, files]) =>
      Object.entries(files).map(([file, text]) => [join(library, release, file), text] as const),
    ),
  );
  const options = {
    module: ts.ModuleKind.NodeNext,
    target: ts.ScriptTarget.ES2025,
    strict: true,
    exactOptionalPropertyTypes: true,
    types: [],
  };
  const host = ts.createCompilerHost(options);
  host.directoryExists = () => true;
  host.fileExists = (file) => recorded.has(file) || existsSync(file);
  // Members that are not public make two declarations of the same class incompatible.
  host.readFile = (file) => {
    const text = recorded.get(file) ?? ts.sys.readFile(file);
    return file.startsWith(library)
      ? text?.replaceAll(/^ *(#private|(private|protected) (?!constructor).*);$/gm, "")
      : text;
  };
  const built = globSync("exports/**/*.d.ts", { cwd: library }).map((file) => join(library, file));
  return ts.createProgram([...recorded.keys(), ...built], options, host);
}

/** What a program for one of the releases can no longer do with the package in the directory `library`. */
export function breakingChanges(library: string): string[] {
  const program = createProgram(library);
  const checker = program.getTypeChecker();
  const exportsOf = (...path: string[]) => {
    const source = program.getSourceFile(join(library, ...path));
    const module = source && checker.getSymbolAtLocation(source);
    const resolve = (one: ts.Symbol) => (one.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(one) : one);
    return new Map((module ? checker.getExportsOfModule(module) : []).map((one) => [one.name, resolve(one)]));
  };
  return releasedModules.flatMap(({ release, file, path }) => {
    const current = exportsOf("exports", `${path}.d.ts`);
    return [...exportsOf(release, file)].flatMap(([name, before]) => {
      const now = current.get(name);
      const changes = now === undefined ? ["is gone"] : compareExports(checker, before, now);
      return changes.map((change) => `${release} ${path} ${name}: ${change}`);
    });
  });
}

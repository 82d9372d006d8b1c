import { cpSync, existsSync, globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { builtinModules } from "node:module";
import { dirname, join } from "node:path";
import ts from "typescript";
import { list, parseJson } from "../../src/plan/util/index.ts";
import { runProcess } from "../../src/system/process.ts";
import { writeReleasedModules } from "./released-modules.ts";
import { buildVersion } from "./version.ts";

type Versions = Readonly<Record<string, string>>;

interface Package {
  readonly name: string;
  readonly version: string;
  readonly description: string;
  readonly license: string;
  readonly exports: Versions;
  readonly dependencies: Versions;
  readonly peerDependencies: Versions;
}

/** Set your own name to publish the package. */
export interface BuildOptions {
  readonly name?: string | undefined;
}

/**
 * Compiles `components/` and `src/plan/` into a package, as Node does not strip types below `node_modules`.
 *
 * Data files that components load are next to them, as in the checkout. The package's dependencies and exports are those
 * of the checkout's package.json: npm reads them there when it installs the package from Git.
 *
 * @throws with the compiler's output if it fails
 */
export async function buildLibrary(root: string, out: string, options: BuildOptions = {}): Promise<void> {
  rmSync(out, { recursive: true, force: true });
  const tsc = join(root, "node_modules", "typescript", "bin", "tsc");
  const compiled = await runProcess(process.execPath, [tsc, "-p", "tsconfig.build.json", "--outDir", out], {
    cwd: root,
  });
  if (compiled.code !== 0)
    throw new Error(`the components do not compile; fix this first:
${compiled.stdout}`);
  for (const file of globSync("components/**/*.{mjs,d.mts,sh}", { cwd: root })) copy(root, out, file);
  for (const path of ["data", "LICENSE"]) copy(root, out, path);
  // Types of `src/plan/` are derived from the schema, whose code the package never runs.
  for (const file of globSync("src/config/**/*.js", { cwd: out })) rmSync(join(out, file));
  // The compiler does not rewrite import extensions in declarations.
  for (const file of globSync("**/*.d.ts", { cwd: out }).map((path) => join(out, path)))
    writeFileSync(file, readFileSync(file, "utf8").replaceAll(/((?:from|import|import\()\s*"\.[^"]*)\.ts"/g, '$1.js"'));
  writeReleasedModules(root, out);
  const source = parseJson(readFileSync(join(root, "package.json"), "utf8"), "package.json") as Package;
  const manifest = manifestOf({ ...source, version: await buildVersion(root, source.version) }, out, options);
  writeFileSync(join(out, "package.json"), `${JSON.stringify(manifest, null, 2)}\n`);
  writeFileSync(join(out, "README.md"), readme(manifest.name));
}

function copy(root: string, out: string, path: string): void {
  if (!existsSync(join(root, path))) throw new Error(`${path} was not found in ${root}; the library needs it`);
  mkdirSync(dirname(join(out, path)), { recursive: true });
  cpSync(join(root, path), join(out, path), { recursive: true });
}

/** Packages that the compiled files import. */
export function importedPackages(out: string): string[] {
  const found = new Set<string>();
  for (const file of globSync("{components,src}/**/*.{js,mjs,d.ts}", { cwd: out })) {
    const text = readFileSync(join(out, file), "utf8");
    for (const { fileName: name } of ts.preProcessFile(text).importedFiles) {
      if (name.startsWith(".")) continue;
      const [first = "", second = ""] = name.split("/");
      const bare = first.startsWith("@") ? `${first}/${second}` : first;
      if (!name.startsWith("node:") && !builtinModules.includes(bare)) found.add(bare);
    }
  }
  return [...found].sort();
}

function manifestOf(source: Package, out: string, options: BuildOptions) {
  const { name, version, description, license, dependencies, peerDependencies } = source;
  const imported = importedPackages(out);
  const listed = Object.keys({ ...dependencies, ...peerDependencies });
  const missing = imported.filter((each) => !listed.includes(each));
  const unused = listed.filter((each) => !imported.includes(each));
  if (missing.length > 0)
    throw new Error(
      `the components import ${list(missing)}; move it from devDependencies to dependencies in package.json`,
    );
  if (unused.length > 0)
    throw new Error(`the components do not import ${list(unused)}; move it to devDependencies in package.json`);
  const exported = Object.entries(source.exports).map(([path, file]) => [path, file.replace("./dist/", "./")]);
  return {
    name: options.name ?? name,
    version,
    ...(options.name === undefined && { private: true }),
    description,
    license,
    type: "module",
    engines: { node: ">=22" },
    exports: Object.fromEntries(exported) as Versions,
    dependencies,
    peerDependencies,
  };
}

const readme = (name: string) => `# ${name}

Components of Kubernetes stacks for Pulumi programs in TypeScript or JavaScript:

    import { Workload } from "${name}";

Compiled from the project's \`components/\` and \`src/plan/\`; its docs/library.md says how to use them.
`;

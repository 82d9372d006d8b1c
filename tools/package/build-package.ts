import { cpSync, globSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { builtinModules } from "node:module";
import { join } from "node:path";
import ts from "typescript";
import { list, parseJson } from "../../src/plan/util/index.ts";
import type { JsonSchema } from "../docs/stack-schema.ts";
import { buildPage } from "./build-page.ts";
import { bundle } from "./bundle.ts";
import { writeCheckedComponents } from "./checked-components.ts";
import { compile } from "./compile.ts";
import { configDeclaration } from "./config-type.ts";
import { writeReleasedModules } from "./released-modules.ts";
import { buildVersion } from "./version.ts";
import { parsedQueriesFile, parseShippedQueries } from "../../src/program/monitoring/parsed-queries.ts";

type Versions = Readonly<Record<string, string>>;

interface Package {
  readonly name: string;
  readonly version: string;
  readonly description: string;
  readonly license: string;
  readonly bin: Versions;
  readonly engines: Versions;
  readonly exports: Versions;
  readonly dependencies: Versions;
  readonly peerDependencies: Versions;
}

export interface BuildOptions {
  /** Set your own name to publish the package. */
  readonly name?: string | undefined;
  /** @default that of the commit */
  readonly version?: string;
}

/** What the compiled code reads, beside itself. */
const assets = [
  ".github/{actions/login/action.yml,workflows/reusable-*.yml}",
  "{components,data,policy,src}/**",
  "docs/**/*.md",
  "LICENSE",
  "Pulumi.prod.yaml",
  "README.md",
  "stack.schema.json",
];
const notAssets = ["src/dashboards-ui/**", "src/**/README.md", "src/cli/launcher.js", "**/*.ts"];

/**
 * Builds the package in `out`, in the checkout's layout. Its dependencies, exports and command are those of the checkout's package.json:
 * npm reads them there when it installs a branch.
 *
 * @throws if the code imports other packages than `dependencies` lists
 */
export async function buildPackage(root: string, out: string, options: BuildOptions = {}): Promise<void> {
  rmSync(out, { recursive: true, force: true });
  const components = writeCheckedComponents(compile(root, out), root, out);
  const schema = parseJson(readFileSync(join(root, "stack.schema.json"), "utf8"), "stack.schema.json") as JsonSchema;
  writeFileSync(join(out, "src/program/config-type.d.ts"), configDeclaration(schema));
  for (const file of globSync(assets, { cwd: root, exclude: notAssets }))
    if (statSync(join(root, file)).isFile()) cpSync(join(root, file), join(out, file));
  writeFileSync(join(out, parsedQueriesFile), JSON.stringify(parseShippedQueries()));
  await buildPage(out);
  writeReleasedModules(root, out, components);
  const source = parseJson(readFileSync(join(root, "package.json"), "utf8"), "package.json") as Package;
  const manifest = manifestOf(
    { ...source, version: options.version ?? (await buildVersion(root, source.version)) },
    out,
    options,
  );
  writeFileSync(join(out, "package.json"), `${JSON.stringify(manifest, null, 2)}\n`);
  await bundle(root, out);
}

/** Packages that the compiled files import. */
export function importedPackages(out: string): string[] {
  const found = new Set<string>();
  const exclude = ["src/dashboards-ui/**"];
  for (const file of globSync("{components,policy,src}/**/*.{js,mjs,d.ts}", { cwd: out, exclude })) {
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
  const { name, version, description, license, bin, engines, dependencies, peerDependencies } = source;
  const imported = importedPackages(out);
  const listed = Object.keys({ ...dependencies, ...peerDependencies });
  const missing = imported.filter((each) => !listed.includes(each));
  const unused = listed.filter((each) => !imported.includes(each));
  if (missing.length > 0)
    throw new Error(
      `the package imports ${list(missing)}; move it from devDependencies to dependencies in package.json`,
    );
  if (unused.length > 0)
    throw new Error(`the package does not import ${list(unused)}; move it to devDependencies in package.json`);
  const exported = Object.entries(source.exports).map(([path, file]) => [path, file.replace("./dist/", "./")]);
  return {
    name: options.name ?? name,
    version,
    ...(options.name === undefined && { private: true }),
    description,
    license,
    type: "module",
    bin,
    engines,
    exports: Object.fromEntries(exported) as Versions,
    // With `moduleResolution: node`, TypeScript does not read `exports`.
    typesVersions: { "*": { "*": ["./exports/*"] } },
    dependencies,
    peerDependencies,
  };
}

import { cpSync, globSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, isAbsolute, join, posix, relative, sep } from "node:path";
import { type OutputChunk, type OutputOptions, type Plugin, rolldown } from "rolldown";

/** The files that programs import, or that Node is given by their path. */
const entries = [
  "exports/**/*.js",
  "policy/pack.js",
  "src/cli/main.js",
  "src/engine/runtime/program-hooks.js",
  "src/local/load-balancer.js",
];

/** The modules that are imported only for their effect. Any other is left out where none of its exports is used. */
const withEffects = /\/lazy-sdk\.js$|\/zod\/v4\/classic\/external\.js$/;

/** The packages that have the most files, and no state to share with the user's program. */
const inlined = ["yaml", "zod"];

/** What the frequent uses start with. Modules that the same uses need share a file, so each loads few files, and none in vain. */
const uses: Readonly<Record<string, readonly string[]>> = {
  cli: ["src/cli/main.js"],
  running: ["status", "logs", "exec", "open", "history"].map((name) => `src/cli/commands/${name}.js`),
  config: ["src/config/parse.js"],
  up: ["src/cli/commands/up.js"],
  engine: ["src/engine/direct/index.js"],
  program: ["exports/stack.js"],
  library: ["exports/index.js"],
};

const chunkDirectory = "src/chunks";

/**
 * Replaces the compiled modules in `out` with a bundle, as Node takes longer to find and link a module than to run it. Each module is in
 * one file, so the command and the user's program share its state.
 */
export async function bundle(root: string, out: string): Promise<void> {
  const pathOf = (id: string): string => relative(out, id).replaceAll(sep, "/");
  const files = globSync(entries, { cwd: out }).map((file) => join(out, file));
  const effects: Plugin = {
    name: "effects",
    transform: (_code, id) => ({ moduleSideEffects: files.includes(id) || withEffects.test(pathOf(id)) }),
  };
  const generate = async (options: OutputOptions): Promise<OutputChunk[]> => {
    await using build = await rolldown({
      cwd: out,
      input: Object.fromEntries(files.map((file) => [pathOf(file).replace(/\.js$/, ""), file])),
      platform: "node",
      tsconfig: false,
      external: (name) => !name.startsWith(".") && !isAbsolute(name) && !inlined.includes(name),
      resolve: { modules: [join(root, "node_modules")] },
      preserveEntrySignatures: "allow-extension",
      transform: { define: { "import.meta.main": "false" } },
      treeshake: { moduleSideEffects: "no-external" },
      checks: { ineffectiveDynamicImport: false, pluginTimings: false },
      plugins: [ownPaths(pathOf), effects],
    });
    const names = { chunkFileNames: `${chunkDirectory}/[name].js`, minifyInternalExports: false };
    // Editors read the documentation from the declarations, and every command would load it in vain.
    const { output } = await build.generate({ ...names, comments: { jsdoc: false }, ...options });
    return output.filter((file) => file.type === "chunk");
  };
  const groups = groupsOf(await generate({}), pathOf);
  const name = (id: string): string | null => (files.includes(id) ? null : (groups.get(id) ?? null));
  const chunks = await generate({ codeSplitting: { groups: [{ name }], includeDependenciesRecursively: false } });

  const exclude = ["src/dashboards-ui/**", "src/cli/launch.js"];
  for (const file of globSync("{components,policy,src}/**/*.js", { cwd: out, exclude })) rmSync(join(out, file));
  for (const { fileName, code } of chunks) {
    mkdirSync(dirname(join(out, fileName)), { recursive: true });
    writeFileSync(join(out, fileName), code);
  }
  for (const each of inlined)
    cpSync(join(root, "node_modules", each, "LICENSE"), join(out, chunkDirectory, `${each}.LICENSE`));
}

/**
 * The file of each module that a frequent use needs. What a module imports is needed by at least the same uses, so the files have no cycle.
 *
 * @param chunks a bundle that is split wherever possible, and so shows what each module needs of an `index.ts`
 */
function groupsOf(chunks: readonly OutputChunk[], pathOf: (id: string) => string): Map<string, string> {
  const imports = new Map(chunks.map(({ fileName, imports }) => [fileName, imports]));
  const loadedBy = (starts: readonly string[]): Set<string> => {
    const loaded = new Set(starts);
    for (const file of loaded) for (const imported of imports.get(file) ?? []) loaded.add(imported);
    return loaded;
  };
  const fileOf = (path: string): string => {
    const chunk =
      chunks.find(({ fileName }) => fileName === path) ??
      chunks.find(({ moduleIds }) => moduleIds.some((id) => pathOf(id) === path));
    if (chunk === undefined) throw new Error(`the bundle has no ${path}; correct the uses in tools/package/bundle.ts`);
    return chunk.fileName;
  };
  const needs = Object.entries(uses).map(([use, paths]) => ({ use, files: loadedBy(paths.map(fileOf)) }));
  return new Map(
    chunks.flatMap(({ fileName, moduleIds }) => {
      const users = needs.flatMap(({ use, files }) => (files.has(fileName) ? use : []));
      // Other commands, and the pure functions of the library, must not load Pulumi with a neighbour.
      const suffix = [...loadedBy([fileName])].some((name) => name.startsWith("@pulumi/")) ? "-sdk" : "";
      const grouped = users.length === 0 ? [] : moduleIds;
      return grouped.map(
        (id) => [id, id.endsWith("lazy-sdk.js") ? "lazy-sdk" : `${users.join("-")}${suffix}`] as const,
      );
    }),
  );
}

/** Keeps `import.meta` at each module's own path, from which it finds its data. */
function ownPaths(pathOf: (id: string) => string): Plugin {
  const rootMarker = "<package root>";
  return {
    name: "own-paths",
    transform(code, id) {
      // The runtime of the bundler is not a file.
      if (!isAbsolute(id)) return null;
      const path = pathOf(id);
      const url = (target: string): string => `new URL("${rootMarker}/${target}", import.meta.url).href`;
      const replaced = code.replaceAll(/import\.meta\.(url|filename|dirname)/g, (_, field: string) =>
        field === "url" ? url(path) : `ownPath(${url(field === "dirname" ? posix.dirname(path) : path)})`,
      );
      return replaced === code ? null : `import { fileURLToPath as ownPath } from "node:url";\n${replaced}`;
    },
    renderChunk: (code, { fileName }) =>
      code.replaceAll(rootMarker, posix.dirname(fileName).replaceAll(/[^/]+/g, "..")),
  };
}

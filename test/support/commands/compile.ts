import { cpSync, existsSync, mkdtempSync, renameSync, symlinkSync, writeFileSync } from "node:fs";
import { isAbsolute, join } from "node:path";
import { attempt } from "../../../src/plan/util/index.ts";
import { packageRoot } from "../../../src/system/paths.ts";
import { run } from "../../../src/system/run.ts";
import { compiledFile, globalNames, installedRoot } from "./modules.ts";

const entries = ["src/cli/command-line.ts", "src/cli/command-table.ts", "src/program/deploy.ts"];

const launcher = `import ${JSON.stringify(join(import.meta.dirname, "own-process.ts"))};
await requireQuorum("src/cli/command-line.ts").runCommandLine(requireQuorum("src/cli/command-table.ts").commands);
`;

/** A file that exports each of quorum's modules as a function, by its path. */
async function compileModules(): Promise<string> {
  const { rolldown } = await import("rolldown");
  await using build = await rolldown({
    cwd: packageRoot,
    input: entries,
    platform: "node",
    tsconfig: false,
    optimization: { inlineConst: false },
    external: (name) => !name.startsWith(".") && !isAbsolute(name) && !entries.includes(name),
    transform: { define: { "import.meta.main": "false" } },
    checks: { ineffectiveDynamicImport: false, pluginTimings: false },
  });
  const { output } = await build.generate({
    format: "cjs",
    exports: "named",
    preserveModules: true,
    preserveModulesRoot: packageRoot,
    entryFileNames: "[name].ts",
    comments: false,
  });
  const parameters = `exports, require, __filename, __dirname, { ${globalNames.join(", ")} }`;
  const functions = output
    .filter((file) => file.type === "chunk")
    .map(({ fileName, code }) => `${JSON.stringify(fileName)}(${parameters}) {\n${code}\n}`);
  return `"use strict";\nmodule.exports = {\n${functions.join(",\n")}\n};\n`;
}

/**
 * Installs quorum once for all workers of this run. The copy has no Pulumi.yaml, so its commands work on the project of their directory,
 * and no sources, so that Node cannot load a module and keep it beyond a command.
 */
export async function ensureInstalled(): Promise<void> {
  // The bundler keeps its memory and its signal handlers, so it gets a process of its own.
  if (!existsSync(installedRoot)) await run(process.execPath, [import.meta.filename]);
}

if (import.meta.main) {
  const root = mkdtempSync(`${installedRoot}-`);
  const filter = (path: string) => !/(dashboards-ui|\.ts)$/.test(path);
  for (const name of ["src", "components", "policy", "data", "package.json"])
    cpSync(join(packageRoot, name), join(root, name), { recursive: true, filter });
  symlinkSync(join(packageRoot, "node_modules"), join(root, "node_modules"));
  cpSync(join(packageRoot, "index.ts"), join(root, "index.ts"));
  writeFileSync(join(root, "src/cli/launch.js"), launcher);
  writeFileSync(join(root, compiledFile), await compileModules());
  // Another worker may have been faster.
  attempt(() => renameSync(root, installedRoot));
}

import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { packageRoot } from "../../src/system/paths.ts";
import { readOptions } from "../../src/cli/options/options.ts";
import { printLine } from "../../src/system/output.ts";
import { maintainerCommands } from "../command-table.ts";

/** `npm run docs`: generates the documentation of the schema and the docstrings; with `--check` it only reports what is out of date. */
export async function docs(argv: string[]): Promise<number> {
  const { check } = readOptions("docs", argv, maintainerCommands.docs);
  const { generatedFiles, obsoleteFiles } = await import("../docs/generated-files.ts");
  const files = generatedFiles(packageRoot);
  const stale = files.filter(({ path, text }) => current(path) !== text);
  const obsolete = obsoleteFiles(packageRoot, files);
  if (check === true) {
    for (const { path } of stale) printLine(`${path} is out of date; run npm run docs`);
    for (const path of obsolete) printLine(`${path} is no longer generated; run npm run docs`);
    return stale.length + obsolete.length === 0 ? 0 : 1;
  }
  for (const { path, text } of stale) {
    mkdirSync(dirname(join(packageRoot, path)), { recursive: true });
    writeFileSync(join(packageRoot, path), text);
  }
  for (const path of obsolete) {
    rmSync(join(packageRoot, path));
    printLine(`removed: ${path}`);
  }
  printLine(
    stale.length === 0
      ? "all generated documents are up to date"
      : `written: ${stale.map(({ path }) => path).join(", ")}`,
  );
  return 0;
}

function current(path: string): string | undefined {
  const file = join(packageRoot, path);
  return existsSync(file) ? readFileSync(file, "utf8") : undefined;
}

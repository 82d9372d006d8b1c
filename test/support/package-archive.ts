import { createHash } from "node:crypto";
import { existsSync, globSync, readFileSync, renameSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { inTemporaryDirectory } from "../../src/system/files.ts";
import { ensureDir, packageRoot, stateDir } from "../../src/system/paths.ts";
import { run } from "../../src/system/run.ts";
import { buildPackage } from "../../tools/package/build-package.ts";

/** The package of this checkout as an archive. It is built once for all tests, and again when a file changes. */
export async function packageArchive(): Promise<string> {
  const sources = [
    "{.github,components,data,docs,policy,src,tools/package}/**",
    "*.json",
    "README.md",
    "Pulumi.prod.yaml",
  ];
  const hash = createHash("sha256");
  for (const file of globSync(sources, { cwd: packageRoot, exclude: ["**/node_modules"] }).sort())
    if (statSync(join(packageRoot, file)).isFile()) hash.update(file).update(readFileSync(join(packageRoot, file)));
  const archive = join(ensureDir(stateDir), `test-quorum-${hash.digest("hex").slice(0, 12)}.tgz`);
  if (existsSync(archive)) return archive;
  for (const old of globSync(join(stateDir, "test-quorum-*.tgz"))) rmSync(old, { force: true });
  await inTemporaryDirectory(join(stateDir, "test-package-"), async (cwd) => {
    await buildPackage(packageRoot, join(cwd, "dist"));
    renameSync(join(cwd, (await run("npm", ["pack", "./dist", "--offline", "--silent"], { cwd })).trim()), archive);
  });
  return archive;
}

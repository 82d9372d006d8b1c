import { createHash } from "node:crypto";
import { existsSync, globSync, readFileSync, renameSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { inTemporaryDirectory } from "../../src/system/files.ts";
import { withLock } from "../../src/system/lock.ts";
import { ensureDir, packageRoot, stateDir } from "../../src/system/paths.ts";
import { run } from "../../src/system/run.ts";
import { buildVersion } from "../../tools/package/version.ts";
import { shellQuote } from "../../src/plan/util/index.ts";
import { UserRepository } from "./user-repository.ts";

/** The files that the build reads. The lock file stands for the installed packages. */
const sources = [
  "{.github,components,data,docs,policy,src,tools/package}/**",
  "src/dashboards-ui/.dockerignore",
  "*.json",
  "LICENSE",
  "README.md",
  "Pulumi.prod.yaml",
];

/** The package of this checkout as an archive. It is built once for all tests and processes, and again for another commit or a changed file. */
export async function packageArchive(): Promise<string> {
  const manifest = JSON.parse(readFileSync(join(packageRoot, "package.json"), "utf8")) as { version: string };
  const version = await buildVersion(packageRoot, manifest.version);
  const hash = createHash("sha256").update(version);
  for (const file of globSync(sources, { cwd: packageRoot, exclude: ["**/node_modules"] }).sort()) {
    const stats = statSync(join(packageRoot, file));
    if (stats.isFile())
      hash.update(`${file} ${stats.mode} ${stats.size}\n`).update(readFileSync(join(packageRoot, file)));
  }
  const archive = join(ensureDir(stateDir), `test-quorum-${hash.digest("hex").slice(0, 12)}.tgz`);
  await withLock(join(stateDir, "test-package.lock"), async () => {
    if (existsSync(archive)) return;
    for (const old of globSync(join(stateDir, "test-quorum-*.tgz"))) rmSync(old, { force: true });
    // The compiler takes seconds to load, and most callers find the archive.
    const { buildPackage } = await import("../../tools/package/build-package.ts");
    await inTemporaryDirectory(join(stateDir, "test-package-"), async (cwd) => {
      await buildPackage(packageRoot, join(cwd, "dist"), { version });
      renameSync(join(cwd, (await run("npm", ["pack", "./dist", "--offline", "--silent"], { cwd })).trim()), archive);
    });
  });
  return archive;
}

/** The package of an earlier commit as an archive. It is built once. */
export async function earlierArchive(commit: string): Promise<string> {
  const archive = join(ensureDir(stateDir), `test-earlier-${commit}.tgz`);
  if (existsSync(archive)) return archive;
  const script = `git clone --quiet --no-checkout "$1" . && git checkout --quiet "$2" && npm run build && npm pack ./dist && mv quorum-*.tgz "$3"`;
  const old = new UserRepository("old");
  await old
    .shell(`set -- ${[packageRoot, commit, archive].map(shellQuote).join(" ")}; ${script}`)
    .finally(() => old.remove());
  return archive;
}

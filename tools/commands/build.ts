import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { list } from "../../src/plan/util/index.ts";
import { packageRoot } from "../../src/system/paths.ts";
import { run } from "../../src/system/run.ts";
import { readOptions, readWords } from "../../src/cli/options/options.ts";
import { resolveUserPath } from "../../src/system/user-path.ts";
import { printLine } from "../../src/system/output.ts";
import { maintainerCommands } from "../command-table.ts";
import { checkDestination, installPackage } from "../package/install.ts";

const dist = join(packageRoot, "dist");

/** `npm run build`: the package, in dist/. */
export async function build(argv: string[]): Promise<number> {
  const { name } = readOptions("build", argv, maintainerCommands.build);
  const { buildPackage } = await import("../package/build-package.ts");
  await buildPackage(packageRoot, dist, { name });
  printLine("the package is in dist/; npm pack ./dist packs it into one file");
  return 0;
}

/** `npm run install-in DIRECTORY`: the way from a clone, which has neither tags nor archives, to an installed package. */
export async function installIn(argv: string[]): Promise<number> {
  const [path = ""] = readWords("install-in", argv, maintainerCommands["install-in"]).words;
  const directory = resolve(resolveUserPath(path));
  checkDestination(packageRoot, directory);
  printLine(`building quorum, and installing it in ${path}`);
  const { buildPackage } = await import("../package/build-package.ts");
  const { archive, earlier } = await installPackage(directory, (out) => buildPackage(packageRoot, out));
  printLine(`${archive} is installed; commit it with package.json`);
  if (earlier.length > 0) printLine(`when you commit, delete ${list(earlier)}`);
  printLine(
    existsSync(join(directory, "Pulumi.yaml"))
      ? "next: follow docs/upgrading.md"
      : `next: run npx quorum init in ${path}`,
  );
  return 0;
}

/** `npm run release`: raises the version, commits it, and tags and packs the package; with `--show` it only prints the notes. */
export async function release(argv: string[]): Promise<number> {
  const { show, name } = readOptions("release", argv, maintainerCommands.release);
  const { createRelease, planRelease } = await import("../package/release.ts");
  const planned = await planRelease(packageRoot);
  const { version, notes } = planned;
  printLine(`# ${version}\n\n${notes}`);
  if (show) return 0;
  const { requireJourneys } = await import("../soak/release-gate.ts");
  await requireJourneys(packageRoot);
  const { buildPackage } = await import("../package/build-package.ts");
  await createRelease(packageRoot, planned, async () => {
    await buildPackage(packageRoot, dist, { name, version });
    return dist;
  });
  const archive = (await run("npm", ["pack", "./dist", "--silent"], { cwd: packageRoot })).trim();
  printLine(`${archive} is packed, and v${version} is tagged with the same files and these notes. Publish both:
  git push origin HEAD v${version}
  gh release create v${version} ${archive} --notes-from-tag`);
  return 0;
}

import { join } from "node:path";
import { packageRoot } from "../../src/system/paths.ts";
import { run } from "../../src/system/run.ts";
import { readOptions } from "../../src/cli/options/options.ts";
import { printLine } from "../../src/cli/output.ts";
import { maintainerCommands } from "../command-table.ts";

const dist = join(packageRoot, "dist");

/** `npm run build`: the package, in dist/. */
export async function build(argv: string[]): Promise<number> {
  const { name } = readOptions("build", argv, maintainerCommands.build);
  const { buildPackage } = await import("../package/build-package.ts");
  await buildPackage(packageRoot, dist, { name });
  printLine("the package is in dist/; npm pack ./dist packs it into one file");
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

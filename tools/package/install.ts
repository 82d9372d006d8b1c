import { cpSync, existsSync, globSync, mkdirSync, realpathSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { isInside } from "../../src/cli/diff/base.ts";
import { inTemporaryDirectory } from "../../src/system/files.ts";
import { installedPackage, packageManagerOf, runPackageManager } from "../../src/system/package-manager.ts";

/** @throws unless `directory` can become a project: it is outside the checkout, and only its last part may be new */
export function checkDestination(checkout: string, directory: string): void {
  const isDirectory = (path: string): boolean => existsSync(path) && statSync(path).isDirectory();
  const existing = existsSync(directory) ? directory : dirname(directory);
  const fix = "name a directory in your app's repository, such as ../shop/deploy";
  if (!isDirectory(existing)) throw new Error(`${existing} is not a directory; ${fix}`);
  if (isInside(realpathSync.native(checkout), realpathSync.native(existing)))
    throw new Error(`${directory} is in quorum's clone; ${fix}`);
}

/**
 * Packs the package into a directory, and makes that archive a development dependency there. Unlike a path to the checkout, a committed
 * archive also installs for colleagues and in CI.
 *
 * @param build writes the package to the directory that it is given
 * @returns the name of the archive, and those of earlier archives beside it
 */
export async function installPackage(
  directory: string,
  build: (out: string) => Promise<void>,
): Promise<{ readonly archive: string; readonly earlier: readonly string[] }> {
  const archive = await inTemporaryDirectory(join(tmpdir(), "quorum-package-"), async (work) => {
    await build(join(work, "dist"));
    const packed = await succeed("npm", ["pack", "./dist", "--offline", "--silent"], work);
    mkdirSync(directory, { recursive: true });
    cpSync(join(work, packed), join(directory, packed));
    return packed;
  });
  // Without a package.json of its own, npm would install into the nearest directory above that has one.
  const manifest = join(directory, "package.json");
  if (!existsSync(manifest)) writeFileSync(manifest, '{\n  "private": true\n}\n');
  const manager = packageManagerOf(directory);
  await succeed(manager, ["add", "-D", `./${archive}`], directory);
  if (installedPackage(directory) === undefined)
    throw new Error(
      `${manager} has not installed ${archive} in node_modules; it must include devDependencies, so unset NODE_ENV=production and run the command again`,
    );
  return { archive, earlier: globSync("quorum-*.tgz", { cwd: directory }).filter((name) => name !== archive) };
}

async function succeed(manager: string, args: readonly string[], cwd: string): Promise<string> {
  const { code, stdout, stderr } = await runPackageManager(manager, args, cwd);
  if (code !== 0) throw new Error(`${manager} ${args.join(" ")} failed in ${cwd}:\n${stdout}${stderr}`);
  return stdout.trim();
}

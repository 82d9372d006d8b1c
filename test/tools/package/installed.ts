import { cpSync, globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { onTestFinished } from "vitest";
import { run } from "../../../src/system/run.ts";
import { packageArchive } from "../../support/package-archive.ts";
import { UserRepository } from "../../support/user-repository.ts";

export const root = join(import.meta.dirname, "../../..");

export const readJson = <Value>(...path: string[]) => JSON.parse(readFileSync(join(...path), "utf8")) as Value;

/** A directory with the examples and the packed library, whose dependencies are those of this checkout. */
export interface Installed {
  readonly directory: string;
  /** The package's directory. */
  readonly library: string;
  readonly remove: () => void;
}

interface Manifest {
  readonly dependencies: Readonly<Record<string, string>>;
  readonly peerDependencies: Readonly<Record<string, string>>;
}

export async function installLibrary(): Promise<Installed> {
  const directory = mkdtempSync(join(tmpdir(), "library-"));
  const archive = await packageArchive();
  cpSync(join(root, "examples"), directory, { recursive: true });
  const library = join(directory, "node_modules", "quorum");
  mkdirSync(library, { recursive: true });
  await run("tar", ["-xzf", archive, "-C", library, "--strip-components=1"]);
  const { dependencies, peerDependencies } = readJson<Manifest>(library, "package.json");
  for (const name of Object.keys({ ...dependencies, ...peerDependencies })) {
    mkdirSync(dirname(join(directory, "node_modules", name)), { recursive: true });
    symlinkSync(join(root, "node_modules", name), join(directory, "node_modules", name));
  }
  return { directory, library, remove: () => rmSync(directory, { recursive: true, force: true }) };
}

/** A repository with the package in `place`, no cluster in its kubeconfig, and no registry within reach. */
export async function repositoryWith(installed: Installed, name: string, files: Record<string, string>, place = ".") {
  const user = new UserRepository(name, {
    [`${place}/package.json`]: "{}",
    [`${place}/package-lock.json`]: "{}",
    ...files,
  });
  onTestFinished(() => user.remove());
  symlinkSync(join(installed.directory, "node_modules"), join(user.directory, place, "node_modules"));
  user.env = {
    KUBECONFIG: "/dev/null",
    HTTPS_PROXY: "http://127.0.0.1:1",
    QUORUM: join(installed.library, "src/cli/launch.js"),
  };
  await user.shell("git init --quiet && echo node_modules > .git/info/exclude");
  return user;
}

/** The manifests that `render` has written to a directory, by file. */
export const rendered = (directory: string) =>
  Object.fromEntries(
    globSync("**/*.yaml", { cwd: directory }).map((file) => [file, readFileSync(join(directory, file), "utf8")]),
  );

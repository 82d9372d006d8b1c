import { chmodSync, existsSync, renameSync } from "node:fs";
import { join } from "node:path";
import { lastLines } from "../../system/process.ts";
import { tryRun } from "../../system/run.ts";
import { findProgram } from "../packages.ts";
import { inTemporaryDirectory } from "../../system/files.ts";

const clients = ["micromamba", "mamba", "conda"];

/**
 * Installs binaries of conda-forge's packages in a directory, with the client on this machine.
 *
 * @param version of all packages, without v
 * @returns why they are not available; the directory is then unchanged
 */
export async function fetchFromCondaForge(
  packages: readonly string[],
  version: string,
  programs: readonly string[],
  directory: string,
): Promise<string | undefined> {
  const client = clients.map((name) => findProgram(name)).find((path) => path !== undefined);
  if (client === undefined) return `none of ${clients.join(", ")} is on the PATH`;
  return inTemporaryDirectory(join(directory, ".conda-"), async (work) => {
    const environment = join(work, "environment");
    // Leave nothing in the user's package cache.
    const env = { CONDA_PKGS_DIRS: join(work, "packages"), MAMBA_ROOT_PREFIX: join(work, "root") };
    const desired = packages.map((name) => `${name}=${version}`);
    const args = ["create", "--yes", "--quiet", "--prefix", environment, "--override-channels"];
    const result = await tryRun(client, [...args, "--channel", "conda-forge", ...desired], { env });
    // With --quiet, micromamba may fail without a word.
    const [reason = `${desired.join(", ")} could not be installed`] = lastLines(result.stderr || result.stdout, 1);
    if (result.code !== 0) return `conda-forge: ${reason}`;
    const installed = (program: string) => join(environment, "bin", program);
    const missing = programs.filter((program) => !existsSync(installed(program)));
    if (missing.length > 0) return `conda-forge's ${packages.join(", ")} ${version} lack ${missing.join(", ")}`;
    for (const program of programs) {
      chmodSync(installed(program), 0o755);
      renameSync(installed(program), join(directory, program));
    }
    return undefined;
  });
}

import { existsSync } from "node:fs";
import { dockerSocket, startDocker } from "./docker.ts";
import { findProgram } from "./packages.ts";
import { tryRun } from "../system/run.ts";
import { binaryPath, ensureProgram, type ToolchainPartName, parts } from "./toolchain/index.ts";

/** Docker's CLI, or Podman's, which accepts the same commands. */
export const dockerProgram = (find = findProgram): string | undefined => find("docker") ?? find("podman");

/**
 * The path of a binary: from PATH, else from quorum's own components, which are downloaded or built on first use.
 * @throws with the binary's name and how to install it
 */
export async function toolPath(name: string): Promise<string> {
  const part = (Object.keys(parts) as ToolchainPartName[]).find((key) => name in parts[key].binaries);
  if (part !== undefined && existsSync(binaryPath(part, name))) return binaryPath(part, name);
  const found = name === "docker" ? dockerProgram() : findProgram(name);
  if (found !== undefined) return found;
  if (part === undefined) throw new Error(`${name} was not found on the PATH; install it`);
  return ensureProgram(part, name, (line) => console.error(line)).catch((error: unknown) => {
    throw new Error(`${name} was not found on the PATH; install it (${(error as Error).message})`, { cause: error });
  });
}

/** DOCKER_HOST of the daemon that quorum starts if there is no other. */
export const ownDockerHost = `unix://${dockerSocket}`;

let dockerHostFound: Promise<string | undefined> | undefined;

/**
 * The Docker daemon to use, as a value of DOCKER_HOST; undefined if the Docker CLI's own setting works. As root on
 * Linux, quorum starts its own daemon if there is none.
 * @throws if there is none and none can be started
 */
export function dockerHost(): Promise<string | undefined> {
  return (dockerHostFound ??= findDockerHost());
}

async function findDockerHost(): Promise<string | undefined> {
  const running = await runningDocker(await toolPath("docker"));
  if (running !== undefined) return running.host;
  if (process.platform !== "linux" || process.getuid?.() !== 0 || findProgram("dockerd") === undefined) {
    throw new Error(
      "no Docker daemon is running, and none can be started here; start Docker (docker version must show a server), then run the command again",
    );
  }
  await startDocker();
  return ownDockerHost;
}

/** A Docker daemon that is already running, preferring the machine's over quorum's; undefined if there is none. */
export async function runningDocker(
  docker: string | undefined = dockerProgram(),
): Promise<{ readonly path: string; readonly host: string | undefined } | undefined> {
  if (docker === undefined) return undefined;
  for (const host of [undefined, ...(existsSync(dockerSocket) ? [ownDockerHost] : [])]) {
    const env: Record<string, string> = host === undefined ? {} : { DOCKER_HOST: host };
    const answer = await tryRun(docker, ["version", "--format", "{{.Server.Version}}"], { env });
    if (answer.code === 0) return { path: docker, host };
  }
  return undefined;
}

import { existsSync } from "node:fs";
import { join } from "node:path";
import { dockerSocket, startDocker } from "./docker.ts";
import { findProgram } from "./packages.ts";
import { tryRun } from "../system/run.ts";
import { cacheDir, ensureDir } from "../system/paths.ts";
import { binaryPath, ensureProgram, fetchFromCondaForge, partVersion } from "./toolchain/index.ts";

/** Docker's CLI, or Podman's, which accepts the same commands. */
export const dockerProgram = (find = findProgram): string | undefined => find("docker") ?? find("podman");

/** The programs that quorum provides if they are not installed: their component, conda-forge's latest package, and their manual. */
const clients = {
  helm: {
    part: "helm",
    conda: { name: "kubernetes-helm", version: "v3.19.0" },
    instructions: "helm.sh/docs/intro/install",
  },
  kubectl: {
    part: "kubernetes",
    conda: { name: "kubernetes-client", version: partVersion("kubernetes", true) },
    instructions: "kubernetes.io/docs/tasks/tools",
  },
} as const;

const downloads = new Map<string, Promise<string>>();

/**
 * The path of a program: the one built for the local cluster, else the one on the PATH, else one that is downloaded on first use.
 *
 * @throws with the program's name and how to install it
 */
export async function toolPath(name: "docker" | keyof typeof clients): Promise<string> {
  if (name === "docker") {
    const docker = dockerProgram();
    if (docker === undefined) throw new Error("docker was not found on the PATH; install it");
    return docker;
  }
  const { part, conda, instructions } = clients[name];
  const installed = existsSync(binaryPath(part, name)) ? binaryPath(part, name) : findProgram(name);
  if (installed !== undefined) return installed;
  const download = downloads.get(name) ?? ensureProgram(part, name, conda, (line) => console.error(line));
  downloads.set(name, download);
  return download.catch((error: unknown) => {
    throw new Error(
      `${name} was not found on the PATH, and ${(error as Error).message}; install it (${instructions})`,
      {
        cause: error,
      },
    );
  });
}

/**
 * The path of a program on the PATH, else of conda-forge's release, which is downloaded on first use.
 *
 * @param problem the message if that fails too, for its reason
 */
async function packagedProgram(
  name: string,
  version: string,
  log: (line: string) => void,
  problem: (reason: string) => string,
): Promise<string> {
  const directory = ensureDir(join(cacheDir, "tools", `${name}-${version}`));
  const path = findProgram(name) ?? join(directory, name);
  if (existsSync(path)) return path;
  const missing = await fetchFromCondaForge([name], version, [name], directory);
  if (missing !== undefined) throw new Error(problem(missing));
  log(`${name.replace(/^docker-/, "")} ${version} downloaded from conda-forge`);
  return path;
}

/** buildx as a program of its own, for a Docker without that plugin. @throws with how to install it */
export function buildxProgram(log: (line: string) => void): Promise<string> {
  const problem = (reason: string): string =>
    `this build needs BuildKit, but Docker has no plugin buildx, and ${reason}; install it (docs.docker.com/go/buildx)`;
  return packagedProgram("docker-buildx", "0.34.1", log, problem);
}

/** The vulnerability scanner. @throws with how to install it */
export function grypeProgram(log: (line: string) => void): Promise<string> {
  const problem = (reason: string): string =>
    `grype was not found on the PATH, and ${reason}; install it with brew install grype, or see github.com/anchore/grype`;
  return packagedProgram("grype", "0.110.0", log, problem);
}

/** Docker for builds. */
export async function dockerForBuilds(): Promise<{
  path: string;
  host: string | undefined;
  network: string | undefined;
}> {
  const host = await dockerHost();
  // quorum's own Docker daemon has no bridge: without the machine's network no build could reach a package registry.
  return { path: await toolPath("docker"), host, network: host === ownDockerHost ? "host" : undefined };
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
    const response = await tryRun(docker, ["version", "--format", "{{.Server.Version}}"], { env });
    if (response.code === 0) return { path: docker, host };
  }
  return undefined;
}

import { existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import { unreachableReason } from "../oci/reach.ts";
import { findProgram } from "./packages.ts";
import { ensureDir, removeIfEmpty, socketDir, stateDir } from "../system/paths.ts";
import { tryRun } from "../system/run.ts";
import { registryPort } from "./local-registry.ts";
import { startService, stopService } from "./background-service.ts";
import { registryRuns } from "./cluster-project.ts";

export const dockerSocket = join(socketDir, "docker.sock");

/** Directories that a Docker daemon always uses, regardless of its options. */
const sharedDirectories = ["/run/docker", "/run/containerd"];

/** If Docker Hub is unreachable, builds use the base images in the local registry. */
async function mirrorOptions(): Promise<string[]> {
  if (!registryRuns() || (await unreachableReason("docker.io")) === undefined) return [];
  await (await import("./build-bases.ts")).tagBases();
  return [`--registry-mirror=http://127.0.0.1:${registryPort}`];
}

/**
 * Starts a private Docker daemon without a bridge or packet filter rules, so builds use the machine's network.
 * Directories that it would share with another daemon are replaced by empty ones, and its mounts are removed when it exits.
 */
export async function startDocker(): Promise<void> {
  ensureDir(socketDir, 0o700);
  sharedDirectories.forEach((directory) => ensureDir(directory));
  const alone = `${sharedDirectories.map((directory) => `mount -t tmpfs tmpfs ${directory}`).join(" && ")} && exec "$@"`;
  await startService({
    name: "docker",
    command: "unshare",
    args: [
      ...["--mount", "--propagation", "private", "/bin/sh", "-c", alone, "sh"],
      findProgram("dockerd") ?? "dockerd",
      `--host=unix://${dockerSocket}`,
      `--data-root=${ensureDir(join(stateDir, "docker"))}`,
      `--exec-root=${join(socketDir, "docker")}`,
      `--pidfile=${join(socketDir, "docker.pid")}`,
      "--bridge=none",
      "--iptables=false",
      "--ip6tables=false",
      ...(await mirrorOptions()),
    ],
    ready: async () =>
      existsSync(dockerSocket) &&
      (
        await tryRun("docker", ["version", "--format", "{{.Server.Version}}"], {
          env: { DOCKER_HOST: `unix://${dockerSocket}` },
        })
      ).code === 0,
  });
}

/** Stops the daemon and removes its files, except for directories that are in use. */
export async function removeDocker(): Promise<void> {
  await stopService("docker");
  rmSync(socketDir, { recursive: true, force: true });
  rmSync(join(stateDir, "docker"), { recursive: true, force: true });
  sharedDirectories.forEach(removeIfEmpty);
}

import { spawnSync } from "node:child_process";
import { existsSync, realpathSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { attempt, parseJson } from "../plan/util/index.ts";
import { dockerProgram } from "./tools.ts";

/** Set beside a DOCKER_HOST that only stands for the user's Docker context. */
export const contextVariable = "QUORUM_DOCKER_HOST_IS_CONTEXT";

interface DockerContext {
  readonly Name?: string;
  readonly Endpoints?: { readonly docker?: { readonly Host?: string } };
  readonly TLSMaterial?: { readonly docker?: readonly string[] };
}

/** Where Pulumi's Docker provider looks without DOCKER_HOST, in its order. */
const providerSockets = (): string[] => [
  "/var/run/docker.sock",
  ...["run", "desktop"].map((directory) => join(homedir(), ".docker", directory, "docker.sock")),
];

/**
 * The daemon of the user's Docker context, if Pulumi's Docker provider would miss it: that knows no contexts. No daemon is asked.
 *
 * @returns no `host` if a DOCKER_HOST would not do: for Podman, which has no BuildKit, and for a context with certificates
 */
export function missedDaemon(sockets: readonly string[] = providerSockets()): { readonly host?: string } | undefined {
  const docker = dockerProgram();
  if (process.env["DOCKER_HOST"] || docker === undefined) return undefined;
  const { stdout } = spawnSync(docker, ["context", "inspect"], { encoding: "utf8" });
  const context = attempt(() => (parseJson(stdout, "Docker's context") as readonly DockerContext[])[0]);
  const host = context?.Endpoints?.docker?.Host;
  if (host === undefined || host.includes("podman") || context?.TLSMaterial?.docker !== undefined) return {};
  // On Windows, Docker Desktop serves the default pipe too.
  if (context?.Name === "default" || host.startsWith("npipe:")) return undefined;
  const [own, found] = [host.replace(/^unix:\/\//, ""), sockets.find((socket) => existsSync(socket))];
  const isFound =
    found === undefined ? sockets.includes(own) : realpathSync(found) === attempt(() => realpathSync(own));
  return isFound ? undefined : { host };
}

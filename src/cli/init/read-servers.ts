import dns from "node:dns/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { notedOwner, ownerKey } from "../../config/owner-note.ts";
import { parseConfig } from "../../config/parse.ts";
import { newestEdition } from "../../config/schema/editions.ts";
import { type HostAddress, Ssh, SshLoginError } from "../../engine/hosts/ssh.ts";
import { readProjectFile } from "../../engine/stack-file/entry-point.ts";
import { workspace } from "../../engine/stack-file/load-stack.ts";
import { type ClusterChoice, withCluster } from "../../import/stack/cluster-choice.ts";
import { parseDomains } from "../../import/stack/domains.ts";
import { type Server, serversSection } from "../../import/stack/servers.ts";
import { planControlPlane } from "../../plan/control-plane/index.ts";
import { oneProblem, type Problem, refuse, valueAt } from "../../plan/util/index.ts";
import { inTemporaryDirectory } from "../../system/files.ts";
import { describeHost } from "../control-plane/describe-host.ts";
import { refuseOtherStacks } from "../control-plane/other-stacks.ts";
import { hostNeeds, refuseUnfitHosts } from "../control-plane/prepare-hosts.ts";
import type { Options } from "../options/options.ts";
import type { Log } from "../output.ts";
import { sshTarget } from "./ssh-target.ts";

const architectures: Readonly<Record<string, Server["architecture"]>> = { x86_64: "amd64", aarch64: "arm64" };

/** @throws if `--host` or `--domain` does not go with the other options */
export function checkServerOptions({ host, domain, context, local }: Options): void {
  if (host === undefined && domain !== undefined)
    throw new Error("--domain is for a stack on your own servers; add --host USER@ADDRESS, or remove it");
  if (host !== undefined && (context ?? local) !== undefined)
    throw new Error("--host creates a cluster on that server; remove it, or --context and --local");
  parseDomains(domain ?? []);
}

/**
 * Reads the servers of `--host`, and runs the checks of `up` on them. Changes nothing there.
 *
 * @throws with each server that refuses the login, or cannot be part of the cluster
 */
export async function readServers(
  stack: string,
  { host = [], domain = [], registry }: Options,
  log: Log,
): Promise<ClusterChoice> {
  const domains = parseDomains(domain);
  const targets = await Promise.all(host.map(async (typed) => ({ typed, login: await sshTarget(typed) })));
  if (new Set(targets.map(({ login }) => JSON.stringify({ ...login, host: "" }))).size > 1)
    throw new Error(
      `--host is ${host.join(", ")}, but the servers of a stack have one SSH user, port and jump host; use the same for all`,
    );
  // A host key that an earlier attempt has seen must not lock out a server that was reinstalled since.
  const found = await inTemporaryDirectory(join(tmpdir(), "quorum-servers-"), async (stateDir) => {
    using ssh = new Ssh({ ...workspace, stateDir });
    return await Promise.all(targets.map(({ typed, login }) => readServer(ssh, typed, login)));
  });
  refuse(`stack ${stack}`, found.filter((result) => Array.isArray(result)).flat());
  const servers = found.flatMap((result) => (Array.isArray(result) ? [] : [result]));
  const section = serversSection(`${String(readProjectFile(workspace).name)}-${stack}`, servers);
  const platforms = [...new Set(servers.map(({ architecture }) => `linux/${architecture}`))];
  const choice = { context: "", controlPlane: section, registry, hasRegistry: true, platforms, domains };
  const config = parseConfig({ edition: newestEdition, ...withCluster({}, choice) });
  const { controlPlane } = config;
  if (controlPlane.mode !== "kubeadm") return choice;
  const written = valueAt(readProjectFile(workspace), ["config", ownerKey]);
  const owner = typeof written === "string" ? written : notedOwner(workspace.root);
  await refuseOtherStacks(controlPlane, { name: stack, owner }, true);
  await refuseUnfitHosts({ workspace, controlPlane, log }, planControlPlane(controlPlane), hostNeeds(config));
  return choice;
}

async function readServer(ssh: Ssh, typed: string, login: HostAddress): Promise<Server | Problem[]> {
  const problem = (rule: string, fix: string): Problem[] => oneProblem("--host", { value: typed, rule, fix });
  try {
    const { size, machine, addresses, hostKey } = await describeHost(ssh, login);
    const architecture = architectures[machine];
    if (architecture === undefined)
      return problem(`its architecture is ${machine}`, "use a server with x86_64 or aarch64");
    if (size === undefined || addresses.length === 0)
      return problem(
        "it reports no IPv4 address or no size",
        "use a server with IPv4, and Debian 12, Ubuntu 24.04 or later",
      );
    // Only a jump host may be able to resolve the name.
    const { address: reachedAt } = await dns.lookup(login.host, { family: 4 }).catch(() => ({ address: login.host }));
    return { ...size, login, reachedAt, architecture, addresses, hostKey };
  } catch (error) {
    if (!(error instanceof SshLoginError)) throw error;
    const { rule, optionFix = "start the server and its sshd, or correct the address" } = error.details;
    return problem(`port ${login.port} of ${login.host} ${rule}`, optionFix);
  }
}

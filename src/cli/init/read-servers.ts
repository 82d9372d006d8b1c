import dns from "node:dns/promises";
import { isIPv4, isIPv6 } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { notedOwner, ownerKey } from "../../config/owner-note.ts";
import { type Config, parseConfig } from "../../config/parse.ts";
import { newestEdition } from "../../config/schema/editions.ts";
import { type HostAddress, Ssh, SshLoginError } from "../../engine/hosts/ssh.ts";
import { rememberRoutes, type SshRoute } from "../../engine/hosts/ssh-routes.ts";
import { readProjectFile } from "../../program/project/entry-point.ts";
import { workspace } from "../../engine/stack-file/load-stack.ts";
import { type ClusterChoice, withCluster } from "../../import/stack/cluster-choice.ts";
import { type Domain, parseDomains } from "../../import/stack/domains.ts";
import { type Server, serversSection } from "../../import/stack/servers.ts";
import { planControlPlane } from "../../plan/control-plane/index.ts";
import { InputError, oneProblem, type Problem, problemAt, refuse, valueAt } from "../../plan/util/index.ts";
import { inTemporaryDirectory } from "../../system/files.ts";
import { describeHost } from "../../operations/hosts/describe-host.ts";
import { refuseOtherStacks } from "../../operations/hosts/other-stacks.ts";
import { hostNeeds, refuseUnfitHosts } from "../../operations/hosts/prepare-hosts.ts";
import type { Options } from "../options/options.ts";
import type { Log } from "../../system/output.ts";
import { type SshTarget, sshTarget } from "./ssh-target.ts";
import { type Offer, stackTitle } from "../../plan/platform/index.ts";
import { parseOffer } from "../../program/cluster/read-offer.ts";
import { loginHosts } from "../../config/tenant.ts";
import { runOn } from "../../operations/hosts/run-operation.ts";
import { offerScript } from "../../plan/control-plane/steps/index.ts";

const architectures: Readonly<Record<string, Server["architecture"]>> = { x86_64: "amd64", aarch64: "arm64" };

/** @throws if `--host` or `--domain` does not go with the other options */
export function checkServerOptions({ host, domain, context, local }: Options, extendsStack = false): void {
  if (host === undefined && domain !== undefined && !extendsStack)
    throw new Error("--domain is for a stack on your own servers; add --host USER@ADDRESS, or remove it");
  if (host !== undefined && (context ?? local) !== undefined)
    throw new Error("--host creates a cluster on that server; remove it, or --context and --local");
  parseDomains(domain ?? []);
}

/**
 * Reads the servers of `--host`, and runs the checks of `up` on them, unless they have an owner that takes tenants. Changes nothing there.
 *
 * @throws with each server that refuses the login, or cannot be part of the cluster
 */
export async function readServers(
  stack: string,
  { host = [], domain = [], registry }: Options,
  log: Log,
): Promise<ClusterChoice> {
  const domains = parseDomains(domain);
  const targets = await Promise.all(host.map(async (typed) => ({ typed, ...(await sshTarget(typed)) })));
  if (new Set(targets.map(({ login }) => JSON.stringify({ ...login, host: "" }))).size > 1)
    throw new Error(
      `--host is ${host.join(", ")}, but the servers of a stack have one SSH user, port and jump host; use the same for all`,
    );
  // A host key that an earlier attempt has seen must not lock out a server that was reinstalled since.
  const found = await inTemporaryDirectory(join(tmpdir(), "quorum-servers-"), async (stateDir) => {
    using ssh = new Ssh({ ...workspace, stateDir });
    for (const target of targets)
      rememberRoutes({ ...workspace, stateDir }, target.login.host, routesTo(target.login.host, target).toReversed());
    return await Promise.all(targets.map((target) => readServer(ssh, target.typed, target)));
  });
  refuse(`stack ${stack}`, found.filter((result) => Array.isArray(result)).flat());
  const servers = found.flatMap((result) => (Array.isArray(result) ? [] : [result]));
  const section = serversSection(`${String(readProjectFile(workspace).name)}-${stack}`, servers);
  const platforms = [...new Set(servers.map(({ architecture }) => `linux/${architecture}`))];
  const serversMiB = servers.map(({ memoryMiB }) => memoryMiB);
  const written = valueAt(readProjectFile(workspace), ["config", ownerKey]);
  const owner = typeof written === "string" ? written : notedOwner(workspace.root);
  const owned = servers.find(({ cluster }) => cluster !== undefined)?.cluster;
  if (owned !== undefined && (owned.offer.stack !== stack || owned.offer.owner !== owner)) {
    refuseUnfitOwner(owned, servers, domains);
    log(`stack ${stack} shares the cluster of ${stackTitle(owned.offer)}`);
    const login = { ssh: valueAt(section, ["ssh"]), hosts: loginHosts(valueAt(section, ["hosts"])) };
    return {
      ...owned,
      login,
      registry,
      hasRegistry: (registry ?? owned.offer.registry) !== undefined,
      platforms,
      serversMiB,
      domains,
    };
  }
  const choice = { context: "", controlPlane: section, registry, hasRegistry: true, platforms, serversMiB, domains };
  const config = parseChoice(stack, choice, host);
  const { controlPlane } = config;
  if (controlPlane.mode !== "kubeadm") return choice;
  await refuseOtherStacks(controlPlane, { name: stack, owner }, true);
  const needs = { ...hostNeeds(config), isNewStack: true };
  await refuseUnfitHosts({ workspace, controlPlane, log }, planControlPlane(controlPlane), needs);
  return choice;
}

/** A cluster whose owner takes tenants. */
interface OwnedCluster {
  readonly context: string;
  readonly offer: Offer;
}

type FoundServer = Server & { readonly cluster: OwnedCluster | undefined };

function refuseUnfitOwner(
  { context, offer }: OwnedCluster,
  servers: readonly FoundServer[],
  [domain]: readonly Domain[],
): void {
  const other = servers.find(({ cluster }) => cluster?.context !== context);
  if (other !== undefined)
    throw new Error(
      `--host has a server of ${stackTitle(offer)}, but ${other.reachedAt} is none of its control-plane hosts; remove one of them`,
    );
  if (domain !== undefined && offer.ingress?.issuer === undefined)
    throw new Error(
      `--domain is ${domain.hostname}, but ${stackTitle(offer)}, which owns this server, issues no certificates; add quorum:ingress with controller: traefik and acme there, or remove --domain`,
    );
}

async function readOwner(ssh: Ssh, login: HostAddress): Promise<OwnedCluster | undefined> {
  const { code, stdout } = await runOn(ssh, login, offerScript());
  const [context = "", ...object] = stdout.split("\n");
  const offer = code === 0 ? parseOffer(object.join("\n")) : undefined;
  return offer && { context, offer };
}

/** @throws with the problems as those of `--host`, as there is no stack file in which to fix them */
function parseChoice(stack: string, choice: ClusterChoice, hosts: readonly string[]): Config {
  try {
    return parseConfig({ edition: newestEdition, ...withCluster({}, choice) });
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    const problems = error.problems.map((problem) => {
      const { key, value, rule = problem.text } = problem;
      const [, number, size] = /\.server-(\d+)\.(cpus|memoryMiB|diskGiB)$/.exec(key) ?? [];
      if (size !== undefined)
        return problemAt(`--host ${hosts[Number(number) - 1] ?? ""}: its ${size}`, {
          value,
          rule,
          fix: "use a larger server",
        });
      const fix = "name one or three servers, and add others to the stack file later";
      return key === "quorum:controlPlane.hosts" ? problemAt("--host", { value, rule, fix }) : problem;
    });
    throw new InputError(`stack ${stack}`, problems);
  }
}

/** The alias with the stack file's address and bastion, and then exactly as ssh uses it. */
function routesTo(address: string, { alias, login }: SshTarget): SshRoute[] {
  const isSame = login.host === address && login.bastion === undefined;
  return isSame ? [{ alias }] : [{ alias }, { alias, hostName: login.host }];
}

async function readServer(ssh: Ssh, typed: string, target: SshTarget): Promise<FoundServer | Problem[]> {
  const { login } = target;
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
    const { address } = await dns.lookup(login.host, { family: 4 }).catch(() => ({ address: login.host }));
    // A jump host may be able to resolve the name. One that only a ProxyCommand knows is of no use in a stack file.
    const isShared = isIPv4(address) || (login.bastion !== undefined && !isIPv6(address));
    const reachedAt = isShared ? address : (addresses[0] ?? address);
    rememberRoutes(workspace, reachedAt, routesTo(reachedAt, target));
    return { ...size, login, reachedAt, architecture, addresses, hostKey, cluster: await readOwner(ssh, login) };
  } catch (error) {
    if (!(error instanceof SshLoginError)) throw error;
    const { rule, optionFix = "start the server and its sshd, or correct the address" } = error.details;
    return problem(`port ${login.port} of ${login.host} ${rule}`, optionFix);
  }
}

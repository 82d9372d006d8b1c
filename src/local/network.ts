import { createHash } from "node:crypto";
import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { parseJson } from "../plan/util/index.ts";
import type { HostNetwork, LocalHost } from "./hosts.ts";
import { removeIfEmpty, projectRoot } from "../system/paths.ts";
import { registryPort } from "./local-registry.ts";
import { run, tryRun } from "../system/run.ts";
import { anyServiceRuns } from "./background-service.ts";
import { bridge } from "./cluster-project.ts";

const bridgePrefix = 24;
const namespaces = "/run/netns";
const networkNamespace = (name: string) => `quorum-${name}`;

/** Path of a host's network namespace. */
export const namespaceFile = (name: string) => join(namespaces, networkNamespace(name));

/** The machine's end of the host's link; the other end is the host's eth0. Link names are limited to 15 bytes. */
const linkName = (name: string) => `quorum-${createHash("sha256").update(name).digest("hex").slice(0, 8)}`;

/**
 * A MAC address that stays the same when the link of an IP address is created again: neighbours cache the old one for
 * up to 45 s. A bridge without a fixed one takes the address of any port, and changes it as hosts come and go.
 */
function hardwareAddress(of: string): string {
  // The first byte marks the address as unicast and locally administered.
  return `02${createHash("sha256").update(of).digest("hex").slice(0, 10)}`.replace(/..(?=.)/g, "$&:");
}

/** The checkout that a link belongs to, from the link's alias. Undefined if the link does not exist. */
async function ownerOf(link: string): Promise<string | undefined> {
  const response = await tryRun("ip", ["-json", "-details", "link", "show", link]);
  if (response.code !== 0) return undefined;
  return (parseJson(response.stdout, "the output of ip") as { ifalias?: string }[])[0]?.ifalias ?? "";
}

const isOtherCheckout = (owner: string | undefined): owner is string =>
  owner !== undefined && owner !== "" && owner !== projectRoot && anyServiceRuns(join(owner, ".quorum"));

/** The other checkout whose hosts run on this machine, if there is one. */
export async function otherCheckout(): Promise<string | undefined> {
  const owner = await ownerOf(bridge);
  return isOtherCheckout(owner) ? owner : undefined;
}

/**
 * Whether another checkout runs a host with this name: links, network namespaces and cgroups are named after the host
 * only, so those that exist here may belong to another checkout.
 */
export async function isForeign(name: string): Promise<boolean> {
  const owner = await ownerOf(linkName(name));
  // A link whose creation was interrupted has no owner; use the bridge's.
  return owner === undefined || owner === "" ? (await otherCheckout()) !== undefined : isOtherCheckout(owner);
}

/** Adopts a bridge whose checkout no longer exists or runs no hosts. @throws if another checkout's hosts use it */
export async function refuseForeignBridge(): Promise<void> {
  const owner = await ownerOf(bridge);
  if (owner === undefined || owner === projectRoot) return;
  if (isOtherCheckout(owner)) {
    throw new Error(
      `the local hosts of this machine belong to another project, ${owner}; deploy to its cluster with a stack of npx quorum new, or run \`npx quorum local reset\` there first, which deletes its cluster with all volumes`,
    );
  }
  // Its checkout is not using it: the remains of its hosts are removed when hosts with their names start, or by its own reset.
  await run("ip", ["link", "delete", bridge]);
}

/**
 * Traffic that must pass regardless of the machine's own firewall: Docker sets the policy of FORWARD to DROP, ufw that
 * of INPUT. Hosts pull images from the machine and send it DNS queries. No server responds to those, but they are
 * rejected immediately only if the firewall accepts the packet.
 */
const rules = [
  ["FORWARD", "-i", bridge, "-o", bridge],
  ["INPUT", "-i", bridge, "-p", "tcp", "--dport", `${registryPort}`],
  ["INPUT", "-i", bridge, "-p", "udp", "--dport", "53"],
].map((rule) => [...rule, "-j", "ACCEPT", "-m", "comment", "--comment", "quorum local hosts"]);

export async function ensureBridge(network: HostNetwork): Promise<void> {
  await refuseForeignBridge();
  if ((await ownerOf(bridge)) === undefined) {
    await run("ip", ["link", "add", bridge, "address", hardwareAddress(bridge), "type", "bridge"]);
    await run("ip", ["link", "set", bridge, "alias", projectRoot]);
    await run("ip", ["address", "add", `${network.gateway}/${bridgePrefix}`, "dev", bridge]);
  }
  await run("ip", ["link", "set", bridge, "up"]);
  for (const rule of rules) {
    if ((await tryRun("iptables", ["-w", "-C", ...rule])).code !== 0) await run("iptables", ["-w", "-I", ...rule]);
  }
}

/**
 * quorum's rules only open iptables. A firewall with its own tables, such as firewalld, would make image pulls hang.
 * @throws with the traffic that it must allow
 */
export async function refuseFirewall(name: string, { gateway }: HostNetwork): Promise<void> {
  const connect = `exec 3<>/dev/tcp/${gateway}/${registryPort}`;
  const result = await tryRun("nsenter", [`--net=${namespaceFile(name)}`, "timeout", "5", "bash", "-c", connect]);
  if (result.code === 0) return;
  throw new Error(
    `host ${name} cannot connect to the registry at ${gateway}:${registryPort}: this machine's firewall blocks it; allow TCP port ${registryPort} and UDP port 53 from ${bridge} (with firewalld: firewall-cmd --zone=trusted --add-interface=${bridge}), then run the command again`,
  );
}

/** Removes the bridge and the rules that this checkout's hosts shared. */
export async function removeBridge(): Promise<void> {
  if ((await ownerOf(bridge)) === projectRoot) {
    for (const rule of rules) await tryRun("iptables", ["-w", "-D", ...rule]);
    await run("ip", ["link", "delete", bridge]);
  }
  // `ip netns` keeps its directory mounted; remove it with the last namespace.
  if (existsSync(namespaces) && readdirSync(namespaces).length === 0) {
    await tryRun("umount", [namespaces]);
    removeIfEmpty(namespaces);
  }
}

/** Creates the host's network from scratch at each start, so that nothing of an interrupted start remains. */
export async function createHostNetwork(host: LocalHost, network: HostNetwork): Promise<void> {
  const namespace = networkNamespace(host.name);
  const outside = linkName(host.name);
  const inside = "eth0";
  await removeHostNetwork(host.name);
  await run("ip", ["netns", "add", namespace]);
  const within = (...args: string[]) => run("ip", ["-n", namespace, ...args]);
  await within("link", "set", "lo", "up");
  const peer = ["name", inside, "address", hardwareAddress(host.address), "netns", namespace];
  await run("ip", ["link", "add", outside, "type", "veth", "peer", ...peer]);
  await within("address", "add", `${host.address}/${bridgePrefix}`, "dev", inside);
  // Drops packets to Service addresses that kube-proxy does not know; set up before anything can send one. (A bridge without ports: every
  // kernel that can run the hosts supports bridges, but not all support dummy links.)
  await within("link", "add", "services", "type", "bridge");
  await within("link", "set", "services", "up");
  await within("route", "add", network.serviceSubnet, "dev", "services", "src", host.address);
  await within("link", "set", inside, "up");
  await run("ip", ["link", "set", outside, "alias", projectRoot, "master", bridge, "up"]);
}

/** Disconnects the host from the others, like pulling its cable. */
export async function cutLink(name: string): Promise<void> {
  if ((await ownerOf(linkName(name))) !== undefined) await run("ip", ["link", "set", linkName(name), "down"]);
}

export async function removeHostNetwork(name: string): Promise<void> {
  // Delete the link first: a namespace persists for minutes while its broken connections time out.
  if ((await ownerOf(linkName(name))) !== undefined) await run("ip", ["link", "delete", linkName(name)]);
  if (existsSync(namespaceFile(name))) await run("ip", ["netns", "delete", networkNamespace(name)]);
}

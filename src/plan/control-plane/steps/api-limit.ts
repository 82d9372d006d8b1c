import { contains, formatSubnet, lines, overlap, parseAddress, parseSubnet, prelude } from "../../util/index.ts";
import { addressesOf, networkDirectory, type PlannedHost, type StepContext } from "../layout/index.ts";
import { otherStackLines } from "./host-owner.ts";

/** The set of the firewall's table with the ranges that a deployment has yet to make permanent. Only a host that limits the API has it. */
const pending = "api_pending";
const isLimited = `nft list set inet quorum ${pending} >/dev/null 2>&1`;
const flush = `flush set inet quorum ${pending}`;

/** The ports of all API servers and of their load balancer. */
function apiPorts({ settings, plan }: StepContext): number[] {
  const ports = [...plan.apiServers.map(({ ports: { api } }) => api), ...(plan.balancer ? [plan.balancer.port] : [])];
  return [...new Set(ports)].filter((port) => port !== settings.ssh?.port).sort((a, b) => a - b);
}

/** A host that connects to the endpoint may do so from its public address, or from the virtual one. */
function ownRanges({ settings, plan }: StepContext): string[] {
  const addresses = [
    ...Object.values(settings.hosts).flatMap(addressesOf),
    ...(plan.balancer ? [plan.balancer.address] : []),
  ];
  return addresses.map((address) => `${address}/32`);
}

/** Ranges as the elements of a set, in which none may lie within another. */
function elementsOf(ranges: readonly string[]): string {
  const subnets = [...new Set(ranges)].sort().flatMap((range) => parseSubnet(range) ?? []);
  const widest = subnets.filter((own) => !subnets.some((other) => other.prefix < own.prefix && overlap(own, other)));
  return `{ ${widest.map(formatSubnet).join(", ")} }`;
}

/** The declaration of that set. Its elements expire, in case the deployment is killed. */
export function pendingSet({ plan }: StepContext): string[] {
  return plan.apiSourceRanges ? [`set ${pending} { type ipv4_addr; flags interval, timeout; timeout 1h; }`] : [];
}

/** The rules for machines other than hosts and pods. They are refused, also over IPv6, so that a command fails at once. */
export function apiRules(context: StepContext): string[] {
  const { apiSourceRanges } = context.plan;
  if (apiSourceRanges === undefined) return [];
  const toApi = `tcp dport { ${apiPorts(context).join(", ")} }`;
  return [
    `${toApi} ip saddr ${elementsOf([...apiSourceRanges, ...ownRanges(context)])} accept`,
    `${toApi} ip saddr @${pending} accept`,
    `${toApi} reject with tcp reset`,
  ];
}

/** On a host that limits the API: also accepts the clients that the plan allows, until its firewall is loaded again, and prints `admitted`. */
export function admitScript(context: StepContext, host: PlannedHost): string {
  const elements = elementsOf(context.plan.apiSourceRanges ?? ["0.0.0.0/0"]);
  return lines(
    prelude,
    `${isLimited} || exit 0`,
    otherStackLines(context, host),
    `nft '${flush}'`,
    `nft 'add element inet quorum ${pending} ${elements}'`,
    "echo admitted",
  );
}

/** Undoes `admitScript`. */
export const endAdmissionScript: string = lines(prelude, `! ${isLimited} || nft '${flush}'`);

/** Prints the addresses that are connected to a host's API as `client ADDRESS`, and those of its peers as `peer ADDRESS`. */
export function apiClientsScript(context: StepContext): string {
  const ports = apiPorts(context).map((port) => `sport = :${port}`);
  return lines(
    prelude,
    `ss -Htn state established '( ${ports.join(" or ")} )' | awk '{ print "client", $4 }' | sed 's/:[0-9]*$//; s/[][]//g; s/::ffff://'`,
    `awk '{ print $2 "," $5 }' ${networkDirectory}/peers 2>/dev/null | tr , '\\n' | sed 's/^/peer /'`,
  );
}

/**
 * The clients outside the cluster, if the plan allows none of them. A deployment is one of the clients, whatever NAT, proxy or VPN it
 * passes, so it would lose its connection.
 *
 * @param output of `apiClientsScript` on all hosts with an API server
 */
export function shutOutClients(context: StepContext, output: string): string[] {
  const { apiSourceRanges, network } = context.plan;
  if (apiSourceRanges === undefined) return [];
  const printed = (word: string): string[] => output.match(new RegExp(`(?<=^${word} )\\S+`, "gm")) ?? [];
  const isIn = (ranges: readonly string[], client: string): boolean => {
    const address = parseAddress(client);
    return (
      address !== undefined &&
      ranges.flatMap((range) => parseSubnet(range) ?? []).some((range) => contains(range, address))
    );
  };
  const inside = [
    "127.0.0.0/8",
    network.podSubnet,
    ...ownRanges(context),
    ...printed("peer").map((peer) => `${peer}/32`),
  ];
  const clients = [...new Set(printed("client"))].filter((client) => client !== "::1" && !isIn(inside, client));
  return clients.some((client) => isIn(apiSourceRanges, client)) ? [] : clients.sort();
}

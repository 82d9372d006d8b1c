import { type ControlPlanePlan, type PlannedHost, publicAddressOf, internalEndpoint } from "./layout/index.ts";
import type { OpenPort } from "./firewall.ts";
import { isPrivateAddress, parseAddress } from "../util/index.ts";

/** What a plan shows of the stack that runs on its hosts. */
export interface StackOnHosts {
  /** Ports at which every node serves the ingress. */
  readonly ingressPorts: readonly number[];
  /** Ports that the nodes open for services. @default none */
  readonly servicePorts?: readonly OpenPort[];
  /** The table that compares its requests with the hosts; undefined if their sizes are unknown. */
  readonly capacity?: string | undefined;
  readonly hostnames: readonly string[];
  /** Claims whose data is on the disk of one host, which is unknown until a pod has used them. */
  readonly volumes: readonly { readonly claim: string; readonly host?: string | undefined }[];
}

/** A plan resolves no names, so it cannot tell the address of a host whose only public one is behind the name for SSH. */
function recordOf(host: PlannedHost): string {
  const address = publicAddressOf(host);
  const { sshAddress = address } = host;
  const isBehindName = isPrivateAddress(address) && parseAddress(sshAddress) === undefined;
  return isBehindName ? `the public address of ${sshAddress}` : address;
}

/** The A records that the API and the ingress need. */
export function dnsRecords(
  { endpoint, balancer, hosts }: ControlPlanePlan,
  { ingressPorts, hostnames }: StackOnHosts,
): [name: string, addresses: string][] {
  const [api = ""] = endpoint.split(":");
  const servers = hosts.filter(({ role }) => role === "control-plane").map(recordOf);
  const ofApi: [string, string] = [api, balancer?.address ?? `${servers.join(", ")}; or your own load balancer`];
  const ingress =
    ingressPorts.length > 0 ? hosts.map(recordOf).join(", ") : "the load balancer of the ingress controller";
  return [
    ...(parseAddress(api) === undefined && endpoint !== internalEndpoint ? [ofApi] : []),
    ...hostnames.map((name): [string, string] => [name, ingress]),
  ];
}

/** The volumes that are lost with these hosts. */
export function lostVolumes({ hosts }: ControlPlanePlan, { volumes }: StackOnHosts, lost: readonly string[]): string {
  const known = volumes.filter(({ host }) => host !== undefined && lost.includes(host)).map(({ claim }) => claim);
  const runsPods = hosts.some(
    ({ name, schedulable, keepsTaints }) => lost.includes(name) && (schedulable || keepsTaints),
  );
  const open = runsPods && volumes.some(({ host }) => host === undefined) ? ["those placed there (*)"] : [];
  return [...known, ...open].join(", ") || "none";
}

/** The footnote of `lostVolumes`. */
export function volumeNotes({ volumes }: StackOnHosts): string[] {
  const open = volumes.filter(({ host }) => host === undefined).map(({ claim }) => claim);
  if (open.length === 0) return [];
  return [
    `(*) Each of these has its only copy on the host where its pod first runs: ${open.join(", ")}. With a running cluster, this table names them.`,
  ];
}

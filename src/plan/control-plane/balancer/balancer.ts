import {
  apiInstances,
  apiPort,
  type BalancerHost,
  type BalancerPlan,
  balancerPort,
  type BalancerSettings,
  byName,
  type KubeadmSettings,
  type OwnBalancer,
  type Placement,
} from "../layout/index.ts";
import { healthPath } from "../members/index.ts";
import {
  contains,
  formatSubnet,
  list,
  oneProblem,
  parseAddress,
  parseSubnet,
  type Problem,
  problemAt,
} from "../../util/index.ts";

/** Priority of the first host by name. */
const highestPriority = 101;
/**
 * Difference between the highest and the lowest priority. A host waits according to its priority before it takes the address
 * of a failed one, so a larger difference makes it less likely that two take it at once, and neighbours cache the wrong one.
 */
const prioritySpan = 48;
/** Loopback port on which HAProxy reports its own health and the health of this host's API server. */
export const balancerHealthPort = 8404;
/** Port of HAProxy's metrics, on each host's address, like etcd's. */
export const balancerMetricsPort = 8405;
/** Ports that are in use on every control-plane host. */
const takenPorts: Readonly<Record<number, string>> = {
  22: "SSH",
  2379: "etcd's clients",
  2380: "etcd's peers",
  2381: "etcd's metrics",
  [balancerHealthPort]: "HAProxy's own health",
  [balancerMetricsPort]: "HAProxy's figures",
  10248: "the kubelet's health",
  10249: "kube-proxy's metrics",
  10250: "the kubelet",
  10256: "kube-proxy's health",
  10257: "the controller manager",
  10259: "the scheduler",
};
const nodePortRange = { from: 30000, to: 32767 };

const key = "quorum:controlPlane.balancer";

/** The load balancer's settings on a host; undefined if it does not run there. */
export function balancerHost(
  balancer: BalancerPlan | undefined,
  host: { readonly name: string },
): BalancerHost | undefined {
  return balancer?.hosts.find(({ name }) => name === host.name);
}

/** Images of data/images.yaml that the load balancer runs. */
export function balancerImages(balancer: BalancerSettings | undefined): string[] {
  if (balancer?.kind === "haproxy") return ["haproxy", "keepalived"];
  return balancer?.kind === "kube-vip" ? ["kube-vip"] : [];
}

/** The load balancer on the control-plane hosts; undefined if an external one is used. */
export function planBalancer(settings: KubeadmSettings, placements: readonly Placement[]): BalancerPlan | undefined {
  const { balancer, hosts } = settings;
  if (balancer === undefined || balancer.kind === "given") return undefined;
  const serving = placements.filter(({ apiServers }) => apiServers > 0);
  const given = balancer.kind === "haproxy" ? balancer.routerId : undefined;
  const priorityStep = Math.max(1, Math.floor(prioritySpan / Math.max(1, serving.length - 1)));
  return {
    kind: balancer.kind,
    address: balancer.address,
    port: balancerPort(balancer),
    interface: balancer.interface,
    // VRRP has no router 0.
    routerId: given ?? Math.max(1, (parseAddress(balancer.address) ?? 0) % 256),
    readyPath: healthPath(
      "/readyz",
      placements.some(({ events }) => events > 0),
    ),
    metrics: balancer.kind === "haproxy" && settings.metrics,
    hosts: serving.map(({ host }, index) => ({
      name: host,
      address: hosts[host]?.address ?? "",
      priority: highestPriority - index * priorityStep,
    })),
    servers: apiInstances(settings, placements).map(({ host, address, number, ports }) => ({
      name: number === 1 ? host : `${host}.${number}`,
      host,
      address,
      port: ports.api,
    })),
  };
}

/** The load balancer cannot be skipped: without its images the cluster would have no address. */
export function balancerImageProblems(
  balancer: BalancerSettings | undefined,
  unavailable: readonly string[],
): Problem[] {
  const missing = balancerImages(balancer).filter((image) => unavailable.includes(image));
  if (balancer === undefined || missing.length === 0) return [];
  const others = balancer.kind === "kube-vip" ? "haproxy, or to given with an endpoint" : "given with an endpoint";
  return oneProblem(`${key}.kind`, {
    value: balancer.kind,
    rule: `its image ${list(missing)} is unavailable here`,
    fix: `push it to the registry of quorum:images.mirror, or set kind to ${others}`,
  });
}

/** Problems in the load balancer's settings that the schema does not find. */
export function balancerProblems(settings: KubeadmSettings, placements: readonly Placement[]): Problem[] {
  const { balancer } = settings;
  if (balancer === undefined || balancer.kind === "given") return [];
  return [
    ...addressProblems(settings, balancer.address),
    ...portProblems(settings, balancer, placements),
    ...endpointProblems(settings),
  ];
}

function addressProblems(settings: KubeadmSettings, address: string): Problem[] {
  const at = `${key}.address`;
  const owner = byName(settings).find(([, host]) => host.address === address)?.[0];
  const free = "set a free address of the hosts' network";
  if (owner !== undefined) {
    return oneProblem(at, {
      value: address,
      rule: `that is the address of host ${owner}, but a virtual IP must not belong to a host`,
      fix: free,
    });
  }
  const number = parseAddress(address);
  if (number === undefined) return [];
  const [first = 0] = address.split(".").map(Number);
  if (first === 0 || first === 127 || first >= 224)
    return [problemAt(at, { value: address, rule: "it must be a valid host address", fix: free })];
  return (["podSubnet", "serviceSubnet"] as const).flatMap((name): Problem[] => {
    const subnet = parseSubnet(settings.network[name]);
    if (subnet === undefined || !contains(subnet, number)) return [];
    return [problemAt(at, { value: address, rule: `it must be outside ${name} ${formatSubnet(subnet)}`, fix: free })];
  });
}

function portProblems(settings: KubeadmSettings, balancer: OwnBalancer, placements: readonly Placement[]): Problem[] {
  if (balancer.kind !== "haproxy") return [];
  const { port } = balancer;
  const problem = (reason: string): Problem[] =>
    oneProblem(`${key}.port`, { value: port, rule: reason, fix: "set another, for example 8443" });
  if (port === apiPort || apiInstances(settings, placements).some(({ ports }) => ports.api === port))
    return problem(`HAProxy shares its hosts with API servers, which listen on port ${port} of all their addresses`);
  if (port >= nodePortRange.from && port <= nodePortRange.to)
    return problem(`${nodePortRange.from} to ${nodePortRange.to} are for NodePort Services`);
  const holder = takenPorts[port];
  return holder === undefined ? [] : problem(`${holder} uses that port on the same hosts`);
}

function endpointProblems({ endpoint, balancer }: KubeadmSettings): Problem[] {
  if (endpoint === undefined || balancer === undefined || balancer.kind === "given") return [];
  const [host = "", port = ""] = endpoint.split(":");
  const desired = balancerPort(balancer);
  const other = [
    ...(parseAddress(host) !== undefined && host !== balancer.address ? [`its address is ${balancer.address}`] : []),
    ...(Number(port) === desired ? [] : [`its port is ${desired}`]),
  ];
  if (other.length === 0) return [];
  return oneProblem("quorum:controlPlane.endpoint", {
    value: endpoint,
    rule: `it must be the address of the load balancer, and ${list(other)}`,
    fix: `remove it, or set it to ${balancer.address}:${desired} or a DNS name for that address with port ${desired}`,
  });
}

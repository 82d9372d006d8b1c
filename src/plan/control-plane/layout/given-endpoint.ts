import type { OwnBalancer } from "./balancer-settings.ts";
import { apiPort, type KubeadmSettings } from "./host-settings.ts";
import { internalEndpoint } from "./internal-endpoint.ts";

/**
 * host:port of the API where the settings specify it: as `endpoint`, or as the address of a load balancer on the hosts. Hosts with WireGuard
 * may have no network for such an address, and get the internal name. A cluster keeps its plugin, so this default never changes under it.
 */
export function givenEndpoint({ endpoint, balancer, network }: KubeadmSettings): string | undefined {
  if (endpoint !== undefined) return endpoint;
  if (balancer !== undefined && balancer.kind !== "given") return `${balancer.address}:${balancerPort(balancer)}`;
  return network.plugin === "wireguard" ? internalEndpoint : undefined;
}

/** Port of the virtual address. */
export function balancerPort(balancer: OwnBalancer): number {
  return balancer.kind === "haproxy" ? balancer.port : apiPort;
}

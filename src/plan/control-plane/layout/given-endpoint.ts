import type { OwnBalancer } from "./balancer-settings.ts";
import { apiPort, type KubeadmSettings } from "./host-settings.ts";

/** host:port of the API where the settings specify it: as `endpoint`, or as the address of a load balancer on the hosts. */
export function givenEndpoint({ endpoint, balancer }: KubeadmSettings): string | undefined {
  if (endpoint !== undefined || balancer === undefined || balancer.kind === "given") return endpoint;
  return `${balancer.address}:${balancerPort(balancer)}`;
}

/** Port of the virtual address. */
export function balancerPort(balancer: OwnBalancer): number {
  return balancer.kind === "haproxy" ? balancer.port : apiPort;
}

import type { ClusterNetwork } from "./cluster-network.ts";
import { type Connection, type Peer, tcp } from "./peers.ts";

/** Connections for pods that read or write Kubernetes objects. */
export function callsApiServer(from: Peer, network: ClusterNetwork, reason: string): Connection[] {
  const to = { kind: "api-server", addresses: network.apiServers } as const;
  return network.apiPorts.map((port) => tcp(from, to, port, reason));
}

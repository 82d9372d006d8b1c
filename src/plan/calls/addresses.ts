import { parseAddress } from "../util/index.ts";
import { remotePeerOf } from "./calls.ts";
import { type Connection, outboundOf, type OutboundSettings, type Peer, tcp } from "./peers.ts";

export const anyAddress = "0.0.0.0/0";

/** Whether a hostname is that of a Service in the cluster, such as `login.auth.svc`. */
export const isServiceHost = (host: string): boolean => /\.svc(\.|$)/.test(host);

/**
 * Allows a peer to connect to host:port. The addresses behind a hostname are unknown in advance, so the port is open to
 * all of them, unless it belongs to a Service in another namespace.
 */
export function toAddress(from: Peer, address: string, why: string): Connection {
  const at = address.lastIndexOf(":");
  const [host, port] = [address.slice(0, at), Number(address.slice(at + 1))];
  if (parseAddress(host) !== undefined) return tcp(from, { kind: "subnet", subnet: `${host}/32` }, port, why);
  const inside = isServiceHost(host) ? remotePeerOf(host) : undefined;
  if (inside === undefined) return tcp(from, { kind: "subnet", subnet: anyAddress }, port, why);
  // This is the Service's port, but policies match the pods' port.
  const { namespace } = inside;
  return { from, to: { kind: "elsewhere", namespace }, port: undefined, protocol: "TCP", why };
}

/** A TCP port of every address, for a destination whose addresses are unknown. */
export const anyAddressAt = (port: number): OutboundSettings => ({ subnet: anyAddress, port, protocol: "TCP" });

/** Port of a URL. A render's placeholder for a secret URL counts as https. */
export function portOf(url: string): number {
  const { port, protocol } = URL.parse(url) ?? { port: "", protocol: "https:" };
  if (port !== "") return Number(port);
  return protocol === "http:" ? 80 : 443;
}

/** Allows a peer to connect to the server of a URL. @param outbound its addresses, if the stack file has them */
export function toUrl(from: Peer, url: string, outbound: OutboundSettings | undefined, reason: string): Connection[] {
  if (outbound !== undefined) return outboundOf(from, [outbound], reason);
  return [toAddress(from, `${new URL(url).hostname}:${portOf(url)}`, reason)];
}

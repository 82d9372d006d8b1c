import { parseAddress } from "../util/index.ts";
import { elsewhereOf } from "./calls.ts";
import { type Connection, outboundOf, type OutboundSettings, type Party, tcp } from "./peers.ts";

export const anywhere = "0.0.0.0/0";

/**
 * Allows a peer to connect to host:port. The addresses behind a hostname are unknown in advance, so the port is open to
 * all of them, unless it belongs to a Service in another namespace.
 */
export function toAddress(from: Party, address: string, why: string): Connection {
  const at = address.lastIndexOf(":");
  const [host, port] = [address.slice(0, at), Number(address.slice(at + 1))];
  if (parseAddress(host) !== undefined) return tcp(from, { kind: "subnet", subnet: `${host}/32` }, port, why);
  const inside = /\.svc(\.|$)/.test(host) ? elsewhereOf(host) : undefined;
  if (inside === undefined) return tcp(from, { kind: "subnet", subnet: anywhere }, port, why);
  // This is the Service's port, but policies match the pods' port.
  const { namespace } = inside;
  return { from, to: { kind: "elsewhere", namespace }, port: undefined, protocol: "TCP", why };
}

/** A TCP port of every address, for a destination whose addresses are unknown. */
export const anywhereAt = (port: number): OutboundSettings => ({ subnet: anywhere, port, protocol: "TCP" });

/** Port of a URL. A render's placeholder for a secret URL counts as https. */
export function portOf(url: string): number {
  const { port, protocol } = URL.parse(url) ?? { port: "", protocol: "https:" };
  if (port !== "") return Number(port);
  return protocol === "http:" ? 80 : 443;
}

/** Allows a peer to connect to the server of a URL. @param outbound its addresses, if the stack file has them */
export function toUrl(from: Party, url: string, outbound: OutboundSettings | undefined, why: string): Connection[] {
  if (outbound !== undefined) return outboundOf(from, [outbound], why);
  return [toAddress(from, `${new URL(url).hostname}:${portOf(url)}`, why)];
}

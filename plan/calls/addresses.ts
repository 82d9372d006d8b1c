import { parseAddress } from "../texts/index.ts";
import { elsewhereOf } from "./calls.ts";
import { type Connection, type Party, tcp } from "./parties.ts";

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

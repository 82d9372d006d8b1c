import {
  addition,
  type Additions,
  askedOf,
  type Call,
  calleeOf,
  type Connection,
  elsewhereOf,
  isLimited,
  type Party,
  type SecuredPods,
  service,
  tcp,
} from "../calls/index.ts";
import { type AddedService, calledServices } from "../manifests/index.ts";
import { externalConnections, type ExternalHosts } from "./external-connections.ts";
import { type PortedService, portsOf } from "../services/index.ts";

/** All possible callees. */
export interface Callees {
  readonly services: Readonly<Record<string, PortedService & SecuredPods>>;
  readonly mesh?: ExternalHosts | undefined;
  readonly additions?: Additions | undefined;
}

/**
 * Connections from a peer to its callees.
 *
 * @param why configuration key that declares them
 */
export function callsOf(own: Party, calls: readonly Call[], why: string, callees: Callees): Connection[] {
  return calls.flatMap((call): Connection[] => {
    const other = elsewhereOf(call);
    if (other !== undefined) {
      const { port, ...pods } = other;
      return [{ from: own, to: { kind: "elsewhere", ...pods }, port, protocol: "TCP", why }];
    }
    const name = calleeOf(call);
    const callee = callees.services[name];
    // Pods of one service reach each other as peers.
    if (callee !== undefined && own.kind === "service" && own.app === name) return [];
    if (callee !== undefined)
      return portsOf(callee).map(({ port, protocol }) => ({
        ...tcp(own, service(name, callee), port, why),
        protocol,
        ...(isLimited(call) && { asked: askedOf(call) }),
      }));
    const external = callees.mesh?.external?.[name];
    if (external !== undefined) return externalConnections(own, name, external, why);
    const added = calledServices(name, callees.additions ?? {});
    if (added.length === 0) throw new Error(`${why} refers to ${name}, which is not declared`);
    // The endpoints of a Service without a selector are unknown.
    const known = added.filter(({ selector }) => selector !== undefined);
    return known.flatMap((one) => toAdded(own, one, why));
  });
}

function toAdded(from: Party, called: AddedService, why: string): Connection[] {
  const { name, namespace, beside, selector, ports } = called;
  const to = beside
    ? { ...addition(called.addition, called), only: selector ?? {}, services: [name] }
    : ({ kind: "elsewhere", namespace, service: name, labels: selector } as const);
  return ports.map(({ port, protocol }) => ({ from, to, port, protocol, why }));
}

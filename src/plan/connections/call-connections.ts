import {
  manifestPeer,
  type ManifestSources,
  allowedRequestsOf,
  type Call,
  calleeOf,
  type Connection,
  remotePeerOf,
  isLimited,
  type Peer,
  type SecuredPods,
  service,
  tcp,
} from "../calls/index.ts";
import { type ManifestService, calledServices } from "../manifests/index.ts";
import { externalConnections, type ExternalHosts } from "./external-connections.ts";
import { type PortedService, portsOf } from "../services/index.ts";

/** All possible callees. */
export interface Callees {
  readonly services: Readonly<Record<string, PortedService & SecuredPods>>;
  readonly mesh?: ExternalHosts | undefined;
  readonly manifests?: object | undefined;
  readonly charts?: object | undefined;
  /** Their objects. Reports on the cluster do not read them, and get no connections to them. */
  readonly additions?: ManifestSources | undefined;
}

/**
 * Connections from a peer to its callees.
 *
 * @param why configuration key that declares them
 */
export function callsOf(own: Peer, calls: readonly Call[], why: string, callees: Callees): Connection[] {
  return calls.flatMap((call): Connection[] => {
    const other = remotePeerOf(call);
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
        ...(isLimited(call) && { asked: allowedRequestsOf(call) }),
      }));
    const external = callees.mesh?.external?.[name];
    if (external !== undefined) return externalConnections(own, name, external, why);
    if (callees.additions === undefined && Object.keys({ ...callees.manifests, ...callees.charts }).length > 0)
      return [];
    const added = calledServices(name, callees.additions ?? {});
    if (added.length === 0) throw new Error(`${why} refers to ${name}, which is not declared`);
    // The endpoints of a Service without a selector are unknown.
    const known = added.filter(({ selector }) => selector !== undefined);
    return known.flatMap((item) => toAdded(own, item, why));
  });
}

function toAdded(from: Peer, called: ManifestService, why: string): Connection[] {
  const { name, namespace, beside, selector, ports } = called;
  const to = beside
    ? { ...manifestPeer(called.addition, called), only: selector ?? {}, services: [name] }
    : ({ kind: "elsewhere", namespace, service: name, labels: selector } as const);
  return ports.map(({ port, protocol }) => ({ from, to, port, protocol, why }));
}

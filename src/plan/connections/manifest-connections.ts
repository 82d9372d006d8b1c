import {
  type Addition,
  addition,
  type Additions,
  callsApiServer,
  type ClusterNetwork,
  type Connection,
  type Endpoint,
  type Graph,
  isParty,
  objectsOf,
  outboundOf,
  podsOf,
  tcp,
} from "../calls/index.ts";
import { type ExistingNeeds, existingScraper } from "../monitoring/existing/index.ts";
import { scrapedPods } from "../monitoring/scrape/index.ts";
import { entriesOf, servicesOf, servicesOfApiServers } from "../manifests/index.ts";
import { type Callees, callsOf } from "./call-connections.ts";
import { clientConnections } from "./client-connections.ts";
import { parts } from "../catalog/index.ts";

interface AdditionNeeds extends Callees {
  readonly additions?: Additions | undefined;
  readonly monitoring: Pick<ExistingNeeds, "prometheus" | "existing">;
}

/** Connections to and from the pods of the user's own manifests and charts. */
export function additionParts(settings: AdditionNeeds, network: ClusterNetwork, controller: Endpoint): Graph {
  const all = Object.entries(settings.additions ?? {});
  return {
    parties: all.filter(([, one]) => one.ownNamespace === undefined).map(([name, one]) => addition(name, one)),
    connections: all.flatMap(([name, one]) => connectionsOf(name, one, settings, network, controller)),
  };
}

function connectionsOf(
  name: string,
  one: Addition,
  settings: AdditionNeeds,
  network: ClusterNetwork,
  controller: Endpoint,
): Connection[] {
  const own = addition(name, one);
  const calls = callsOf(own, one.calls, `${one.key}.calls`, settings);
  const fromElsewhere = otherNamespaces(one).flatMap((namespace) =>
    calls.flatMap((call) => (isParty(call.to) ? [{ ...call, from: { kind: "elsewhere", namespace } as const }] : [])),
  );
  // Pods in other namespaces have no NetworkPolicies of the stack.
  if (one.ownNamespace !== undefined) return fromElsewhere;
  const { prometheus, existing } = settings.monitoring;
  const scraper = prometheus.enabled ? parts.prometheus.pods : existingScraper(existing);
  return [
    ...fromElsewhere,
    // Pods of one manifest or chart can connect to each other.
    { from: own, to: own, port: undefined, protocol: "TCP", why: one.key },
    ...entriesOf(name, one).flatMap(({ place, service }) =>
      service.ports.map(({ port, protocol }): Connection => {
        const from: Endpoint = place === "outside" ? { kind: "outside" } : controller;
        return { from, to: { ...own, only: service.selector ?? {} }, port, protocol, why: `${one.key}.exposedTo` };
      }),
    ),
    ...servicesOfApiServers(name, one, settings.additions ?? {}).flatMap(({ selector = {}, ports }) => {
      const from: Endpoint = { kind: "api-server", addresses: network.apiServers };
      return ports.map((to): Connection => ({ from, to: { ...own, only: selector }, ...to, why: one.key }));
    }),
    ...(scraper === undefined
      ? []
      : scrapedPods({ [name]: one }).map(({ labels, port }) => tcp(scraper, { ...own, only: labels }, port, one.key))),
    ...(usesApiServer(one) ? callsApiServer(own, network, one.key) : []),
    ...calls,
    ...servicesOf(name, one).flatMap(({ beside, selector = {}, ports }) =>
      beside ? clientConnections({ ...own, only: selector }, one.calledFrom, ports, `${one.key}.calledFrom`) : [],
    ),
    ...outboundOf(own, one.outbound, `${one.key}.outbound`),
  ];
}

/** Namespaces of its pods other than the services' namespace. */
function otherNamespaces(one: Addition): string[] {
  const ofPods = objectsOf(one).flatMap((object) => (podsOf(object) ? (object.metadata.namespace ?? []) : []));
  return [...new Set([...ofPods, ...(one.ownNamespace === undefined ? [] : [one.ownNamespace])])]
    .filter((namespace) => namespace !== one.namespace)
    .sort();
}

/** Manifests and charts with RBAC permissions need a connection to the API server. */
function usesApiServer(one: Addition): boolean {
  return objectsOf(one).some(({ kind }) => kind === "RoleBinding" || kind === "ClusterRoleBinding");
}

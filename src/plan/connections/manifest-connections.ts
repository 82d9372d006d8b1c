import {
  type ManifestSource,
  manifestPeer,
  type ManifestSources,
  callsApiServer,
  type ClusterNetwork,
  type Connection,
  type Endpoint,
  type Graph,
  isPeer,
  objectsOf,
  outboundOf,
  podsOf,
  tcp,
} from "../calls/index.ts";
import { type ExistingInputs, existingScraper } from "../monitoring/existing/index.ts";
import { scrapedPods } from "../monitoring/scrape/index.ts";
import {
  callableServices,
  entriesOf,
  instancePorts,
  operatorPods,
  postgresClusters,
  servicesOfApiServers,
} from "../manifests/index.ts";
import { type Callees, callsOf } from "./call-connections.ts";
import { clientConnections } from "./client-connections.ts";
import { parts } from "../catalog/index.ts";

interface ManifestInputs extends Callees {
  readonly additions?: ManifestSources | undefined;
  readonly monitoring: Pick<ExistingInputs, "prometheus" | "existing">;
}

/** Connections to and from the pods of the user's own manifests and charts. */
export function manifestGraphs(settings: ManifestInputs, network: ClusterNetwork, controller: Endpoint): Graph {
  const all = Object.entries(settings.additions ?? {});
  return {
    parties: all.filter(([, item]) => item.ownNamespace === undefined).map(([name, item]) => manifestPeer(name, item)),
    connections: all.flatMap(([name, item]) => connectionsOf(name, item, settings, network, controller)),
  };
}

function connectionsOf(
  name: string,
  item: ManifestSource,
  settings: ManifestInputs,
  network: ClusterNetwork,
  controller: Endpoint,
): Connection[] {
  const own = manifestPeer(name, item);
  const calls = callsOf(own, item.calls, `${item.key}.calls`, settings);
  const remoteConnections = otherNamespaces(item).flatMap((namespace) =>
    calls.flatMap((call) => (isPeer(call.to) ? [{ ...call, from: { kind: "elsewhere", namespace } as const }] : [])),
  );
  const { prometheus, existing } = settings.monitoring;
  const scraper = prometheus.enabled ? parts.prometheus.pods : existingScraper(existing);
  const scraped =
    scraper === undefined
      ? []
      : scrapedPods({ [name]: item }).flatMap(({ namespace, labels, port }) => {
          if (namespace === item.namespace)
            return item.ownNamespace === undefined ? tcp(scraper, { ...own, only: labels }, port, item.key) : [];
          return prometheus.enabled ? tcp(scraper, { kind: "elsewhere", namespace, labels }, port, item.key) : [];
        });
  // Pods in other namespaces have no NetworkPolicies of the stack.
  if (item.ownNamespace !== undefined) return [...remoteConnections, ...scraped];
  const hasInstances = postgresClusters({ item }).some(({ metadata }) => metadata.namespace === item.namespace);
  return [
    ...remoteConnections,
    // Pods of one manifest or chart can connect to each other.
    { from: own, to: own, port: undefined, protocol: "TCP", why: item.key },
    ...entriesOf(name, item).flatMap(({ place, service }) =>
      service.ports.map(({ port, protocol }): Connection => {
        const from: Endpoint = place === "outside" ? { kind: "outside" } : controller;
        return { from, to: { ...own, only: service.selector ?? {} }, port, protocol, why: `${item.key}.exposedTo` };
      }),
    ),
    ...servicesOfApiServers(name, item, settings.additions ?? {}).flatMap(({ selector = {}, ports }) => {
      const from: Endpoint = { kind: "api-server", addresses: network.apiServers };
      return ports.map((to): Connection => ({ from, to: { ...own, only: selector }, ...to, why: item.key }));
    }),
    ...scraped,
    ...(hasInstances
      ? [tcp({ kind: "elsewhere", ...operatorPods(settings.additions ?? {}) }, own, instancePorts.status, item.key)]
      : []),
    ...(hasInstances || usesApiServer(item) ? callsApiServer(own, network, item.key) : []),
    ...calls,
    ...callableServices(name, item).flatMap(({ beside, selector = {}, ports }) =>
      beside ? clientConnections({ ...own, only: selector }, item.calledFrom, ports, `${item.key}.calledFrom`) : [],
    ),
    ...outboundOf(own, item.outbound, `${item.key}.outbound`),
  ];
}

/** Namespaces of its pods other than the services' namespace. */
function otherNamespaces(item: ManifestSource): string[] {
  const ofPods = objectsOf(item).flatMap((object) => (podsOf(object) ? (object.metadata.namespace ?? []) : []));
  return [...new Set([...ofPods, ...(item.ownNamespace === undefined ? [] : [item.ownNamespace])])]
    .filter((namespace) => namespace !== item.namespace)
    .sort();
}

/** Manifests and charts with RBAC permissions need a connection to the API server. */
function usesApiServer(item: ManifestSource): boolean {
  return objectsOf(item).some(({ kind }) => kind === "RoleBinding" || kind === "ClusterRoleBinding");
}

import { anyAddress, type Connection, type Endpoint, serviceHost } from "../calls/index.ts";
import { egressGateway, isMeshed, type MeshMode } from "../catalog/index.ts";
import type { PolicyEnforcerName } from "../enums/index.ts";
import { callableServices } from "../manifests/index.ts";
import { externalHostName, type ExternalHost } from "../mesh/routes/index.ts";
import { type EnforcedNetwork, installsPolicyEnforcer } from "../platform/index.ts";
import { slugOf } from "../services/index.ts";
import { manifestId, type MapNode, type NodeSources, stackNodes } from "./nodes.ts";

/** The map on the overview; src/dashboards-ui/src/map/graph.ts has the same type. */
export interface ServiceMap {
  readonly nodes: readonly MapNode[];
  readonly edges: readonly MapEdge[];
  /** The callees of the mesh's proxies, by `SUBSET|HOST` as in their metrics. */
  readonly upstreams: Readonly<Record<string, { readonly node: string; readonly version?: string | undefined }>>;
  /** Whether it is known that nothing enforces NetworkPolicies. */
  readonly isUnenforced: boolean;
}

interface MapEdge {
  readonly from: string;
  readonly to: string;
  /** The allowed ports, if it leads to addresses of `outbound`. */
  readonly ports?: readonly string[];
  /** Set if only some methods or paths are allowed. */
  readonly isLimited?: true;
}

type MapSources = NodeSources & {
  readonly controlPlane: EnforcedNetwork & { readonly policyEnforcer?: PolicyEnforcerName | undefined };
  readonly mesh: MeshMode & { readonly external: Readonly<Record<string, Pick<ExternalHost, "host" | "gateway">>> };
};

/** The keys with which users declare connections. Those of DNS, the monitoring and the mesh would hide them on the map. */
const declaringKey = /^quorum:(\w+\.[^.]+)\.(calls?|outbound|calledFrom|exposedTo|expose\.\w+)$/;

const visitors: MapNode = { id: "visitors", kind: "visitors", name: "visitors", workloads: [] };

/** The services, jobs, manifests and charts of a stack, with the connections that they declare. */
export function planServiceMap(sources: MapSources, connections: readonly Connection[]): ServiceMap {
  const own = new Map(stackNodes(sources).map((node) => [node.id, node]));
  const ofManifests = manifestHosts(sources);
  const nodeAt = (end: Endpoint, external?: string): MapNode | undefined => {
    if (external !== undefined) return { id: `mesh.external.${external}`, kind: "host", name: external, workloads: [] };
    if (end.kind === "service") return own.get(`services.${end.app}`);
    if (end.kind === "addition") return own.get(`manifests.${end.app}`) ?? own.get(`charts.${end.app}`);
    return own.get(ofManifests.get(hostOf(end) ?? "") ?? "") ?? outsideNode(end);
  };
  const declared = connections.flatMap((connection) => {
    const [, id = "", key] = declaringKey.exec(connection.why) ?? [];
    const owner = own.get(id);
    if (owner === undefined) return [];
    const [from, to] =
      key === "calledFrom"
        ? [nodeAt(connection.from), owner]
        : key === "exposedTo" || key?.startsWith("expose.") === true
          ? [visitors, owner]
          : [owner, nodeAt(connection.to, connection.external)];
    return from === undefined || to === undefined || from === to ? [] : [{ from, to, connection }];
  });
  const ends = new Map(declared.flatMap(({ from, to }) => [from, to]).map((node) => [node.id, node]));
  const nodes = [
    ...[...own.values()].filter(({ id, workloads }) => workloads.length > 0 || ends.has(id)),
    ...[...ends.values()].filter(({ id }) => !own.has(id)),
  ];
  const edges = [...Map.groupBy(declared, ({ from, to }) => `${from.id} ${to.id}`).values()].flatMap((all) =>
    all
      .slice(0, 1)
      .map(({ from, to }) => ({ from: from.id, to: to.id, ...limitsOf(all.map((one) => one.connection)) })),
  );
  const remoteHosts = declared.flatMap(({ to, connection }): [string, string][] => {
    const host = hostOf(connection.to);
    return host === undefined ? [] : [[host, to.id]];
  });
  return {
    nodes,
    edges,
    upstreams: isMeshed(sources.mesh) ? upstreamsOf(nodes, [...ofManifests, ...remoteHosts], sources) : {},
    isUnenforced: isUnenforced(sources.controlPlane),
  };
}

/** The nodes of manifests and charts, by the hostnames of their Services. */
function manifestHosts({ additions = {} }: MapSources): Map<string, string> {
  return new Map(
    Object.entries(additions).flatMap(([entry, source]) =>
      callableServices(entry, source).map(({ name, namespace }): [string, string] => [
        serviceHost({ service: name, namespace }),
        manifestId(source),
      ]),
    ),
  );
}

/** The hostname of a Service in another namespace. */
function hostOf(end: Endpoint): string | undefined {
  if (end.kind !== "elsewhere" || end.service === undefined) return undefined;
  return serviceHost({ service: end.service, namespace: end.namespace });
}

function outsideNode(end: Endpoint): MapNode | undefined {
  if (end.kind === "subnet") {
    const name = end.subnet === anyAddress ? "any address" : end.subnet.replace(/\/32$/, "");
    return { id: `subnet.${end.subnet}`, kind: "host", name, workloads: [] };
  }
  if (end.kind !== "elsewhere") return undefined;
  const name = end.service === undefined ? end.namespace : `${end.service}.${end.namespace}`;
  return { id: `namespace.${name}`, kind: "namespace", name, workloads: [] };
}

/** @param connections all that lead from one node to another */
function limitsOf(connections: readonly Connection[]): Pick<MapEdge, "ports" | "isLimited"> {
  const ports = connections
    .filter(({ to, external }) => to.kind === "subnet" && external === undefined)
    .map(({ port, endPort, protocol }) => `${port}${endPort ? `-${endPort}` : ""}${protocol === "UDP" ? "/UDP" : ""}`);
  return {
    ...(ports.length > 0 && { ports }),
    ...(connections.every(({ asked }) => asked !== undefined) && { isLimited: true }),
  };
}

/** @param hosts more nodes, by their hostnames */
function upstreamsOf(
  nodes: readonly MapNode[],
  hosts: readonly (readonly [string, string])[],
  { mesh, namespaces }: MapSources,
): ServiceMap["upstreams"] {
  const upstreams: Record<string, ServiceMap["upstreams"][string]> = {};
  for (const [host, node] of hosts) upstreams[`|${host}`] = { node };
  for (const { id: node, name: service, workloads } of nodes.filter(({ id }) => id.startsWith("services.")))
    for (const { namespace, name, version } of workloads) {
      upstreams[`|${serviceHost({ service, namespace })}`] = { node };
      if (version === undefined) continue;
      // A route leads to a subset of the service, or to the version's own Service.
      upstreams[`${slugOf(version)}|${serviceHost({ service, namespace })}`] = { node, version };
      upstreams[`|${serviceHost({ service: name, namespace })}`] = { node, version };
    }
  const gateway = serviceHost({ service: egressGateway.app, namespace: namespaces[egressGateway.place] });
  for (const [name, external] of Object.entries(mesh.external)) {
    const upstream = external.gateway === true ? `${name}|${gateway}` : `|${externalHostName(name, external)}`;
    upstreams[upstream] = { node: `mesh.external.${name}` };
  }
  return upstreams;
}

/** With one of quorum's network plugins the stack file decides, and otherwise the cluster's record. */
function isUnenforced(controlPlane: MapSources["controlPlane"]): boolean {
  const hasOwnPlugin = controlPlane.mode === "kubeadm" && controlPlane.network?.plugin !== "none";
  return hasOwnPlugin ? !installsPolicyEnforcer(controlPlane) : controlPlane.policyEnforcer === "none";
}

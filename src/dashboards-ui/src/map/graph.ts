/** The stack's services and their declared connections, from `data/map.json`; src/plan/service-map describes the fields. */
export interface Graph {
  readonly nodes: readonly MapNode[];
  readonly edges: readonly MapEdge[];
  readonly upstreams: Readonly<Record<string, { readonly node: string; readonly version?: string | undefined }>>;
  readonly isUnenforced: boolean;
}

export interface MapNode {
  readonly id: string;
  readonly kind: "visitors" | "service" | "database" | "job" | "manifests" | "namespace" | "host";
  readonly name: string;
  readonly workloads: readonly MapWorkload[];
}

export interface MapWorkload {
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
  readonly version?: string | undefined;
}

export interface MapEdge {
  readonly from: string;
  readonly to: string;
  readonly ports?: readonly string[];
  readonly isLimited?: true;
}

export const edgeKey = ({ from, to }: MapEdge): string => `${from} ${to}`;

/** The names of a node in the label `service` of recorded series, each as `NAMESPACE/NAME`. */
export function serviceKeys({ name: service, workloads }: MapNode): string[] {
  const keys = workloads.map(
    ({ namespace, name, version }) => `${namespace}/${version === undefined ? name : service}`,
  );
  return [...new Set(keys)];
}

/** A node with its callers and its callees. */
export function around(graph: Graph, id: string): Graph {
  const edges = graph.edges.filter(({ from, to }) => from === id || to === id);
  const ids = new Set([id, ...edges.flatMap(({ from, to }) => [from, to])]);
  return { ...graph, nodes: graph.nodes.filter((node) => ids.has(node.id)), edges };
}

import {
  Graph as DagreGraph,
  type EdgeLabel,
  type GraphLabel,
  layout,
  type NodeLabel,
  type Point,
} from "@dagrejs/dagre";
import type { Graph, MapEdge, MapNode } from "./graph.ts";

/** A rectangle in pixels, from its top left corner. */
export interface Area extends Point {
  readonly width: number;
  readonly height: number;
}

export interface Layout {
  readonly width: number;
  readonly height: number;
  /** The nodes that have an edge. */
  readonly nodes: readonly { readonly node: MapNode; readonly area: Area }[];
  readonly edges: readonly { readonly edge: MapEdge; readonly path: string; readonly label: Area }[];
}

export const lineHeight = 16;

/** The size depends only on the graph, so that nothing moves when a measurement changes. */
export function nodeSize({ kind, name, workloads }: MapNode, isDetailed: boolean): Pick<Area, "width" | "height"> {
  if (kind === "visitors") return { width: 68, height: 2 * lineHeight };
  const versions = workloads.filter(({ version }) => version !== undefined).length;
  const lines = isDetailed && workloads.length > 0 ? 3 + versions : 2;
  // The first line has a symbol, the name, and with details the kind.
  const firstLine = 36 + 7 * Math.min(name.length, 32) + (isDetailed && kind !== "service" ? 80 : 0);
  return { width: Math.max(firstLine, isDetailed ? 168 : 132), height: lines * lineHeight + (isDetailed ? 14 : 8) };
}

/** Places callers to the left of their callees. @param isDetailed whether edges have labels */
export function layOut({ nodes, edges }: Graph, isDetailed: boolean): Layout {
  const dagre = new DagreGraph<GraphLabel, NodeLabel, EdgeLabel>();
  const gaps = isDetailed ? { nodesep: 14, edgesep: 4, ranksep: 48 } : { nodesep: 8, edgesep: 2, ranksep: 80 };
  dagre.setGraph({ rankdir: "LR", marginx: 4, marginy: 4, ...gaps });
  const ends = new Set(edges.flatMap(({ from, to }) => [from, to]));
  const connected = nodes.filter(({ id }) => ends.has(id));
  const labelSize = isDetailed ? { width: 96, height: 3 * lineHeight } : { width: 0, height: 0 };
  for (const node of connected) dagre.setNode(node.id, nodeSize(node, isDetailed));
  for (const { from, to } of edges) dagre.setEdge(from, to, { ...labelSize, labelpos: "c" });
  layout(dagre);
  const { width = 0, height = 0 } = dagre.graph();
  const columns = new Map<number, number>();
  const widen = ({ x = 0 }: EdgeLabel | NodeLabel, to: number) =>
    columns.set(Math.round(x), Math.max(to, columns.get(Math.round(x)) ?? 0));
  for (const placed of connected.map(({ id }) => dagre.node(id))) widen(placed, placed.width);
  if (isDetailed) for (const { from, to } of edges) widen(dagre.edge(from, to), labelSize.width - 16);
  return {
    width,
    height,
    nodes: connected.map((node) => ({ node, area: areaOf(dagre.node(node.id)) })),
    edges: edges.map((edge) => {
      const placed = dagre.edge(edge.from, edge.to);
      const [from, to] = [areaOf(dagre.node(edge.from)), areaOf(dagre.node(edge.to))];
      // Between two columns of nodes, dagre has a point for a label even if there is none.
      const between = (placed.points ?? []).slice(1, -1).filter(({ x }) => columns.has(Math.round(x)));
      return { edge, path: pathOf(from, between, to, columns), label: areaOf(placed) };
    }),
  };
}

/** Dagre gives the center. */
function areaOf({ x = 0, y = 0, width = 0, height = 0 }: EdgeLabel | NodeLabel): Area {
  return { x: x - width / 2, y: y - height / 2, width, height };
}

/**
 * A curve between the facing sides of two nodes. It crosses each column level and bends only between them, so it stays clear of
 * other nodes and labels, which dagre's own straight lines do not.
 *
 * @param columns the width of each column, by its center
 */
function pathOf(from: Area, between: readonly Point[], to: Area, columns: ReadonlyMap<number, number>): string {
  const direction = from.x < to.x ? 1 : -1;
  const [start, end] = [centerOf(from), centerOf(to)];
  const half = ({ x }: Point): number => (direction * (columns.get(Math.round(x)) ?? 0)) / 2;
  let path = `M${start.x + (direction * from.width) / 2},${start.y}`;
  let last = start;
  for (const point of [...between, end]) {
    const [left, right] = [last.x + half(last), point.x - half(point)];
    const middle = (left + right) / 2;
    path += `H${left}C${middle},${last.y} ${middle},${point.y} ${right},${point.y}`;
    last = point;
  }
  return `${path}H${end.x - (direction * to.width) / 2}`;
}

const centerOf = ({ x, y, width, height }: Area): Point => ({ x: x + width / 2, y: y + height / 2 });

import { highErrorRatio } from "../verdict.ts";
import { edgeKey, type Graph, type MapEdge, serviceKeys } from "./graph.ts";
import type { Measurements } from "./queries.ts";

/** The requests of the last five minutes, as far as a proxy or the ingress controller has counted them. */
export interface Traffic {
  /** By the key of the edge. */
  readonly edges: ReadonlyMap<string, EdgeTraffic>;
  /** Requests per second, by node and version. */
  readonly versions: ReadonlyMap<string, ReadonlyMap<string, number>>;
  /** The nodes whose proxies have denied requests. */
  readonly refusing: ReadonlySet<string>;
}

interface EdgeTraffic {
  perSecond: number;
  errorsPerSecond: number;
  /** The 95th percentile of the slowest version or port; undefined if it is not measured. */
  seconds: number | undefined;
  hasClientErrors: boolean;
}

type Labels = Readonly<Record<string, string>>;

const isErrors = ({ labels }: { readonly labels: Labels }): boolean => labels["failed"] !== undefined;

/** Assigns the measurements to the edges and versions of a graph. */
export function trafficOf(graph: Graph, measured: Measurements): Traffic {
  const nodes = new Map(graph.nodes.flatMap((node) => serviceKeys(node).map((key) => [key, node.id])));
  const nodeOf = (labels: Labels) => nodes.get(`${labels["namespace"]}/${labels["service"]}`);
  const calleeOf = (labels: Labels) =>
    graph.upstreams[/^outbound\|\d+\|([^;]+)/.exec(labels["cluster_name"] ?? "")?.[1] ?? ""];
  const keyOf = (labels: Labels): string => {
    const [from = "", to = ""] =
      labels["cluster_name"] === undefined
        ? ["visitors", nodeOf(labels)]
        : [labels["service"] === undefined ? "visitors" : nodeOf(labels), calleeOf(labels)?.node];
    return edgeKey({ from, to });
  };
  const edges = new Map<string, EdgeTraffic>();
  const requests = [...measured.calls, ...measured.visits];
  for (const { labels, value } of requests.filter((sample) => !isErrors(sample))) {
    const edge = edges.get(keyOf(labels)) ?? {
      perSecond: 0,
      errorsPerSecond: 0,
      seconds: undefined,
      hasClientErrors: false,
    };
    edge.perSecond += value;
    edges.set(keyOf(labels), edge);
  }
  const onEdges = (samples: Measurements["calls"]) =>
    samples.flatMap(({ labels, value }) => {
      const edge = edges.get(keyOf(labels));
      return edge === undefined || !Number.isFinite(value) ? [] : [{ edge, value }];
    });
  for (const { edge, value } of onEdges(requests.filter(isErrors))) edge.errorsPerSecond += value;
  for (const { edge, value } of onEdges([...measured.callSeconds, ...measured.visitSeconds]))
    edge.seconds = Math.max(edge.seconds ?? 0, value);
  for (const { edge } of onEdges(measured.rejectedCalls)) edge.hasClientErrors = true;

  const versions = new Map<string, Map<string, number>>();
  for (const { labels, value } of measured.calls.filter((sample) => !isErrors(sample))) {
    const { node = "", version } = calleeOf(labels) ?? {};
    if (version === undefined) continue;
    const rates = versions.get(node) ?? new Map<string, number>();
    versions.set(node, rates.set(version, (rates.get(version) ?? 0) + value));
  }
  return { edges, versions, refusing: new Set(measured.refusals.flatMap(({ labels }) => nodeOf(labels) ?? [])) };
}

/** What the map says of an edge. */
export interface EdgeState {
  readonly level: "good" | "bad" | "unknown";
  /** At most three. */
  readonly lines: readonly string[];
}

export function edgeState(edge: MapEdge, traffic: Traffic | undefined): EdgeState {
  const measured = traffic?.edges.get(edgeKey(edge));
  if (measured === undefined) {
    const ports = edge.ports === undefined ? [] : [`port ${edge.ports.join(", ")}`];
    return { level: "unknown", lines: [...ports, "not measured"] };
  }
  const { perSecond, errorsPerSecond, seconds, hasClientErrors } = measured;
  // The callee's proxy does not count its refusals by caller, and the caller's does not tell 403 from 404.
  const isRefused = edge.isLimited === true && hasClientErrors && traffic?.refusing.has(edge.to) === true;
  const errors = perSecond > 0 ? errorsPerSecond / perSecond : 0;
  const duration = seconds === undefined ? "" : ` · ${durationText(seconds)}`;
  return {
    level: isRefused || errors >= highErrorRatio ? "bad" : "good",
    lines: [
      ...(perSecond > 0 ? [`${rateText(perSecond)}${duration}`, `${percentText(errors)} errors`] : ["no requests"]),
      ...(isRefused ? ["probably refused"] : []),
    ],
  };
}

export const rateText = (perSecond: number): string =>
  perSecond < 0.1 ? "<0.1/s" : `${perSecond.toFixed(perSecond < 10 ? 1 : 0)}/s`;

/** Only none is 0%, and only all is 100%. */
export function percentText(ratio: number): string {
  if (ratio > 0 && ratio < 0.01) return "<1%";
  return ratio > 0.99 && ratio < 1 ? ">99%" : `${Math.round(100 * ratio)}%`;
}

const durationText = (seconds: number): string =>
  seconds < 1 ? `${Math.ceil(1000 * seconds)} ms` : `${seconds.toFixed(1)} s`;

import type { Endpoint, Labels } from "../../calls/index.ts";
import { parseAddress, type Problem, problemAt } from "../../util/index.ts";
import type { ValueOf } from "../../../config/schema/slice.ts";
import type { existingMonitoring } from "../../../config/schema/existing-monitoring.ts";

/** Monitoring that a cluster already has. */
export type ExistingMonitoring = ValueOf<typeof existingMonitoring>;

/** Settings of a stack that determine how it uses that monitoring. */
export interface ExistingInputs {
  readonly prometheus: { readonly enabled: boolean };
  readonly collector: { readonly gateway: { readonly enabled: boolean; readonly replicas?: number | undefined } };
  readonly existing?: ExistingMonitoring | undefined;
}

/** The pods outside the stack that scrape it, if there are any. */
export function existingScraper({ prometheus, agent }: ExistingMonitoring = {}): Endpoint | undefined {
  if (prometheus === undefined) return agent && { kind: "elsewhere", ...agent };
  const labels = { "app.kubernetes.io/name": "prometheus", "operator.prometheus.io/name": prometheus.name };
  return { kind: "elsewhere", namespace: prometheus.namespace, labels };
}

/** Whether the cluster's Prometheus scrapes the applications' metrics from the gateway: with several, a pod's counters would alternate. */
export function scrapesGateway({ existing, collector: { gateway } }: ExistingInputs): boolean {
  return existing?.prometheus !== undefined && gateway.enabled && (gateway.replicas ?? 1) === 1;
}

/** Labels of the pods of common agents: Alloy, its predecessor, and Datadog's. */
export const agentLabels = [
  ["app.kubernetes.io/name", "alloy-metrics"],
  ["app.kubernetes.io/name", "alloy"],
  ["app.kubernetes.io/name", "grafana-agent"],
  ["agent.datadoghq.com/component", "agent"],
] as const;

/** Annotations by which an agent finds the metrics of a pod. */
export function scrapeAnnotations(port: number, path = "/metrics"): Labels {
  return { "prometheus.io/scrape": "true", "prometheus.io/port": String(port), "prometheus.io/path": path };
}

/** Contradictions between the stack's own components and those that it uses instead. */
export function existingProblems({ prometheus, collector, existing }: ExistingInputs): Problem[] {
  const key = "quorum:monitoring.existing";
  if (existing === undefined) return [];
  // Both would send the same alerts.
  if (prometheus.enabled) {
    const details = {
      value: "set",
      rule: "the stack has its own Prometheus",
      fix: "set quorum:monitoring.prometheus.enabled to false, or remove it",
    };
    return [problemAt(key, details)];
  }
  if (existing.otlp === undefined) return [];
  const { endpoint, outbound } = existing.otlp;
  const problem = (text: string) => [problemAt(`${key}.otlp.endpoint`, { value: `"${endpoint}"`, rule: text })];
  if (collector.gateway.enabled)
    return problem(
      "services send to the stack's own gateway; set quorum:monitoring.collector.gateway.enabled to false, or remove it",
    );
  const host = URL.parse(endpoint)?.hostname;
  if (host === undefined) return problem("that is not a URL; write it like http://alloy.monitoring.svc:4318");
  if (outbound !== undefined || parseAddress(host) !== undefined || /^[^.]+\.[^.]+\.svc(\.cluster\.local)?$/.test(host))
    return [];
  return problem(
    `a NetworkPolicy cannot allow a hostname; write a Service as NAME.NAMESPACE.svc, or set ${key}.otlp.outbound to its addresses`,
  );
}

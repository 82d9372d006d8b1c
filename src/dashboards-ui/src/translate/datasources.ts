import type { GrafanaDatasource, GrafanaPanel } from "./grafana.ts";

/** Whether a datasource is Prometheus, which is the default. */
export function isPrometheus(datasource: GrafanaDatasource | undefined): boolean {
  if (datasource === undefined || datasource === null) return true;
  if (typeof datasource === "string") return datasource === "prometheus" || datasource === "default";
  return datasource.type === "prometheus" || (datasource.type === undefined && datasource.uid === "prometheus");
}

/** Whether a panel has a Prometheus query. The datasource is set on the panel or on each query. */
export function asksPrometheus({ datasource, targets = [] }: GrafanaPanel): boolean {
  const own = targets.filter(({ hide }) => hide !== true).map((target) => target.datasource ?? datasource);
  return own.length === 0 ? isPrometheus(datasource) : own.some(isPrometheus);
}

/** Data of panels that other tools show. */
export function subjectOf({ type, datasource }: GrafanaPanel): "logs" | "traces" | undefined {
  const source = typeof datasource === "string" ? datasource : (datasource?.type ?? datasource?.uid);
  if (type === "logs" || source === "loki") return "logs";
  if (type === "traces" || source === "zipkin" || source === "tempo" || source === "jaeger") return "traces";
  return undefined;
}

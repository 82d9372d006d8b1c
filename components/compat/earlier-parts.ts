import {
  type MonitoringImages,
  type PartName,
  parts,
  partsBehindSignIn,
  platformParts as platformRows,
  ports,
  rows,
  settingsOf,
  signInProxyImages,
  titleOf,
} from "../../src/plan/catalog/index.ts";

export const prometheus = parts.prometheus.pods;
export const alertmanager = parts.alertmanager.pods;
export const grafana = parts.grafana.pods;
export const kubeStateMetrics = parts.kubeStateMetrics.pods;
export const loki = parts.loki.pods;
export const gateway = parts.gateway.pods;
export const zipkin = parts.zipkin.pods;
export const eventCollector = parts.eventCollector.pods;
export const logAgent = parts.logAgent.pods;
export const nodeExporter = parts.nodeExporter.pods;
export const traefik = platformRows.traefik.pods;
export const headlamp = platformRows.headlamp.pods;
export const kiali = platformRows.kiali.pods;

export const controllerAdminPort = platformRows.traefik.port;
export const headlampPort = platformRows.headlamp.port;
export const kialiPort = platformRows.kiali.port;
export const registryPort = platformRows.registry.port;
export const registryName = platformRows.registry.pods.app;

/** Container ports of the monitoring's components. */
export const monitoringPorts = {
  prometheus: parts.prometheus.port,
  alertmanager: parts.alertmanager.port,
  grafana: parts.grafana.port,
  kubeStateMetrics: parts.kubeStateMetrics.port,
  nodeExporter: parts.nodeExporter.port,
  loki: parts.loki.port,
  zipkin: parts.zipkin.port,
  ...ports,
} as const;

/** Default settings of the monitoring's components. */
export const partDefaults = {
  prometheus: parts.prometheus.defaults,
  alertmanager: parts.alertmanager.defaults,
  grafana: parts.grafana.defaults,
  loki: parts.loki.defaults,
  gateway: parts.gateway.defaults,
  logCollector: parts.logAgent.defaults,
  zipkin: parts.zipkin.defaults,
  kubeStateMetrics: parts.kubeStateMetrics.defaults,
  nodeExporter: parts.nodeExporter.defaults,
} as const;

/** Images of each component of the monitoring, by its name in messages. */
export function monitoringParts(
  monitoring: MonitoringImages,
): Record<string, { there: boolean; images: readonly string[] }> {
  const names = Object.keys(rows) as PartName[];
  return {
    ...Object.fromEntries(
      names.map((name) => {
        return [titleOf(name), { there: settingsOf(name, monitoring).enabled, images: rows[name].images }];
      }),
    ),
    "sign-in proxy": { there: partsBehindSignIn(monitoring).length > 0, images: signInProxyImages },
  };
}

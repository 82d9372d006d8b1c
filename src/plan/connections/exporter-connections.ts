import { type Connection, type Endpoint, type Graph, portOf, tcp, toUrl } from "../calls/index.ts";
import { blackboxExporter, databaseExporter, type Exporters, noExporters, parts } from "../catalog/index.ts";
import { existingScraper } from "../monitoring/existing/index.ts";
import type { MonitoringInputs } from "./monitoring-connections.ts";

/** Settings that determine the connections of exporters. */
export interface ExporterInputs extends MonitoringInputs {
  /** @default none */
  readonly exporters?: Exporters | undefined;
}

const keyOf = (service: string): string => `quorum:services.${service}.scrape`;

/**
 * Each exporter connects to the services that it watches, and only Prometheus connects to it.
 *
 * @param controller pods that forward external requests to everything with an ingress
 */
export function exporterGraph({ monitoring, exporters = noExporters }: ExporterInputs, controller: Endpoint): Graph {
  const { sites, databases } = exporters;
  const scraper = existingScraper(monitoring.existing) ?? parts.prometheus.pods;
  const from = blackboxExporter.pods;
  // kube-proxy sends a pod's requests for a load balancer's address straight to the pods behind it.
  const toController = (url: string, why: string): Connection[] => {
    if (controller.kind === "outside") return [];
    const port = controller.kind === "controller" ? undefined : portOf(url);
    return [{ from, to: controller, port, protocol: "TCP", why }];
  };
  return {
    parties: [...(sites.length > 0 ? [from] : []), ...databases.map(({ pods }) => pods)],
    connections: [
      ...sites.flatMap(({ service, target, requests, hasIngress }) => [
        tcp(scraper, from, blackboxExporter.port, keyOf(service)),
        ...requests.flatMap(({ check, url }) =>
          check === "service"
            ? tcp(from, target.pods, target.port, keyOf(service))
            : [
                ...toUrl(from, url, undefined, keyOf(service)),
                ...(hasIngress ? toController(url, keyOf(service)) : []),
              ],
        ),
      ]),
      ...databases.flatMap(({ service, pods, target }) => [
        tcp(scraper, pods, databaseExporter.port, keyOf(service)),
        tcp(pods, target.pods, target.port, keyOf(service)),
      ]),
    ],
  };
}

import { parts, partsWith, type PartWith, rows, serviceOf } from "./monitoring-parts.ts";
import { type PartSettings, type Present, settingsOf } from "./present-parts.ts";
import { part, type Peer } from "../calls/index.ts";

/** Ports of hosts that are scraped: kubelet, controller-manager, scheduler, etcd, kube-proxy and node-exporter. */
export const nodePorts = {
  kubelet: 10_250,
  controllerManager: 10_257,
  scheduler: 10_259,
  etcd: 2381,
  kubeProxy: 10_249,
  nodeExporter: parts.nodeExporter.port,
} as const;

/** Further ports of every node, which Prometheus does not scrape there. */
export const kubeProxyHealthPort = 10_256;
export const metallbPorts = { members: 7946, metrics: 9120 } as const;

/** CoreDNS's metrics port. */
export const coreDnsMetricsPort = 9153;

/** Headless Service that gives each Alertmanager replica a DNS name. */
export const alertmanagerPeers = "alertmanager-peers";

/** The sign-in proxy of a component. */
export function signInProxy(name: PartWith<"pods">): Peer {
  return part("monitoring", `${serviceOf(name)}-sign-in`);
}

/** Settings of the monitoring that determine which of its own components are scraped. */
export type ScrapedInputs = PartSettings<Present, PartWith<"pods">>;

/** A port of a monitoring component that Prometheus scrapes, and the name of its job. */
export interface ScrapedPart {
  readonly name: PartWith<"pods">;
  readonly job: string;
  readonly party: Peer;
  readonly port: number;
  /** @default /metrics */
  readonly path: string | undefined;
  /** Whether it is scraped without TLS, even if the other components use it. */
  readonly plain: boolean;
}

/** The monitoring components that Prometheus scrapes, including itself. */
export function scrapedParts(monitoring: ScrapedInputs): ScrapedPart[] {
  const isEnabled = (name: PartWith<"pods">) =>
    name === "prometheus" || settingsOf<Present, PartWith<"pods">>(name, monitoring).enabled;
  return partsWith("pods")
    .filter(isEnabled)
    .flatMap((name) =>
      (rows[name].scraped ?? [{ port: parts[name].port }]).map(
        ({ port, path, job = serviceOf(name), plain = false }) => {
          return { name, job, party: parts[name].pods, port, path, plain: plain || rows[name].tls !== true };
        },
      ),
    );
}

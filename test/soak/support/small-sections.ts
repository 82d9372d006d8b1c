/** Sections for a stack that is small enough for a single test, alongside others on the same machine. */

const off = { enabled: false };

/** The sample's image, built here. */
export const appImages = {
  registry: "localhost:5000",
  mirror: "localhost:5000",
  builds: { app: { context: "app", network: "host" } },
};

/** No monitoring. */
export const noMonitoring = {
  prometheus: off,
  alertmanager: off,
  grafana: off,
  loki: off,
  zipkin: off,
  collector: { agent: off },
  kubeStateMetrics: off,
  nodeExporter: off,
  metricsServer: off,
};

/** Prometheus, and no other monitoring. */
export const lonePrometheus = {
  ...noMonitoring,
  prometheus: { retentionDays: 1, storageGiB: 1, scrapeIntervalSeconds: 5, cpuMillis: 20 },
};

/** An Istio with small resource requests. */
export const smallMesh = {
  mode: "install",
  istiod: { cpuMillis: 20 },
  proxy: { cpuMillis: 5 },
};

import type { PrometheusSettings } from "../../../src/plan/monitoring/scrape/prometheus.ts";

export const settings = (more: Partial<PrometheusSettings> = {}): PrometheusSettings => ({
  jobs: [],
  scrapeIntervalSeconds: 5,
  samplesPerTarget: 1000,
  externalLabels: { cluster: "test", stack: "dev" },
  alertmanagers: [],
  ...more,
});

import type { DatasourceApi, GlobalDatasourceResource } from "@perses-dev/core";

/** The datasource of all panels. */
export function datasourceOf(scrapeIntervalSeconds: number): DatasourceApi {
  const prometheus: GlobalDatasourceResource = {
    kind: "GlobalDatasource",
    metadata: { name: "prometheus" },
    spec: {
      default: true,
      // The minimum step is the scrape interval.
      plugin: { kind: "PrometheusDatasource", spec: { scrapeInterval: `${scrapeIntervalSeconds}s` } },
    },
  };
  return {
    getDatasource: () => Promise.resolve(undefined),
    getGlobalDatasource: () => Promise.resolve(prometheus),
    listDatasources: () => Promise.resolve([]),
    listGlobalDatasources: () => Promise.resolve([prometheus]),
  };
}

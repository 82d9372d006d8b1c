import { describe, expect, it } from "vitest";
import { datasourceConnections } from "../../../src/plan/connections/datasource-connections.ts";
import {
  datasourceSecrets,
  type OwnDatasource,
  provisionedDatasources,
} from "../../../src/plan/monitoring/own-datasources.ts";

const database: OwnDatasource = {
  name: "shop db",
  type: "postgres",
  url: "db:5432",
  user: "grafana",
  jsonData: { note: "costs $5" },
  secureJsonData: { password: "correct horse" },
};
const elsewhere: OwnDatasource = { ...database, name: "es", url: "https://es.example.com", secureJsonData: {} };

describe("a user-defined datasource", () => {
  it("refers to a stack service with its namespace, to a secret by file, and never to Grafana's environment", () => {
    expect(provisionedDatasources([database, elsewhere], "/secrets", { db: "apps" })).toMatchObject([
      {
        name: "shop db",
        uid: "shop-db",
        url: "db.apps.svc:5432",
        jsonData: { note: "costs $$5" },
        secureJsonData: { password: "$__file{/secrets/datasource-shop-db-password}" },
      },
      { uid: "es", url: "https://es.example.com" },
    ]);
    expect(datasourceSecrets([database, elsewhere])).toEqual({ "datasource-shop-db-password": "correct horse" });
  });

  it("is reachable by Grafana, and so is the plugin catalog only if there are plugins to fetch", () => {
    const services = { db: { port: 5432, ports: {} } };
    const grafana = { enabled: true, datasources: [database, elsewhere] };
    const ends = (more: object) =>
      datasourceConnections({ services, monitoring: { grafana: { ...grafana, ...more } } }).map(({ to, port }) => [
        to.kind,
        port,
      ]);
    expect(ends({})).toEqual([
      ["service", 5432],
      ["subnet", 443],
    ]);
    expect(ends({ datasources: [], plugins: ["grafana-clock-panel"] })).toEqual([["subnet", 443]]);
    expect(ends({ enabled: false })).toEqual([]);
  });
});

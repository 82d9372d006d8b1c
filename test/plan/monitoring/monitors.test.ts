import { describe, expect, it } from "vitest";
import { followMonitors, type Monitor } from "../../../src/plan/monitoring/scrape/monitors.ts";
import { ownTargetJobs } from "../../../src/plan/monitoring/scrape/own-targets.ts";

const metadata = (name: string, namespace = "databases", labels = {}) => ({ name, namespace, labels });
const postgres = { app: "postgres" };
/** As the exporter's chart creates it. */
const service = {
  metadata: metadata("postgres-metrics", "databases", { release: "pg" }),
  spec: { selector: postgres, ports: [{ name: "metrics", port: 80, targetPort: "exporter" }] },
};
const pod = {
  metadata: metadata("postgres-0", "databases", postgres),
  spec: {
    containers: [
      { ports: [{ name: "sql", containerPort: 5432 }] },
      { ports: [{ name: "exporter", containerPort: 9187 }] },
    ],
  },
};
const monitor = (spec: Monitor["spec"], kind: Monitor["kind"] = "ServiceMonitor"): Monitor => ({
  kind,
  metadata: metadata("pg"),
  spec,
});
const follow = (one: Monitor) => followMonitors([one], [service], [pod]);

describe("a ServiceMonitor", () => {
  const selector = { matchLabels: { release: "pg" } };

  it("resolves to the pods behind its Service, by port number", () => {
    const { targets, warnings } = follow(
      monitor({ selector, endpoints: [{ port: "metrics", path: "/m", scheme: "HTTPS" }] }),
    );
    expect(warnings).toEqual([]);
    expect(targets).toMatchObject([
      {
        job: "postgres-metrics",
        pods: { namespace: "databases", labels: postgres, port: 9187 },
        path: "/m",
        scheme: "https",
      },
    ]);
  });

  it("in another namespace, or with other labels, selects nothing and warns", () => {
    const others = [
      { selector, namespaceSelector: { matchNames: ["shop"] }, endpoints: [{ port: "metrics" }] },
      { selector: { matchLabels: { release: "other" } }, endpoints: [{ port: "metrics" }] },
    ];
    for (const spec of others)
      expect(follow(monitor(spec))).toEqual({
        targets: [],
        warnings: ["ServiceMonitor databases/pg selects no existing targets"],
      });
    const any = { selector, namespaceSelector: { any: true }, endpoints: [{ targetPort: 9999 }] };
    expect(follow(monitor(any)).targets[0]?.pods?.port).toBe(9999);
  });

  it("keeps its format for responses without a known Content-Type", () => {
    const fallbackScrapeProtocol = "OpenMetricsText1.0.0";
    const { targets } = follow(monitor({ selector, fallbackScrapeProtocol, endpoints: [{ port: "metrics" }] }));
    expect(ownTargetJobs(targets)).toMatchObject([{ fallback_scrape_protocol: fallbackScrapeProtocol }]);
  });

  it("with credentials is not followed, with a warning", () => {
    const endpoints = [{ port: "metrics" }, { port: "metrics", basicAuth: { username: { name: "x", key: "y" } } }];
    const { targets, warnings } = follow(monitor({ selector, endpoints }));
    expect(targets).toHaveLength(1);
    expect(warnings[0]).toMatch(/^ServiceMonitor databases\/pg is only partly supported: .*prometheus\.scrape$/);
  });
});

it("a PodMonitor resolves to its pods", () => {
  const spec = { selector: { matchLabels: postgres }, podMetricsEndpoints: [{ port: "exporter", honorLabels: true }] };
  expect(follow(monitor(spec, "PodMonitor")).targets).toMatchObject([
    { job: "pg", pods: { namespace: "databases", labels: postgres, port: 9187 }, honorLabels: true },
  ]);
});

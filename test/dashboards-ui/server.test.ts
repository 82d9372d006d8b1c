import { expect, test } from "vitest";
import { pagesServerConfig } from "../../src/plan/catalog/pages-server.ts";

interface Route {
  readonly match?: readonly { readonly path?: readonly string[]; readonly method?: readonly string[] }[];
  readonly handle: readonly { readonly handler: string; readonly upstreams?: readonly { readonly dial: string }[] }[];
}
const config = pagesServerConfig({ port: 8080, metricsPort: 8081, prometheus: "http://prometheus:9090" }) as {
  apps: { http: { servers: Record<string, { listen: string[]; routes: Route[] }> } };
};
const { pages, metrics } = config.apps.http.servers;

test("only read queries are proxied to Prometheus", () => {
  const passed = (pages?.routes ?? []).filter(({ handle }) =>
    handle.some(({ handler }) => handler === "reverse_proxy"),
  );
  expect(passed).toHaveLength(1);
  expect(passed[0]?.match).toEqual([
    {
      path: ["query", "query_range", "labels", "label/*/values", "series", "metadata", "rules"].map(
        (name) => `/dashboards/prometheus/api/v1/${name}`,
      ),
      method: ["GET", "POST"],
    },
  ]);
  expect(passed[0]?.handle.at(-1)?.upstreams).toEqual([{ dial: "prometheus:9090" }]);
});

test("the server's metrics are on a separate port that users cannot reach", () => {
  expect([pages?.listen, metrics?.listen]).toEqual([[":8080"], [":8081"]]);
  const paths = pages?.routes.flatMap(({ match = [] }) => match.flatMap(({ path = [] }) => path));
  expect(paths).not.toContain("/metrics");
});

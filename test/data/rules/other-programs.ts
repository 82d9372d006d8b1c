import { criticalSeries, type CriticalSeries } from "./critical-series.ts";

/** A program that critical alerts read, but whose metrics stack dev does not have. */
type OtherProgram = { readonly selectors: RegExp } & (
  | {
      /** The test that looks for these metrics in a scrape of the real program. */
      readonly checkedBy: string;
    }
  | {
      /** Why no test can scrape it. */
      readonly reason: string;
    }
);

const realPrograms = "test/data/rules/real-programs.integration.test.ts";

/** The complete list: test/e2e/queries.test.ts fails if stack dev lacks any other metric or label of a critical alert. */
export const otherPrograms = {
  traefik: { selectors: /^traefik_|^up\{job="traefik"/, checkedBy: "test/soak/no-cluster/traefik-alerts.test.ts" },
  databases: { selectors: /^(pg|redis)_/, checkedBy: "test/soak/monitoring/outages.test.ts" },
  haproxy: { selectors: /^haproxy_/, checkedBy: realPrograms },
  raid: { selectors: /^node_md_/, checkedBy: realPrograms },
  gateway: {
    selectors: /^(http_server_request_duration_seconds|traces_span_metrics)_/,
    checkedBy: "test/plan/monitoring/gateway-config.integration.test.ts",
  },
  istio: { selectors: /^(citadel|envoy)_|^up\{job="istiod"/, checkedBy: "test/soak/mesh/mesh-stack.test.ts" },
  "cert-manager": { selectors: /^certmanager_/, checkedBy: "test/soak/servers/rented-servers.test.ts" },
  "cloudnative-pg": {
    selectors: /^(cnpg|barman_cloud|quorum:postgres_cluster)_/,
    checkedBy: "test/soak/servers/cloudnative-pg.test.ts",
  },
  containment: { selectors: /annotation_quorum_dev_override/, checkedBy: "test/soak/support/data/incident.ts" },
  loki: { selectors: /^loki_|^up\{job="loki"/, reason: "its image cannot be built here" },
  "ingress-nginx": {
    selectors: /^nginx_ingress_/,
    reason: "it needs its own build of nginx, which only its image has",
  },
  micrometer: { selectors: /^http_server_requests_seconds_/, reason: "it is a library of the user's Java app" },
} as const satisfies Readonly<Record<string, OtherProgram>>;

const all = criticalSeries();

/** What critical alerts read from one of these programs, or from all that stack dev runs. */
export function seriesOf(program: keyof typeof otherPrograms | "dev"): CriticalSeries[] {
  const sourceOf = ({ selector }: CriticalSeries): string =>
    Object.entries(otherPrograms).find(([, { selectors }]) => selectors.test(selector))?.[0] ?? "dev";
  return all.filter((series) => sourceOf(series) === program);
}

/**
 * The selectors of these series that a metrics page has no sample for.
 *
 * @param others labels that the page need not have, such as those that Prometheus adds
 */
export function missingOnPage(series: readonly CriticalSeries[], page: string, others: readonly string[]): string[] {
  const isOnPage = ({ metric, labels }: CriticalSeries): boolean =>
    page
      .split("\n")
      .filter((line) => line.startsWith(`${metric}{`) || line.startsWith(`${metric} `))
      .some((line) => labels.every((label) => others.includes(label) || new RegExp(`[{,]${label}="[^"]`).test(line)));
  return series.filter((each) => !isOnPage(each)).map(({ selector }) => selector);
}

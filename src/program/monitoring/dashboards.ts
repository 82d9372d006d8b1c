import { join } from "node:path";
import { grafanaDashboards, shippedRunbooks } from "../../../components/monitoring/dashboards.ts";
import { DashboardsPage } from "../../../components/monitoring/dashboards-page.ts";
import { Grafana } from "../../../components/monitoring/grafana.ts";
import { withLayout } from "../../plan/control-plane/balancer/index.ts";
import { insideUrl, pageImage, partTls } from "../../plan/catalog/index.ts";
import { datasourceUids } from "../../plan/monitoring/index.ts";
import { scrapeJobs, steadyInterval } from "../../plan/monitoring/scrape/index.ts";
import { seriesPresence, type ParsedQueries } from "../../plan/monitoring/rules/index.ts";
import { namespaceRoleOf } from "../../plan/calls/index.ts";
import { planServiceMap } from "../../plan/service-map/index.ts";
import { pageUrls } from "../../plan/urls/index.ts";
import type { StackContext } from "../context.ts";
import type { Platform } from "../platform.ts";
import { mapValues } from "../../plan/util/index.ts";
import { rulesOf } from "./metrics.ts";
import { partArgs, priorityClassOfPart } from "./part-args.ts";
import { readJsonFile } from "../../system/files.ts";
import { packageRoot } from "../../system/paths.ts";
import { parsedQueriesFile } from "./parsed-queries.ts";

/** Creates the dashboards for all metrics. */
export function createDashboards(context: StackContext, platform: Platform): void {
  const { grafana, dashboards } = context.config.monitoring;
  if (!grafana.enabled && !dashboards.enabled) return;
  const canHave = hasSeries(context.config);
  if (grafana.enabled) createGrafana(context, platform, canHave);
  if (dashboards.enabled) createPage(context, platform, canHave);
}

type Presence = ReturnType<typeof hasSeries>;

function createPage(context: StackContext, platform: Platform, canHave: Presence): void {
  const { config, provider, images, stack, connections } = context;
  const { monitoring } = config;
  const { dashboards, prometheus } = monitoring;
  const urls = pageUrls(config);
  const { victoriaLogs: logs, zipkin: traces, alertmanager: alerts, grafana } = urls;
  const others = Object.fromEntries(Object.entries(urls).filter(([name]) => name !== "dashboards"));
  new DashboardsPage(
    "dashboards",
    {
      ...dashboards,
      namespace: platform.nameOf("monitoring"),
      image: images.of(pageImage),
      dashboards: grafanaDashboards(monitoring.grafana.dashboards, {
        datasources: ["prometheus"],
        canHave,
      }),
      prometheus: insideUrl("prometheus", monitoring.tls !== undefined),
      scrapeIntervalSeconds: steadyInterval(prometheus.scrapeIntervalSeconds),
      stack: { name: stack, urls: others, skipped: config.skipped },
      map: planServiceMap(config, connections.connections),
      links: {
        ...(logs && { logs }),
        ...(traces && { traces }),
        ...(alerts && { alerts }),
        ...(grafana && { grafana }),
      },
      runbooks: shippedRunbooks(),
      tls: partTls("dashboards", monitoring),
      priorityClassName: priorityClassOfPart("dashboards", config),
    },
    { provider },
  );
}

function createGrafana(context: StackContext, platform: Platform, canHave: Presence): void {
  const { config, provider } = context;
  const { monitoring } = config;
  const { grafana, signIn } = monitoring;
  const datasources = datasourceUids.filter((uid) => monitoring[uid].enabled);
  const urls = pageUrls(config);
  new Grafana(
    "grafana",
    {
      ...grafana,
      ...partArgs("grafana", context, platform),
      namespace: platform.withSecrets("monitoring"),
      url: urls["grafana"],
      dashboards: grafanaDashboards(grafana.dashboards, {
        datasources,
        logsPage: urls["victoriaLogs"],
        canHave,
      }),
      datasources: Object.fromEntries(datasources.map((uid) => [uid, insideUrl(uid, monitoring.tls !== undefined)])),
      ownDatasources: grafana.datasources,
      serviceNamespaces: mapValues(config.services, (item) => config.namespaces[namespaceRoleOf(item)]),
      scrapeIntervalSeconds: steadyInterval(monitoring.prometheus.scrapeIntervalSeconds),
      signIn,
      retainVolume: config.storage.retain,
    },
    { provider },
  );
}

/** Returns whether an expression can ever have a result in this stack's Prometheus. */
export function hasSeries(config: StackContext["config"]): (expression: string) => boolean {
  const jobs = scrapeJobs(withLayout(config));
  const parsed = readJsonFile<ParsedQueries>(join(packageRoot, parsedQueriesFile));
  return seriesPresence({ jobs: jobs.map(({ job_name }) => job_name), rules: rulesOf(config, jobs), parsed });
}

import { readdirSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { parse } from "yaml";
import { shippedRules } from "../../components/monitoring/alert-rules.ts";
import { shippedDashboards } from "../../components/monitoring/dashboards.ts";
import { steadyInterval } from "../../src/plan/monitoring/scrape/intervals.ts";
import { ruleGroups } from "../../src/plan/monitoring/rules/rule-files.ts";
import { eventSeries, writtenParts } from "../data/dashboards/absent-parts.ts";
import { filledIn, type Panel, readDashboards } from "../data/dashboards/panels.ts";
import { Proof, rulesOn, type Sources } from "../data/dashboards/proof.ts";
import { PrometheusApi } from "../data/dashboards/prometheus-api.ts";
import { ScratchPrometheus } from "../data/dashboards/scratch-prometheus.ts";
import { namesIn, readSeries, seriesIn, withPodsOfToday } from "../data/dashboards/series-files.ts";
import { seriesOf } from "../data/rules/other-programs.ts";
import { runEtcdJobs } from "./support/etcd-jobs.ts";
import { localDevConfig } from "./support/skipped-components.ts";
import { appUrl, eventually, kubectl, prometheusUrl } from "./support/quorum.ts";
import { searchLogs } from "./support/victoria-logs.ts";
import { projectRoot } from "../../src/system/paths.ts";

const config = localDevConfig();
const absent = writtenParts.filter((part) => part.reason(config) !== undefined);
const dashboards = readDashboards(shippedDashboards());
const context = {
  scrapeIntervalSeconds: steadyInterval(config.monitoring.prometheus.scrapeIntervalSeconds),
};
const live = new PrometheusApi(prometheusUrl);

let pages: Record<string, string>;
let inForce: Awaited<ReturnType<PrometheusApi["rules"]>>;
const started: ScratchPrometheus[] = [];
let sources: Sources;
let deadline: number;

beforeAll(async () => {
  await runEtcdJobs();
  const pods = await live.labels('group by (namespace, pod) (container_memory_working_set_bytes{job="cadvisor"})');
  const running = pods.map(({ namespace = "", pod = "" }) => ({ namespace, pod }));
  pages = Object.fromEntries(absent.map(({ name }) => [name, withPodsOfToday(readSeries(name), running)]));
  inForce = await live.rules();
  const recorded = inForce.flatMap(({ record, expr, labels }) =>
    record === undefined ? [] : [{ record, expr, labels }],
  );
  const touched = (texts: readonly string[]) => rulesOn(texts.flatMap(namesIn), recorded);
  const rules = touched(Object.values(pages));
  const { data } = (await (await fetch(`${prometheusUrl}/api/v1/status/config`)).json()) as { data: { yaml: string } };
  const externalLabels = (parse(data.yaml) as { global: { external_labels: Record<string, string> } }).global
    .external_labels;
  const written = await ScratchPrometheus.start({ pages, rules, reads: [live], externalLabels });
  started.push(written);
  const event = readSeries(eventSeries);
  const reads = [live, written.api];
  const events = await ScratchPrometheus.start({ pages: { event }, rules: touched([event]), reads, externalLabels });
  started.push(events);
  sources = { live, written: written.api, events: events.api };
  deadline = performance.now() + 120_000;
});

/** Problems that persist for a while: in a new stack, a rule has to wait for the first samples of another. */
async function problems(ask: (proof: Proof) => Promise<string[]>, until = deadline): Promise<string[]> {
  for (;;) {
    const found = await ask(new Proof(sources, context));
    if (found.length === 0 || performance.now() > until) return found;
    await sleep(5000);
  }
}

afterAll(async () => {
  for (const each of started) await each.stop();
});

describe("the fixture series of absent components", () => {
  it("state their source, and belong to a listed component", () => {
    const files = readdirSync(join(projectRoot, "test/data/dashboards/series"));
    const listed = [...writtenParts.map(({ name }) => name), eventSeries];
    expect(files.sort()).toEqual(listed.map((name) => `${name}.prom`).sort());
    for (const name of listed) expect(readSeries(name), name).toMatch(/^# \w.{30}/);
  });

  it("do not exist in the live Prometheus", async () => {
    const there = await Promise.all(
      Object.values(pages)
        .flatMap(seriesIn)
        .map(async (series) => ((await live.has(series)) ? [series] : [])),
    );
    expect(there.flat()).toEqual([]);
  });
});

describe("no panel is empty:", () => {
  it.each(dashboards.map((each) => [each.title, each] as const))("%s", async (_title, dashboard) => {
    expect(await problems((proof) => proof.dashboard(dashboard))).toEqual([]);
  });
});

describe("each rule", () => {
  it("of data/rules is loaded, except those for CloudNativePG, which stack dev does not use", () => {
    const expected = shippedRules()
      .files.filter(({ file }) => file !== "data/rules/postgres-clusters.yaml")
      .flatMap(ruleGroups)
      .flatMap((group) => group.rules.map((rule) => ("alert" in rule ? rule.alert : rule.record)));
    const names = inForce.map(({ alert, record }) => alert ?? record);
    expect(expected.filter((name) => !names.includes(name))).toEqual([]);
  });

  // A subquery such as [6h:5m] samples at multiples of its step on the clock, so its first result can come a whole step later.
  const longestStep = 300_000;

  it("refers to existing series", { timeout: 180_000 + longestStep }, async () => {
    const wrong = async (proof: Proof) =>
      Promise.all(
        inForce.map(async ({ alert, record, expr }) => {
          const problem = await proof.rule(expr);
          return problem === undefined ? [] : [`${alert ?? record} ${problem}`];
        }),
      );
    expect(await problems(async (proof) => (await wrong(proof)).flat(), deadline + longestStep)).toEqual([]);
  });

  it("of a critical alert finds its metrics and labels in real scrapes, unless other-programs.ts lists their program", async () => {
    const series = seriesOf("dev");
    const missing = () =>
      Promise.all(
        series.map(async ({ alert, selector }) => ((await live.has(selector)) ? [] : [`${alert}: ${selector}`])),
      );
    expect(await problems(async () => (await missing()).flat())).toEqual([]);
  });
});

/** How many spans Zipkin has of a trace. */
async function spansOf(trace: string): Promise<number> {
  const path = `/api/v1/namespaces/${config.namespaces.monitoring}/services/zipkin:9411/proxy/api/v2/trace/${trace}`;
  return (JSON.parse(await kubectl(["get", "--raw", path])) as unknown[]).length;
}

// Log panels are not tested: they query Loki, whose image cannot be built here.
describe("no trace panel is empty:", () => {
  const panels = dashboards.flatMap((dashboard) =>
    dashboard.panels
      .filter(({ datasource }) => datasource.uid === "zipkin")
      .map((panel) => [`${dashboard.title}, ${panel.title}`, panel] as const),
  );
  let trace = "";

  beforeAll(async () => {
    // A fresh trace: Zipkin no longer has those from before its last restart.
    trace = (await fetch(`${appUrl}/api/job/run/wakeUp`)).headers.get("x-trace-id") ?? "";
    expect(trace).toMatch(/^[0-9a-f]{32}$/);
    await eventually("a trace is in the logs and in Zipkin", 30, async () =>
      (await spansOf(trace)) > 0 && (await searchLogs(`trace_id:${trace}`)).length > 0 ? true : undefined,
    );
  });

  it.each(panels)("%s", async (_title, { targets }: Panel) => {
    for (const { expr, query } of targets) {
      const id = filledIn(expr ?? query ?? "", { trace }, context);
      expect(await spansOf(id), id).toBeGreaterThan(0);
    }
  });
});

import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import type { Dashboard, Panel } from "./panels.ts";
import { Proof } from "./proof.ts";
import { prometheusBinary } from "./prometheus-process.ts";
import { ScratchPrometheus } from "./scratch-prometheus.ts";
import { hangMillis } from "../../support/hang-timeout.ts";
import { isMissing } from "../../support/missing-program.ts";

function panel(title: string, ...expressions: string[]): Panel {
  return {
    id: 1,
    type: "timeseries",
    title,
    gridPos: { x: 0, y: 0, w: 12, h: 8 },
    datasource: { type: "prometheus", uid: "prometheus" },
    fieldConfig: { defaults: {} },
    targets: expressions.map((expr, index) => ({ refId: "ABC".charAt(index), expr })),
  };
}

function dashboard(panels: readonly Panel[], list: Dashboard["templating"]["list"] = []): Dashboard {
  return { file: "x.json", uid: "x", title: "X", tags: [], schemaVersion: 42, templating: { list }, panels };
}

const livePage = `# TYPE calls counter
calls{job="shop",code="200"} 40
# TYPE up gauge
up{job="shop"} 1
# TYPE idle_seconds histogram
idle_seconds_bucket{job="shop",le="1"} 0
idle_seconds_bucket{job="shop",le="+Inf"} 0
`;
const writtenPage = `# TYPE up gauge
up{job="mesh"} 1
# TYPE mesh_calls counter
mesh_calls{job="mesh"} 7
`;
const eventPage = `# TYPE calls counter
calls{job="shop",code="500"} 1
`;

describe.skipIf(isMissing(prometheusBinary))("the query check, on real Prometheus servers,", () => {
  let all: ScratchPrometheus[] = [];
  let proof: Proof;

  beforeAll(async () => {
    const live = await ScratchPrometheus.start({ pages: { live: livePage } });
    const rules = [
      { record: "mesh:per_call", expr: "mesh:doubled / scalar(calls)" },
      { record: "mesh:doubled", expr: "mesh_calls * 2" },
    ];
    const [written, events] = await Promise.all([
      ScratchPrometheus.start({ pages: { written: writtenPage }, rules, reads: [live.api] }),
      ScratchPrometheus.start({ pages: { events: eventPage } }),
    ]);
    all = [live, written, events];
    const now = { instant: true, stepSeconds: 1 };
    await vi.waitUntil(async () => (await written.api.numbers("mesh:per_call", now)).length > 0, hangMillis);
    // A long interval, so that a rate's range has the scrapes above however late a test runs.
    proof = new Proof({ live: live.api, written: written.api, events: events.api }, { scrapeIntervalSeconds: 300 });
  });

  afterAll(async () => {
    for (const each of all) await each.stop();
  });

  it("accepts panels that show data", async () => {
    const panels = [
      panel("live", "sum(rate(calls[$__rate_interval]))"),
      panel("both", "mesh_calls + on () group_left () sum(calls)", 'up{job="mesh"}'),
      panel("recorded", "mesh:per_call"),
      panel("fallback", 'sum(calls{code="500"}) or 0 * sum(calls)'),
    ];
    expect(await proof.dashboard(dashboard(panels))).toEqual([]);
  });

  it("reports a panel with a misspelled metric, one that would be empty, and one that does not parse", async () => {
    const panels = [
      panel("misspelt", "sum(rate(callls[5m]))"),
      panel("empty", 'calls{code="404"}'),
      panel("nothing but NaN", "calls", "histogram_quantile(0.9, rate(idle_seconds_bucket[$__rate_interval]))"),
      panel("broken", "sum(rate(calls))"),
    ];
    expect((await proof.dashboard(dashboard(panels))).map((problem) => problem.replace(/: .*/, ""))).toEqual([
      'x.json, "misspelt" (A) names what nothing makes',
      'x.json, "empty" (A) would be empty',
      'x.json, "nothing but NaN" (B) would be empty',
      'x.json, "broken" (A) does not parse',
    ]);
  });

  it("allows an empty panel with a no-data message, but not one with an unknown metric", async () => {
    const calm = (title: string, expr: string) => ({
      ...panel(title, expr),
      fieldConfig: { defaults: { noValue: "No call failed." } },
    });
    const panels = [calm("calm", 'calls{code="404"} > 0'), calm("misspelt", "callls > 0")];
    expect(await proof.dashboard(dashboard(panels))).toEqual([
      'x.json, "misspelt" (A) names what nothing makes: callls',
    ]);
  });

  it("does not count failure-only series, or fixtures of another component, as a panel's data", async () => {
    const panels = [panel("faults", 'calls{code="500"}'), panel("part", 'up{job="absent"}')];
    expect(await proof.dashboard(dashboard(panels))).toEqual([
      'x.json, "faults" (A) would be empty: calls{code="500"}',
      'x.json, "part" (A) would be empty: up{job="absent"}',
    ]);
  });

  it("runs the queries of variables, and reports one that returns no values", async () => {
    const variable = (name: string, query: string, all = false) => ({
      name,
      type: "query",
      datasource: { uid: "prometheus" },
      query: { query },
      includeAll: all,
      allValue: ".+",
    });
    const shown = [panel("chosen", 'calls{job="$job", code=~"$code"}')];
    const job = variable("job", "label_values(calls, job)");
    const code = variable("code", 'label_values(calls{job="$job"}, code)', true);
    expect(await proof.dashboard(dashboard(shown, [job, code]))).toEqual([]);
    const none = variable("code", 'label_values(calls{job="none"}, code)');
    expect(await proof.dashboard(dashboard(shown, [job, none]))).toContain(
      "x.json, variable code has no value to choose",
    );
  });

  it("requires series for each selector of a rule, including failure-only series", async () => {
    expect(await proof.rule('calls{code="500"} > 0')).toBeUndefined();
    expect(await proof.rule('rate(calls{code="418"}[5m]) > 0 and up == 1')).toBe(
      'names what nothing makes: calls{code="418"}',
    );
    expect(await proof.rule("sum(")).toMatch(/^does not parse/);
  });
});

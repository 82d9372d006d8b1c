import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { shippedDashboards } from "../../../components/monitoring/dashboards.ts";
import { dashboardProblems, datasourceUids } from "../../../src/plan/monitoring/dashboards.ts";
import { schemaProblems } from "./dashboard-schema.ts";
import { hasManyLines } from "./many-lines.ts";
import { type Dashboard, formProblems, readDashboards } from "./panels.ts";
import { packageRoot } from "../../../src/system/paths.ts";

const files = shippedDashboards();
const dashboards = readDashboards(files);

const panel = {
  id: 1,
  type: "timeseries",
  title: "Requests",
  description: "Requests in a second.",
  gridPos: { x: 0, y: 0, w: 12, h: 8 },
  datasource: { type: "prometheus", uid: "prometheus" },
  fieldConfig: { defaults: { unit: "reqps" }, overrides: [] },
  targets: [{ refId: "A", expr: "up", legendFormat: "{{job}}" }],
};
const dashboard = {
  uid: "d",
  title: "D",
  schemaVersion: 42,
  templating: { list: [] },
  annotations: { list: [] },
  panels: [panel],
};

describe("the dashboards", () => {
  it("match Grafana's schema", () => {
    const changed = (change: object) => ({ file: "x.json", text: JSON.stringify({ ...dashboard, ...change }) });
    const wrong = [
      changed({}),
      changed({ graphTooltip: 7 }),
      changed({ panels: [{ ...panel, type: "graph" }] }),
      changed({ panels: [{ ...panel, options: { tooltip: { mode: "many" } } }] }),
      changed({ panels: [{ ...panel, fieldConfig: { defaults: { unitt: "s" }, overrides: [] } }] }),
      changed({ panels: [{ ...panel, targets: [{ refId: "A", exprr: "up" }] }] }),
    ].map((file, index) => ({ ...file, file: `${index}.json` }));
    const found = schemaProblems([...files, ...wrong]);
    expect(found.filter((problem) => !/^\d\.json/.test(problem))).toEqual([]);
    expect([...new Set(found.map((problem) => problem.slice(0, 6)))]).toEqual(wrong.slice(1).map(({ file }) => file));
  });

  it("all exist, each with a stable uid", () => {
    expect(dashboardProblems(files)).toEqual([]);
    expect(Object.fromEntries(dashboards.map(({ file, uid }) => [file.slice("data/dashboards/".length), uid]))).toEqual(
      {
        "applications/business-metrics.json": "Dm0tD0Qik",
        "applications/databases.json": "quorum-databases",
        "applications/jobs.json": "quorum-jobs",
        "applications/logs.json": "quorum-logs",
        "applications/traces.json": "quorum-traces",
        "applications/workloads.json": "quorum-workloads",
        "backups/backups.json": "quorum-backups",
        "cluster/api-server.json": "quorum-api-server",
        "cluster/certificates.json": "quorum-certificates",
        "cluster/control-plane-care.json": "quorum-control-plane-care",
        "cluster/controllers.json": "quorum-controllers",
        "cluster/coredns.json": "quorum-coredns",
        "cluster/etcd.json": "quorum-etcd",
        "cluster/kubelets.json": "quorum-kubelets",
        "cluster/nodes.json": "quorum-nodes",
        "cluster/overview.json": "quorum-cluster",
        "cluster/pods.json": "quorum-pods",
        "cluster/resources.json": "quorum-resources",
        "cluster/volumes.json": "quorum-volumes",
        "ingress/ingress.json": "quorum-ingress",
        "mesh/mesh.json": "quorum-mesh",
        "mesh/proxies.json": "quorum-mesh-proxies",
        "monitoring/alertmanager.json": "quorum-alertmanager",
        "monitoring/collector.json": "quorum-collector",
        "monitoring/loki.json": "quorum-loki",
        "monitoring/prometheus.json": "quorum-prometheus",
        "monitoring/victoria-logs.json": "quorum-victoria-logs",
      },
    );
  });

  it("use the schema version of the release in data/images.yaml", () => {
    const images = parse(readFileSync(join(packageRoot, "data/images.yaml"), "utf8")) as {
      grafana: { tag: string };
    };
    // Grafana 12.1 to 13.2 have schema 42.
    expect(images.grafana.tag).toMatch(/^(12\.[1-9]|13\.[0-2])\./);
    expect(dashboards.map(({ schemaVersion }) => schemaVersion)).toEqual(dashboards.map(() => 42));
  });

  it.each(dashboards.map((each) => [each.file, each] as const))(
    "%s has all the information that a reader needs",
    (_file, each) => {
      expect(formProblems(each)).toEqual([]);
      expect(each.tags).toContain("quorum");
      for (const { datasource } of each.panels) expect(datasourceUids).toContain(datasource.uid);
    },
  );

  it("have no graph with an unbounded line per pod, node or namespace", () => {
    const graphs = dashboards
      // The original dashboard's query stays unchanged.
      .filter(({ uid }) => uid !== "Dm0tD0Qik")
      .flatMap(({ file, panels }) => panels.map((one) => ({ file, ...one })))
      .filter(
        ({ type, datasource }) => ["timeseries", "state-timeline"].includes(type) && datasource.uid === "prometheus",
      );
    const many = graphs.filter(({ targets }) => targets.some(({ expr = "" }) => hasManyLines(expr)));
    expect(many.map(({ file, title }) => `${file}, ${title}`)).toEqual([]);
  });

  it("do not query a trace or its logs until a trace ID is entered", () => {
    const open = files.flatMap(({ file, text }) => {
      const { panels } = JSON.parse(text) as { readonly panels: readonly object[] };
      return panels.filter((one) => !("collapsed" in one) && JSON.stringify(one).includes('"$trace')).map(() => file);
    });
    expect(open).toEqual([]);
  });

  it("start with the original business dashboard", () => {
    const business = dashboards.find(({ uid }) => uid === "Dm0tD0Qik");
    expect(business?.title).toBe("Business metrics");
    expect(business?.panels[0]).toMatchObject({
      title: "Http requests",
      targets: [
        {
          expr: "sum by (response, action, url, app) (increase(application_api[$__rate_interval]))",
          legendFormat: "{{app}} {{response}} - {{url}}",
        },
      ],
    });
  });
});

describe("an incomplete panel is reported", () => {
  const whole = { ...dashboard, file: "x.json" } as unknown as Dashboard;
  const lacking = (change: object) => formProblems({ ...whole, panels: [{ ...whole.panels[0]!, ...change }] });

  it.each([
    ["missing nothing", {}, []],
    ["missing a description", { description: "" }, ['x.json, "Requests" has no description']],
    ["missing a unit", { fieldConfig: { defaults: {} } }, ['x.json, "Requests" has no unit']],
    ["missing a legend", { targets: [{ refId: "A", expr: "up" }] }, ['x.json, "Requests" has no legend for A']],
    ["missing a query", { targets: [] }, ['x.json, "Requests" asks for nothing']],
    [
      "too narrow for its title",
      { type: "stat", title: "Requests in a second", gridPos: { x: 0, y: 0, w: 4, h: 4 } },
      ['x.json, "Requests in a second" has a title that is cut off'],
    ],
    ["outside the page", { gridPos: { x: 14, y: 0, w: 12, h: 8 } }, ['x.json, "Requests" is wider than the page']],
  ])("%s", (_what, change, problems) => {
    expect(lacking(change)).toEqual(problems);
  });

  it("a position that does not overlap", () => {
    const second = { ...whole.panels[0]!, title: "Errors", gridPos: { x: 11, y: 7, w: 12, h: 8 } };
    expect(formProblems({ ...whole, panels: [...whole.panels, second] })).toEqual([
      'x.json, "Errors" lies over "Requests"',
    ]);
  });
});

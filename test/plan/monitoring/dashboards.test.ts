import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { alertRules } from "../../../components/monitoring/alert-rules.ts";
import {
  allDashboardProblems,
  grafanaDashboards,
  ownDashboards,
  shippedDashboards,
} from "../../../components/monitoring/dashboards.ts";
import { type DashboardFile, dashboardProblems, planDashboards } from "../../../src/plan/monitoring/dashboards.ts";
import { formatProblem } from "../../../src/plan/util/problems.ts";

const dashboard = (more: object = {}) => ({ uid: "abc", title: "A", panels: [], ...more });
const file = (name: string, content: object | string, folder = "own"): DashboardFile => ({
  file: `${name}.json`,
  folder,
  text: typeof content === "string" ? content : JSON.stringify(content),
});
const problems = (...files: DashboardFile[]) => dashboardProblems(files).map(formatProblem);

describe("a dashboard", () => {
  it.each<[string, object | string, string[]]>([
    ["that is valid", dashboard({ panels: [{ id: 1, datasource: { uid: "prometheus" } }, { id: 2 }] }), []],
    ["that is not JSON", "{", [expect.stringMatching(/^a\.json is not valid JSON: .*; export the dashboard again$/)]],
    ["that is a list", [], ["a.json is not a dashboard, which is a JSON object; export the dashboard again"]],
    [
      "in another format",
      { kind: "Dashboard", spec: { title: "A" } },
      [
        "a.json has the dashboard inside another object; export it in the classic format, which has the fields uid, title and panels at the top level",
      ],
    ],
    [
      "without uid and title",
      { panels: [] },
      [
        "a.json: uid is missing, but it is used in links, so it must be 1 to 40 letters, digits, hyphens and underscores; set a permanent one",
        "a.json: title is missing, but users find a dashboard by its title; set one",
      ],
    ],
    [
      "with a uid that is too long",
      dashboard({ uid: "x".repeat(41) }),
      [
        `a.json: uid is "${"x".repeat(41)}", but it is used in links, so it must be 1 to 40 letters, digits, hyphens and underscores; set a permanent one`,
      ],
    ],
    [
      "with a duplicate panel ID, one of them in a row",
      dashboard({
        panels: [
          { id: 1, title: "One" },
          { id: 2, type: "row", panels: [{ id: 1 }] },
        ],
      }),
      ['a.json: panels has id 1 for "One" and for a panel without a title; change one of them'],
    ],
    [
      "with datasources that no stack has",
      dashboard({
        panels: [{ id: 1, targets: [{ datasource: { type: "prometheus", uid: "${DS_PROMETHEUS}" } }] }],
        annotations: { list: [{ datasource: "-- Grafana --" }] },
        templating: { list: [{ name: "x", type: "query", datasource: "Tempo" }] },
      }),
      ["${DS_PROMETHEUS}", "Tempo"].map(
        (uid) =>
          `a.json: datasource is "${uid}", but a stack has prometheus, loki, zipkin or alertmanager; set one of these uids, or a variable of the dashboard`,
      ),
    ],
    [
      "with a variable for the datasource, or the default one",
      dashboard({
        panels: [{ datasource: { uid: "${source}" } }, { datasource: "$source" }, { datasource: null }],
        templating: { list: [{ name: "source", type: "datasource" }] },
      }),
      [],
    ],
    [
      "that is too large",
      dashboard({ description: "x".repeat(900 * 1024) }),
      ["a.json has 901 KiB, but the maximum size of a dashboard is 900 KiB; split it"],
    ],
  ])("%s", (_, content, expected) => {
    expect(problems(file("a", content))).toEqual(expected);
  });

  it("has a uid that is unique across files", () => {
    expect(problems(file("a", dashboard()), file("b", dashboard({ title: "B" }), "other"))).toEqual([
      'b.json: uid is "abc", but a.json already has that uid; change one of them',
    ]);
  });
});

describe("folders", () => {
  it("store their dashboards by uid, so that a file can be renamed", () => {
    const text = JSON.stringify(dashboard());
    const planned = planDashboards([file("b", dashboard({ uid: "b" }), "api-server"), file("x", text)]);
    expect(planned).toEqual([
      {
        folder: "api-server",
        title: "Api server",
        configMaps: [
          { name: "grafana-dashboards-api-server", data: { "b.json": JSON.stringify(dashboard({ uid: "b" })) } },
        ],
      },
      { folder: "own", title: "Own", configMaps: [{ name: "grafana-dashboards-own", data: { "abc.json": text } }] },
    ]);
  });

  it("spill into another ConfigMap when one is full, and lose nothing", () => {
    const large = (uid: string, kib: number) => file(uid, dashboard({ uid, description: "x".repeat(kib * 1024) }));
    const [directory] = planDashboards([large("a", 500), large("b", 500), large("c", 300), large("d", 890)]);
    expect(directory?.configMaps.map(({ name, data }) => [name, Object.keys(data)])).toEqual([
      ["grafana-dashboards-own", ["a.json", "c.json"]],
      ["grafana-dashboards-own-2", ["b.json"]],
      ["grafana-dashboards-own-3", ["d.json"]],
    ]);
    // Any two of them fit.
    const [three] = planDashboards([large("a", 400), large("b", 400), large("c", 400)]);
    expect(three?.configMaps.map(({ data }) => Object.keys(data))).toEqual([["a.json", "b.json"], ["c.json"]]);
  });
});

describe("files", () => {
  it("of the project are valid, and include the dashboard of the sample's article", () => {
    const files = shippedDashboards();
    expect(dashboardProblems(shippedDashboards())).toEqual([]);
    const seed = files.find(({ text }) => (JSON.parse(text) as { uid: string }).uid === "Dm0tD0Qik");
    expect(JSON.parse(seed?.text ?? "{}")).toMatchObject({
      title: "Business metrics",
      panels: expect.arrayContaining([expect.objectContaining({ title: "Http requests" })]) as unknown,
    });
  });

  it("of the project show the same ingress certificate series that the alert uses", () => {
    const { groups } = parse(alertRules()["ingress"] ?? "") as {
      groups: { rules: { alert: string; expr: string }[] }[];
    };
    const rules = groups.flatMap((group) => group.rules).filter(({ alert }) => alert === "IngressCertificateExpires");
    const shown = shippedDashboards()
      .flatMap(({ text }) => (JSON.parse(text) as { panels: { targets?: { expr?: string }[] }[] }).panels)
      .flatMap(({ targets = [] }) => targets.flatMap(({ expr = "" }) => expr))
      .filter((expr) => expr.includes("traefik_tls_certs_not_after"));
    expect(shown).toHaveLength(2);
    for (const expr of shown) for (const rule of rules) expect(rule.expr).toContain(`${expr} < `);
  });

  it("of the user are found by pattern, each once; a pattern without matches is rejected by its key", () => {
    const { files, problems: found } = ownDashboards([
      "test/fixtures/dashboards/*.json",
      "test/fixtures/dashboards/shop.json",
      "dashboards/none*.json",
    ]);
    expect(files.map(({ file: name, folder }) => [name, folder])).toEqual([
      ["test/fixtures/dashboards/cart.json", "own"],
      ["test/fixtures/dashboards/shop.json", "own"],
    ]);
    expect(found.map(formatProblem)).toEqual([
      'quorum:monitoring.grafana.dashboards[2] is "dashboards/none*.json", but the project has no such file; set an existing one, or remove it',
    ]);
  });

  it("of the user are checked against the project's", () => {
    const found = allDashboardProblems(["test/fixtures/dashboards/cart.json"], true).map(formatProblem);
    expect(found).toHaveLength(1);
    expect(found[0]).toMatch(
      /^test\/fixtures\/dashboards\/cart\.json: uid is "Dm0tD0Qik", but data\/dashboards\/.+\.json already has that uid/,
    );
  });
  it("of both are shown, and rejected if nothing would show them", () => {
    const shop = ["test/fixtures/dashboards/shop.json"];
    expect(grafanaDashboards(shop).map(({ file: name }) => name)).toEqual([
      ...shippedDashboards().map(({ file: name }) => name),
      ...shop,
    ]);
    expect(allDashboardProblems(shop, true)).toEqual([]);
    expect(allDashboardProblems([], false)).toEqual([]);
    expect(allDashboardProblems(shop, false).map(formatProblem)).toEqual([
      "quorum:monitoring.grafana.dashboards has files, but this stack has no UI for dashboards; set quorum:monitoring.dashboards.enabled or .grafana.enabled to true, or remove it",
    ]);
  });
});

import { describe, expect, test } from "vitest";
import { shippedDashboards } from "../../../components/monitoring/dashboards.ts";
import { datasourceUids } from "../../../src/plan/monitoring/dashboards.ts";
import { filledDashboards } from "../../../src/plan/monitoring/filled-dashboards.ts";
import { parseConfig } from "../../../src/config/parse.ts";
import { hasSeries } from "../../../src/program/monitoring/dashboards.ts";
import { formProblems, readDashboards } from "../../data/dashboards/panels.ts";
import { stackSections } from "../../support/stack-sections.ts";

const files = shippedDashboards();
const named = (all: readonly { readonly file: string }[]) => all.map(({ file }) => file);
const read = (all: readonly { readonly file: string; readonly text: string }[], name: string) =>
  JSON.parse(all.find(({ file }) => file.endsWith(name))?.text ?? "") as {
    readonly panels: readonly { readonly title: string }[];
    readonly links: readonly { readonly title: string; readonly url?: string }[];
  };

test("a stack with every component shows the dashboards unchanged", () => {
  expect(filledDashboards(files, { datasources: datasourceUids })).toEqual(files);
});

test("without Loki there is no log dashboard, and no log panel in other dashboards", () => {
  const filled = filledDashboards(files, { datasources: ["prometheus", "zipkin", "alertmanager"] });
  expect(named(files).filter((file) => !named(filled).includes(file))).toEqual([
    "data/dashboards/applications/logs.json",
  ]);
  const traces = readDashboards(filled).find(({ uid }) => uid === "quorum-traces");
  const titles = traces?.panels.map(({ title }) => title);
  expect(titles).toContain("Trace");
  expect(titles).not.toContain("Logs of the trace");
});

test("each dashboard links to an external log page", () => {
  const logsPage = "https://logs.example.com/select/vmui/";
  const filled = filledDashboards(files, { datasources: ["prometheus"], logsPage });
  for (const { file } of filled)
    expect(read(filled, file).links.at(-1)).toMatchObject({ title: "Logs", url: logsPage });
});

describe("a stack has no dashboards or panels for what it does not measure:", () => {
  const everything = stackSections("everything");
  const stacks = {
    "dev's": stackSections("dev"),
    "prod's": stackSections("prod"),
    "one with every part": {
      ...everything,
      edition: 4,
      services: { ...everything["services"], cache: { image: `redis:8@sha256:${"a".repeat(64)}`, mesh: false } },
    },
    "one on an existing cluster": { ...stackSections("prod"), controlPlane: { mode: "existing", context: "cloud" } },
    "one on a shared cluster": {
      ...stackSections("prod"),
      platform: "shared",
      security: {},
      controlPlane: { mode: "existing", context: "cloud" },
      monitoring: { grafana: { enabled: true }, alertmanager: { enabled: true, unattended: true } },
    },
  };
  const shown = (sections: object) => {
    const config = parseConfig(sections as never);
    const datasources = datasourceUids.filter((uid) => config.monitoring[uid].enabled);
    return readDashboards(filledDashboards(files, { datasources, canHave: hasSeries(config as never) }));
  };

  const missing: Readonly<Record<keyof typeof stacks, readonly string[]>> = {
    "dev's": ["databases", "backups", "ingress", "mesh", "mesh-proxies"],
    "prod's": ["databases", "backups", "ingress", "victoria-logs"],
    "one with every part": [],
    "one on an existing cluster": [
      ...["databases", "backups", "control-plane-care", "controllers", "etcd"],
      ...["ingress", "victoria-logs"],
    ],
    "one on a shared cluster": [
      ...[
        "databases",
        "jobs",
        "logs",
        "traces",
        "backups",
        "api-server",
        "certificates",
        "control-plane-care",
        "controllers",
        "coredns",
      ],
      ...["etcd", "kubelets", "nodes", "cluster", "pods", "resources", "volumes", "ingress"],
      ...["collector", "loki", "victoria-logs"],
    ],
  };

  test.each(Object.keys(stacks) as (keyof typeof stacks)[])("%s", (name) => {
    const left = shown(stacks[name]);
    const uids = new Set(left.map(({ uid }) => uid));
    const gone = readDashboards(files).filter(({ uid }) => !uids.has(uid));
    expect(gone.map(({ uid }) => uid.replace("quorum-", ""))).toEqual(missing[name]);
    // The remaining panels are laid out without gaps, and are complete.
    expect(left.flatMap(formProblems)).toEqual([]);
    for (const { file, panels } of left)
      expect(Math.max(...panels.map(({ gridPos }) => gridPos.x + gridPos.w)), file).toBe(24);
  });

  test("dev, whose traces are viewed elsewhere, has no trace ID variable", () => {
    const config = parseConfig(stackSections("dev"));
    const here = filledDashboards(files, { datasources: ["prometheus"], canHave: hasSeries(config as never) });
    const variables = readDashboards(here).map(({ uid, templating }) => [uid, templating.list.map(({ name }) => name)]);
    expect(Object.fromEntries(variables)).toMatchObject({ "quorum-traces": [], "quorum-nodes": ["node"] });
  });

  test("without monitored certificates, the kubelet certificate panels fill the page", () => {
    const certificates = shown(stacks["prod's"]).find(({ uid }) => uid === "quorum-certificates");
    expect(certificates?.panels.map(({ title, gridPos }) => [title, gridPos])).toEqual([
      ["Client cert expiry", { x: 0, y: 0, w: 12, h: 4 }],
      ["Kubelet cert expiry", { x: 12, y: 0, w: 12, h: 4 }],
      ["Kubelet certificate expiry by node", { x: 0, y: 4, w: 24, h: 8 }],
    ]);
  });
});

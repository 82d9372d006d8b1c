import { describe, expect, it, test } from "vitest";
import { parse } from "yaml";
import { shippedRules } from "../../components/monitoring/alert-rules.ts";
import { shippedDashboards } from "../../components/monitoring/dashboards.ts";
import { dashboardOf, type LinkedAlert, podsOf } from "../../src/dashboards-ui/src/alert-links.ts";
import { keptSettings } from "../../src/dashboards-ui/src/kept-settings.ts";
import { zoomed } from "../../src/dashboards-ui/src/zoom.ts";

const minute = 60_000;
const now = Date.parse("2026-11-23T12:00:00Z");
const alert = (name: string, labels: LinkedAlert["labels"], more: Partial<LinkedAlert> = {}): LinkedAlert => {
  return { name, labels, fires: true, since: now - 20 * minute, until: now, ...more };
};

interface Dashboard {
  readonly uid: string;
  readonly templating?: { readonly list?: readonly { readonly name: string }[] };
}
const dashboards = shippedDashboards().map(({ text }) => JSON.parse(text) as Dashboard);
const variables = new Map(dashboards.map(({ uid, templating }) => [uid, templating?.list?.map(({ name }) => name)]));
const uids = new Set(variables.keys());

describe("an alert's dashboard", () => {
  test.each([
    [
      "PodCrashLooping",
      { namespace: "apps", pod: "web-1" },
      "/d/quorum-pods?var-namespace=apps&var-pod=web-1&start=1h",
    ],
    [
      "DeploymentReplicasMissing",
      { namespace: "apps", deployment: "web" },
      "/d/quorum-pods?var-namespace=apps&var-workload=web&start=1h",
    ],
    [
      "ServiceErrorsHigh",
      { namespace: "apps", service: "web" },
      "/d/quorum-workloads?var-namespace=apps&var-service=web&start=1h",
    ],
    ["NodeDown", { node: "a" }, "/d/quorum-nodes?var-node=a&start=1h"],
    ["EtcdDiskSlow", { instance: "10.0.0.1:2381", pod: "etcd-a" }, "/d/quorum-etcd?start=1h"],
    ["OwnAlert", { team: "shop" }, undefined],
  ])("%s %o", (name, labels, expected) => {
    expect(dashboardOf(alert(name, labels), uids)).toBe(expected);
  });

  it("shows the time of the alert", () => {
    const startedAt = (hours: number) =>
      dashboardOf(alert("NodeDown", {}, { since: now - hours * 60 * minute }), new Set(["quorum-nodes"]));
    expect(startedAt(2)).toBeUndefined();
    const node = (more: Partial<LinkedAlert>) => dashboardOf(alert("NodeDown", { node: "a" }, more), uids);
    expect(node({ since: now - 300 * minute })).toContain("start=6h");
    expect(node({ since: now - 3000 * minute })).toContain("start=24h");
    expect(node({ fires: false, until: now - 10 * minute })).toContain(
      `start=${now - 50 * minute}&end=${now + 20 * minute}`,
    );
  });

  it("exists for every quorum alert, and has the linked variables", () => {
    const objects = { namespace: "a", pod: "b", node: "c" };
    const names = shippedRules().files.flatMap(({ text }) =>
      (parse(text) as { groups: { rules: { alert?: string }[] }[] }).groups.flatMap(({ rules }) =>
        rules.flatMap((rule) => rule.alert ?? []),
      ),
    );
    expect(names.length).toBeGreaterThan(100);
    for (const name of names) {
      const [, uid = "", query = ""] =
        /^\/d\/([\w-]+)\?(.*)$/.exec(dashboardOf(alert(name, objects), uids) ?? "") ?? [];
      expect(variables.keys(), name).toContain(uid);
      const used = [...new URLSearchParams(query).keys()].flatMap((key) =>
        key.startsWith("var-") ? [key.slice(4)] : [],
      );
      expect(variables.get(uid) ?? [], name).toEqual(expect.arrayContaining(used));
    }
  });

  it("is never a dashboard that the page does not have", () => {
    expect(dashboardOf(alert("EtcdDiskSlow", { node: "a" }), new Set(["quorum-nodes"]))).toBe(
      "/d/quorum-nodes?var-node=a&start=1h",
    );
  });
});

test.each([
  ["Deployment", "web", ["web-6d4f8c9b75-x7k2p"], ["web-admin-6d4f8c9b75-x7k2p", "web-frontend-x7k2p", "web-0"]],
  ["StatefulSet", "db", ["db-0", "db-12"], ["db-replica-0", "db-0-x7k2p"]],
  ["DaemonSet", "agent", ["agent-x7k2p"], ["agent-6d4f8c9b75-x7k2p", "agent-linux"]],
  ["CronJob", "report", ["report-29000000-x7k2p"], ["report-daily-29000000-x7k2p", "report-0"]],
  ["Job", "seed", ["seed-0123abcdef-x7k2p", "seed-0123abcdef-2-x7k2p", "seed-x7k2p"], ["seed-more-x7k2p"]],
  ["Cluster", "main", ["main-1"], ["main-1-initdb-x7k2p"]],
])("the pod pattern of a %s %s matches no other workload's pods", (kind, name, own, others) => {
  const pattern = new RegExp(`^(?:${podsOf(kind, name)})$`);
  expect(own.filter((pod) => !pattern.test(pod))).toEqual([]);
  expect(others.filter((pod) => pattern.test(pod))).toEqual([]);
});

test("links keep the time range and variables, and nothing else", () => {
  expect(keptSettings("?start=6h&refresh=30s&query=up&var-namespace=apps")).toBe(
    "?start=6h&refresh=30s&var-namespace=apps",
  );
  expect(keptSettings("?query=up")).toBe("");
});

describe("zooming", () => {
  const at = (minutes: number) => new Date(now - minutes * minute);

  it("keeps a range up to now relative", () => {
    expect(zoomed({ pastDuration: "1h" }, 2, new Date(now))).toEqual({ pastDuration: "2h" });
    expect(zoomed({ pastDuration: "12h" }, 2, new Date(now))).toEqual({ pastDuration: "1d" });
    expect(zoomed({ pastDuration: "1h" }, 0.5, new Date(now))).toEqual({ pastDuration: "30m" });
    expect(zoomed({ pastDuration: "1m" }, 0.5, new Date(now))).toEqual({ pastDuration: "1m" });
  });

  it("widens a past range on both sides, until it reaches the present", () => {
    expect(zoomed({ start: at(120), end: at(100) }, 2, new Date(now))).toEqual({ start: at(130), end: at(90) });
    expect(zoomed({ start: at(30), end: at(10) }, 2, new Date(now))).toEqual({ pastDuration: "1h" });
  });
});

import { describe, expect, it } from "vitest";
import {
  dashboardLabels,
  existingPrometheus,
  type LivePrometheus,
} from "../../../src/plan/monitoring/existing/index.ts";

const all = { podMonitorNamespaceSelector: {}, ruleNamespaceSelector: {} };
const live = (name: string, spec: LivePrometheus["spec"] = {}) => ({
  metadata: { name, namespace: "observe" },
  spec: { ...all, ...spec },
});
const byRelease = { matchLabels: { release: "kps" } };

function found(...list: LivePrometheus[]) {
  const warnings: string[] = [];
  return { prometheus: existingPrometheus(list, (text) => warnings.push(text)), warnings };
}

describe("an existing Prometheus", () => {
  it("is recorded with the labels that its selectors require", () => {
    const { prometheus, warnings } = found(
      live("kps", {
        podMonitorSelector: byRelease,
        ruleSelector: { matchExpressions: [{ key: "role", operator: "In", values: ["alerts", "records"] }] },
      }),
    );
    expect(prometheus).toEqual({ namespace: "observe", name: "kps", labels: { release: "kps", role: "alerts" } });
    expect(warnings).toEqual([]);
    expect(found(live("open", { podMonitorSelector: {}, ruleSelector: {} })).prometheus?.labels).toEqual({});
  });

  it("is not recorded if it ignores objects of others, with a warning", () => {
    const own = live("own", { podMonitorSelector: {}, ruleSelector: {}, podMonitorNamespaceSelector: byRelease });
    expect(found(own)).toEqual({
      prometheus: undefined,
      warnings: ["Prometheus observe/own does not select objects of this stack: change its namespace selectors"],
    });
    expect(found(live("none")).warnings).toEqual([
      "Prometheus observe/none does not select objects of this stack: change its podMonitorSelector or ruleSelector",
    ]);
  });

  it("is selected in the stack file if there are several", () => {
    const open = { podMonitorSelector: {}, ruleSelector: {} };
    expect(found(live("a", open), live("b", open))).toEqual({
      prometheus: undefined,
      warnings: [
        "the cluster has several Prometheus: observe/a, observe/b; set quorum:monitoring.existing.prometheus to one of them",
      ],
    });
  });
});

it("a Grafana with a sidecar shows ConfigMaps with the sidecar's label", () => {
  const env = [
    { name: "LABEL", value: "grafana_dashboard" },
    { name: "LABEL_VALUE", value: "1" },
  ];
  const pod = { spec: { containers: [{ name: "grafana-sc-dashboard", env }, { name: "grafana" }] } };
  expect(dashboardLabels([pod])).toEqual({ grafana_dashboard: "1" });
  expect(dashboardLabels([{ spec: { containers: [{ name: "grafana" }] } }])).toBeUndefined();
});

import { describe, expect, it } from "vitest";
import { verdictOf } from "../../src/dashboards-ui/src/verdict.ts";

const ready = { workloads: [{ wanted: 2, ready: 2 }], alerts: 0, services: [], missing: [] };

describe("the first line of the overview", () => {
  it("is not green for ready pods alone", () => {
    const known = { ...ready, services: [{ name: "web", checks: [] }], missing: ["CPU and memory", "volumes"] };
    expect(verdictOf(known)).toEqual({
      severity: "info",
      text: "All pods are ready, no alert needs attention. Not measured: requests, CPU and memory, volumes.",
    });
  });

  it("does not call pods ready that nothing reports", () => {
    expect(verdictOf({ ...ready, workloads: [] })).toEqual({
      severity: "info",
      text: "No alert needs attention. Not measured: pods, requests.",
    });
  });

  it("is green if the site responds", () => {
    expect(verdictOf({ ...ready, services: [{ name: "web", checks: [{ isUp: true }] }] })).toEqual({
      severity: "success",
      text: "All pods are ready, 1 site responds, no alert needs attention. Not measured: requests.",
    });
  });

  it.each([
    ["a failed check", { checks: [{ isUp: true }, { isUp: false }] }],
    ["server errors", { checks: [], requests: { errors: 1 } }],
  ])("warns of %s before an alert fires", (_, service) => {
    const { severity, text } = verdictOf({ ...ready, services: [{ name: "web", ...service }] });
    expect([severity, text.split(".")[0]]).toEqual(["warning", "Requests to web fail"]);
  });

  it("counts workloads without their pods, and alerts", () => {
    expect(verdictOf({ ...ready, workloads: [{ wanted: 2, ready: 1 }], alerts: 2 }).text).toMatch(
      /^1 workload lacks ready pods, 2 alerts fire\./,
    );
  });
});

it("a service whose name several stacks have is named with its namespace", () => {
  const services = ["apps", "blog"].map((namespace) => ({
    name: "web",
    namespace,
    checks: [{ isUp: namespace === "apps" }],
  }));
  expect(verdictOf({ workloads: [], alerts: 0, services, missing: [] }).text).toMatch(/^Requests to blog\/web fail\./);
});

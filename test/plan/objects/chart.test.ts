import { expect, it } from "vitest";
import { planChart } from "../../../src/plan/objects/chart.ts";

const planOf = (document: object) => planChart("shop", JSON.stringify(document), JSON.stringify(document), "apps");

it("names an object of a chart after its generateName", () => {
  const { rest } = planOf({ apiVersion: "batch/v1", kind: "Job", metadata: { generateName: "migrate-" } });
  expect(rest.map(({ metadata }) => metadata)).toEqual([{ name: "migrate", namespace: "apps" }]);
});

it.each([
  [{ apiVersion: "kustomize.config.k8s.io/v1beta1", kind: "Kustomization" }, "a Kustomization"],
  [{ replicas: 1 }, "a document"],
])("rejects a chart that renders %j", (document, what) => {
  expect(() => planOf(document)).toThrow(`the chart renders ${what} that is not a Kubernetes object`);
});

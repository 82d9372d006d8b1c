import { expect, test } from "vitest";
import { valueAt } from "../../src/plan/util/index.ts";
import { runProgram } from "../support/run-program.ts";
import { runnableSections } from "../support/stack-sections.ts";

test("each object waits for its namespace, also if a manifest creates that and Prometheus scrapes it", async () => {
  const dev = runnableSections("dev");
  const scrape = [{ job: "ledger", pods: { namespace: "ledger", labels: { app: "ledger" }, port: 9090 } }];
  const { resources } = await runProgram({
    ...dev,
    manifests: { volumes: "test/fixtures/manifests/volumes.yaml" },
    monitoring: { ...dev["monitoring"], prometheus: { scrape } },
  });
  expect(resources.map(({ name }) => name)).toContain("prometheus-role-ledger");
  const needs = new Map<string, Set<string>>();
  for (const { urn, parent = [], dependencies } of resources)
    needs.set(urn, new Set([parent, dependencies].flat().flatMap((other) => [other, ...(needs.get(other) ?? [])])));
  const early = resources
    .filter(({ type }) => type === "kubernetes:core/v1:Namespace")
    .flatMap((namespace) =>
      resources.filter(
        ({ urn, inputs }) =>
          valueAt(inputs, ["metadata", "namespace"]) === valueAt(namespace.inputs, ["metadata", "name"]) &&
          !needs.get(urn)?.has(namespace.urn),
      ),
    );
  expect(early.map(({ name }) => name)).toEqual([]);
});

import { expect, it } from "vitest";
import { dataChanges } from "../../../src/plan/workloads/index.ts";

const cluster = (name: string, apiVersion = "postgresql.cnpg.io/v1") => ({
  apiVersion,
  kind: "Cluster",
  metadata: { name, namespace: "apps" },
});

const compare = (before: ReturnType<typeof cluster>[], after: typeof before, consent = {}) => {
  const rules = { generatedSecrets: [], guardedVolumes: [], consent, isRollback: false };
  return dataChanges({ before, after, services: [], known: {}, rules });
};

it.each([
  ["removed", []],
  ["renamed", [cluster("store-db")]],
])("a Cluster of CloudNativePG is not %s without consent", (_, after) => {
  const [refusal, ...others] = compare([cluster("shop-db")], after);
  expect([refusal?.fix, others]).toEqual([expect.stringContaining("apps/cluster/shop-db: none"), []]);
  const consent = { "apps/cluster/shop-db": "none" };
  expect(compare([cluster("shop-db")], after, consent).filter(({ isAllowed }) => !isAllowed)).toEqual([]);
});

it("a Cluster that stays, or that is another operator's, needs none", () => {
  expect(compare([cluster("shop-db"), cluster("nodes", "cluster.x-k8s.io/v1")], [cluster("shop-db")])).toEqual([]);
});

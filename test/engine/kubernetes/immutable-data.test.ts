import { expect, test } from "vitest";
import { immutableField } from "../../../src/engine/kubernetes/rejections.ts";

test.each([
  ["v1", "PersistentVolumeClaim", false],
  ["v1", "PersistentVolume", false],
  ["apiextensions.k8s.io/v1", "CustomResourceDefinition", false],
  ["postgresql.cnpg.io/v1", "Cluster", false],
  ["apps/v1", "Deployment", true],
  ["rbac.authorization.k8s.io/v1", "RoleBinding", true],
])("for an immutable field of %s %s, a deletion is advised: %s", (apiVersion, kind, isAdvised) => {
  const { message } = immutableField({ apiVersion, kind, metadata: { name: "db" } }, "spec");
  expect(message.includes("kubectl delete")).toBe(isAdvised);
});

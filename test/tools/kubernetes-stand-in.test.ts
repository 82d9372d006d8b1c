import { expect, it } from "vitest";
import { unknown } from "../../src/engine/runtime/registration.ts";
import { diff } from "../e2e/support/real-engine/kubernetes-diff.ts";

const job = (name: unknown, image: unknown) => ({
  apiVersion: "batch/v1",
  kind: "Job",
  metadata: { name: name as string, namespace: "apps" },
  spec: { template: { spec: { containers: [{ image }] } } },
});

it.each([
  ["whose name is unknown in a preview", job(unknown, unknown), ["metadata.name", "spec.template"], false],
  ["that keeps its name", job("migrate-1", "new"), ["spec.template"], true],
])("the stand-in for Pulumi's provider replaces a Job %s", (_, after, replaces, deleteBeforeReplace) => {
  expect(diff(job("migrate-1", "old"), after)).toEqual({ changes: true, replaces, deleteBeforeReplace });
});

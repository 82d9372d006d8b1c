import { expect, test } from "vitest";
import { endingAtOnce } from "../../engine/cluster/end-pods.ts";
import type { DesiredObject } from "../../engine/program/objects.ts";
import { object } from "./objects.ts";

const image = `localhost:5000/q/app:dev@sha256:${"a".repeat(64)}`;
const container = { name: "c", image, lifecycle: { preStop: { sleep: { seconds: 5 } } } };
const workload = (kind: string, fields = {}, containers: object[] = [container]) =>
  object(kind, "web", { apiVersion: "apps/v1", spec: { ...fields, template: { spec: { containers } } } });
const quick = { terminationGracePeriodSeconds: 1, containers: [{ name: "c", image }] };

test.each([
  ["a StatefulSet", workload("StatefulSet"), quick],
  ["a Deployment that recreates its pods", workload("Deployment", { strategy: { type: "Recreate" } }), quick],
  ["a rolling Deployment, to which browsers stay connected", workload("Deployment"), quick],
  [
    "a database that is not built here",
    workload("StatefulSet", {}, [{ name: "db", image: "postgres:18" }]),
    { containers: [{ name: "db", image: "postgres:18" }] },
  ],
])("during development, old pods of %s terminate quickly", (_, before, pod) => {
  const [after] = endingAtOnce([{ object: before } as DesiredObject], [{ reference: image }]);
  expect((after?.object["spec"] as { template: object }).template).toEqual({ spec: pod });
});

test("during development, a new pod without probes counts at once", () => {
  const worker = { object: workload("Deployment", { minReadySeconds: 10 }) } as DesiredObject;
  expect(endingAtOnce([worker], [{ reference: image }])[0]?.object["spec"]).not.toHaveProperty("minReadySeconds");
});

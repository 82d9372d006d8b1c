import { expect, test } from "vitest";
import { preemptForJobs } from "../../../src/engine/kubernetes/preempt.ts";
import { priorityClassName } from "../../../src/plan/catalog/index.ts";
import { object } from "../../support/engine-objects.ts";
import { lineOf } from "../../support/fake-api/requests.ts";
import { FakeCluster } from "../../support/fake-kubectl.ts";

test("a pod of staging that yields to a job is deleted and named", async () => {
  const containers = [{ resources: { requests: { memory: "600Mi" } } }];
  const job = object("Pod", "migrate-1", {
    namespace: "apps",
    spec: { priorityClassName: priorityClassName("batch"), containers },
    status: { conditions: [{ type: "PodScheduled", status: "False", message: "1 Insufficient memory" }] },
  });
  const cluster = new FakeCluster([
    object("Node", "a", { status: { allocatable: { cpu: "2", memory: "1000Mi" } } }),
    object("Pod", "web-1", {
      namespace: "staging",
      spec: { nodeName: "a", priorityClassName: "quorum-preemptible", containers },
    }),
  ]);
  expect(await preemptForJobs(cluster.kubectl, [job])).toEqual([
    "pod staging/web-1 is preempted, as migrate-1 needs its room",
  ]);
  expect(cluster.writes.map(({ request }) => request && lineOf(request))).toEqual([
    "patch pods apps/migrate-1",
    "delete pods staging/web-1",
  ]);
});

import { expect, test } from "vitest";
import { diagnose } from "../../../src/engine/diagnosis/diagnose.ts";
import { Evidence } from "../../../src/engine/diagnosis/evidence.ts";
import { specOf, templateOf } from "../../../src/engine/kubernetes/live-fields.ts";
import type { KubeObject } from "../../../src/engine/runtime/objects.ts";
import { object } from "../../support/engine-objects.ts";
import { fakeClient } from "../../support/fake-api/client.ts";
import { ok } from "../../support/fake-api/requests.ts";
import { previewShop } from "../../support/shop-stack.ts";

/** The Job of a scheduled run that has failed. */
async function failedRun(edition: number, reason: string, settings: object = {}): Promise<KubeObject> {
  const night = { schedule: "@daily", image: "registry.example.com/api:1.0.0", activeDeadlineSeconds: 15, ...settings };
  const { objects } = await previewShop({ edition, jobs: { night }, monitoring: { prometheus: { enabled: false } } });
  const spec = specOf(specOf(objects.find((each) => each.object.kind === "CronJob")?.object).jobTemplate);
  return object("Job", "night-1", {
    namespace: "apps",
    spec,
    status: { conditions: [{ type: "Failed", status: "True", reason }] },
  });
}

async function explained(job: KubeObject, pods: readonly KubeObject[] = []): Promise<readonly string[] | undefined> {
  const kubectl = fakeClient(({ verb }) => (verb === "log" ? ok("waiting for a lock\n") : undefined));
  return (await diagnose(job, { evidence: new Evidence(kubectl), pods }))?.lines;
}

const stopped = "night was stopped after 15 s; if it needs longer, raise jobs.night.activeDeadlineSeconds";

test.each([
  ["BackoffLimitExceeded", 1],
  ["PodFailurePolicy", 137],
])("in edition 4, the pod of a run that fails with %s explains it", async (reason, exitCode) => {
  const job = await failedRun(4, reason);
  const pod = object("Pod", "night-1-a", {
    namespace: "apps",
    metadata: { labels: { "batch.kubernetes.io/job-name": "night-1" } },
    spec: templateOf(job).spec,
    status: {
      phase: "Failed",
      reason: "DeadlineExceeded",
      containerStatuses: [{ name: "night", state: { terminated: { exitCode } } }],
    },
  });
  expect(await explained(job, [pod])).toEqual([stopped, "  | waiting for a lock"]);
});

test("in edition 4, the Job's deadline follows the pod's grace period, unless the pod has its own deadline", async () => {
  const deadlines = async (pod: object) => {
    const job = await failedRun(4, "", { pod });
    return [templateOf(job).spec?.activeDeadlineSeconds, specOf(job)["activeDeadlineSeconds"]];
  };
  expect(await deadlines({ terminationGracePeriodSeconds: 100 })).toEqual([15, 235]);
  expect(await deadlines({ activeDeadlineSeconds: 5 })).toEqual([5, 15]);
});

test("in edition 3, a run has only the lines that job run has kept", async () => {
  const job = await failedRun(3, "DeadlineExceeded");
  expect(await explained(job)).toEqual([
    stopped,
    "  its pod was deleted with its log; from quorum:edition 4 on, it is kept",
  ]);
  const annotations = { "quorum.dev/last-lines": "2026-11-23T00:00:00Z step 1 done" };
  expect(await explained({ ...job, metadata: { ...job.metadata, annotations } })).toEqual([stopped, "  | step 1 done"]);
});

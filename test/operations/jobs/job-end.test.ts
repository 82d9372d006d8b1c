import { describe, expect, test } from "vitest";
import type { Kubectl } from "../../../src/engine/kubernetes/kubectl.ts";
import { waitForJob } from "../../../src/operations/jobs/job-end.ts";
import { fakeClient } from "../../support/fake-api/client.ts";
import { type ApiAnswer, items, ok, refuse } from "../../support/fake-api/requests.ts";
import { object } from "../../support/engine-objects.ts";

const name = "restore-data-shop-0";
const job = object("Job", name, { namespace: "apps" });
const failed = {
  type: "Failed",
  status: "True",
  reason: "DeadlineExceeded",
  message: "Job was active longer than specified deadline",
};

const event = (pod: string, reason: string, message: string, more: object = {}) => ({
  involvedObject: { kind: "Pod", name: pod },
  metadata: { creationTimestamp: "2026-11-23T06:00:00Z" },
  reason,
  message,
  ...more,
});

interface Answers {
  readonly condition?: object;
  readonly pods?: readonly object[];
  readonly log?: string;
  readonly events?: readonly object[];
}

function cluster({ condition = failed, pods = [], log, events = [] }: Answers): Kubectl {
  const answers: Record<string, ApiAnswer> = {
    "get jobs": ok({ ...job, status: { conditions: [condition] } }),
    "list pods": items(pods),
    "get pods": ok(pods[0] ?? {}),
    "log pods": log === undefined ? refuse("BadRequest", "no log") : ok(log),
    "list events": items(events),
  };
  return fakeClient(({ verb, resource }) => answers[`${verb} ${resource}`]);
}

const end = (answers: Answers) => waitForJob(cluster(answers), job, { timeoutSeconds: 5 });

describe("a Job that failed without logs", () => {
  test("is explained by its condition and the last events of its deleted pods", async () => {
    const room = "0/3 nodes are available: 3 Insufficient memory.";
    const events = [
      event(`${name}-x7`, "FailedScheduling", room, { series: { lastObservedTime: "2026-11-23T06:10:00Z" } }),
      event(`${name}-x7`, "FailedScheduling", "0/3 nodes are available: 1 node(s) were unschedulable."),
      event("restore-data-shop-1-q1", "FailedMount", "of another", { lastTimestamp: "2026-11-23T06:20:00Z" }),
    ];
    expect(await end({ events })).toEqual({
      succeeded: false,
      exitCode: undefined,
      lines: [
        `apps/${name} failed: Job was active longer than specified deadline`,
        `  the last warning about its pods: ${room}`,
      ],
    });
  });

  test("is explained by its condition alone if there are no events", async () => {
    expect((await end({})).lines).toEqual([`apps/${name} failed: Job was active longer than specified deadline`]);
  });
});

test("a Job whose pod has logs reports only those", async () => {
  const pods = [
    object("Pod", `${name}-x7`, { status: { containerStatuses: [{ state: { terminated: { exitCode: 3 } } }] } }),
  ];
  const events = [event(`${name}-x7`, "BackOff", "restarting")];
  expect(await end({ pods, log: "one\ntwo\n", events })).toEqual({
    succeeded: false,
    exitCode: 3,
    lines: ["one", "two"],
  });
});

test("a Job that succeeded without logs has no lines", async () => {
  const pods = [
    object("Pod", `${name}-x7`, { status: { containerStatuses: [{ state: { terminated: { exitCode: 0 } } }] } }),
  ];
  const complete = { type: "Complete", status: "True" };
  expect(await end({ condition: complete, pods, log: "" })).toEqual({ succeeded: true, exitCode: 0, lines: [] });
});

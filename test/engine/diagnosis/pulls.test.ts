import { expect, onTestFinished, test, vi } from "vitest";
import { slowPulls } from "../../../src/engine/diagnosis/pulls.ts";
import { RegistryConnection } from "../../../src/engine/images/cluster-registry.ts";
import { runningPod } from "../../../src/operations/jobs/job-end.ts";
import { startWorkload } from "../../../src/operations/backup/stopped-workload.ts";
import type { Kubectl } from "../../../src/engine/kubernetes/kubectl.ts";
import { object } from "../../support/engine-objects.ts";
import { fakeClient } from "../../support/fake-api/client.ts";
import { items } from "../../support/fake-api/requests.ts";
import { shortenPauses } from "../../support/short-pauses.ts";

const ago = (seconds: number) => new Date(Date.now() - seconds * 1000).toISOString();
const event = (reason: string, seconds: number, { count = 1, container = "web" } = {}) => ({
  metadata: { name: reason, creationTimestamp: ago(seconds) },
  involvedObject: { kind: "Pod", name: "web-0", fieldPath: `spec.containers{${container}}` },
  ...{ reason, count, message: `Pulling image "${container}:1@sha256:0"` },
});

test.each([
  ["a pull that lasts", [event("Pulling", 60)], ["web:1"]],
  ["one that has just begun", [event("Pulling", 2)], []],
  ["one that has ended", [event("Pulling", 60), event("Pulled", 10)], []],
  ["one that has failed", [event("Pulling", 60), event("Failed", 30)], []],
  ["the first retry", [event("Failed", 70), event("Pulling", 60, { count: 2 })], ["web:1"]],
  ["the second retry", [event("Failed", 70), event("Pulling", 60, { count: 3 })], []],
  ["the next container", [event("Pulled", 60), event("Pulling", 60, { container: "proxy" })], ["proxy:1"]],
])("%s", (_title, events, active) => {
  expect(slowPulls(events).flatMap(({ image, endedAt }) => (endedAt === undefined ? image : []))).toEqual(active);
});

const workload = {
  kind: "statefulset",
  name: "web",
  replicas: 1,
  object: object("StatefulSet", "web"),
  unfinished: undefined,
  byFlux: false,
} as const;

test.each<[string, (kubectl: Kubectl) => Promise<unknown>]>([
  ["the cluster's registry", (kubectl) => RegistryConnection.open(kubectl, "apps", 180)],
  ["the pod of a dump", (kubectl) => runningPod(kubectl, "apps", "web", { timeoutSeconds: 180 })],
  [
    "a restored database",
    (kubectl) => startWorkload({ kubectl, namespace: "apps", timeoutSeconds: 180 }, workload, "restored"),
  ],
])("the wait for %s begins again after a pull, and then ends", async (_title, wait) => {
  shortenPauses();
  let seconds = 0;
  const clock = vi.spyOn(performance, "now").mockImplementation(() => seconds * 1000);
  onTestFinished(() => clock.mockRestore());
  const pod = object("Pod", "web-0", {
    metadata: { creationTimestamp: ago(60) },
    status: { containerStatuses: [{ name: "web", state: { waiting: { reason: "ContainerCreating" } } }] },
  });
  const kubectl = fakeClient(({ verb, resource }) => {
    seconds += 5;
    if (resource !== "events") return verb === "list" && resource === "pods" ? items([pod]) : undefined;
    seconds += 60;
    return items(seconds < 900 ? [event("Pulling", 60)] : []);
  });
  await expect(wait(kubectl)).rejects.toThrow(/not ready|not running|0 of 1 pods/);
  expect(seconds).toBeGreaterThan(1000);
});

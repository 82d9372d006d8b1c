import { expect, test } from "vitest";
import { unknown } from "../../../src/engine/runtime/registration.ts";
import { SlowTerminations, withShortGracePeriod } from "../../../src/engine/kubernetes/termination.ts";
import type { DesiredObject } from "../../../src/engine/runtime/objects.ts";
import { LiveImages } from "../../../src/engine/direct/live-images.ts";
import type { Evaluation, Session } from "../../../src/engine/session/session.ts";
import { ok } from "../../support/fake-api/requests.ts";
import { FakeCluster } from "../../support/fake-kubectl.ts";
import { object } from "../../support/engine-objects.ts";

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
  const [after] = withShortGracePeriod([{ object: before } as DesiredObject], [{ reference: image }]);
  expect((after?.object["spec"] as { template: object }).template).toEqual({ spec: pod });
});

test("during development, a new pod without probes counts at once", () => {
  const worker = { object: workload("Deployment", { minReadySeconds: 10 }) } as DesiredObject;
  expect(withShortGracePeriod([worker], [{ reference: image }])[0]?.object["spec"]).not.toHaveProperty(
    "minReadySeconds",
  );
});

test("during development, a container that exits after its rollout is reported", async () => {
  const spec = { selector: { matchLabels: { app: "worker" } } };
  const worker = object("Deployment", "worker", { apiVersion: "apps/v1", namespace: "apps", spec });
  const cluster = new FakeCluster([worker]);
  cluster.intercept = ({ verb }) => (verb === "log" ? ok("no queue\n") : undefined);
  const evaluation = { resources: [], images: [], objects: [{ object: worker }] } as unknown as Evaluation;
  const live = new LiveImages({} as Session, evaluation, cluster.kubectl);
  expect(await live.findCrashes()).toEqual([]);
  const state = { terminated: { exitCode: 3, finishedAt: new Date().toISOString() } };
  const status = { containerStatuses: [{ name: "c", state }] };
  cluster.put(object("Pod", "worker-1", { namespace: "apps", metadata: { labels: { app: "worker" } }, status }));
  expect(await live.findCrashes()).toEqual(expect.arrayContaining(["apps/worker exited with code 3; its last lines:"]));
});

test.each([
  [undefined, 1],
  [0, 1],
  ["0%", 1],
  [1, 0],
  ["100%", 0],
])("a slowly ending pod of a DaemonSet with maxSurge %s is reported %i times", (maxSurge, times) => {
  const labels = { app: "web" };
  const daemonSet = workload("DaemonSet", {
    selector: { matchLabels: labels },
    updateStrategy: { rollingUpdate: { maxSurge } },
  });
  const metadata = { ...daemonSet.metadata, labels, deletionTimestamp: "2026-01-01T00:00:30Z" };
  const slow = new SlowTerminations();
  const lines = [0, 20_000].flatMap((now) => slow.observe([daemonSet], [{ ...object("Pod", "web"), metadata }], now));
  expect(lines).toHaveLength(times);
});

test("a pod whose image is yet to be built gets the short grace period too", () => {
  const object = {
    kind: "Deployment",
    metadata: { name: "web" },
    spec: { template: { spec: { containers: [{ image: unknown }] } } },
  };
  const [after] = withShortGracePeriod(
    [{ object } as unknown as DesiredObject],
    [{ reference: `other@sha256:${"1".repeat(64)}` }],
  );
  expect(after?.object["spec"]).toHaveProperty("template.spec.terminationGracePeriodSeconds", 1);
});

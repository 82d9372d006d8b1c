import { isDeepStrictEqual } from "node:util";
import { expect, test } from "vitest";
import type { ObjectChange } from "../../../src/engine/planner/changes.ts";
import { annotationsFor } from "../../../src/engine/pulumi-cli/annotate-run.ts";
import { pulumiWriter, resumeAutoscaled } from "../../../src/engine/pulumi-cli/pulumi-writer.ts";
import { withRecreated } from "../../../src/engine/pulumi-cli/recreated-objects.ts";
import { findUnwritten } from "../../../src/engine/pulumi-cli/unwritten-objects.ts";
import { restoreApp } from "../../../src/engine/rollout/restore-app.ts";
import type { KubeObject } from "../../../src/engine/runtime/objects.ts";
import { unknown } from "../../../src/engine/runtime/registration.ts";
import { desired, object } from "../../support/engine-objects.ts";
import { FakeCluster } from "../../support/fake-kubectl.ts";

const mark = { "quorum.dev/reapplied": expect.stringMatching(/^\d+$/) as string };
const templateOf = (image: string) => ({ spec: { containers: [{ name: "web", image }] } });
const web = (image: string, more: object = {}) =>
  object("Deployment", "web", {
    ...{ apiVersion: "apps/v1", spec: { template: templateOf(image) } },
    ...{ status: { replicas: 1, updatedReplicas: 1, availableReplicas: 1 }, ...more },
  });
const file = (name: string, text: string) => object("ConfigMap", name, { data: { text } });
const changeOf = (live: KubeObject, more: Partial<ObjectChange> = {}): ObjectChange => ({
  ...{ action: "update", fields: [], live, object: live, desired: desired(live) },
  ...more,
});
const ofRollback = { manager: "pulumi-kubernetes", operation: "Update", fieldsV1: { "f:a": {} } };

function open(...objects: KubeObject[]) {
  const cluster = new FakeCluster(objects);
  cluster.onWrite = (write) => cluster.put(...write.objects);
  const { kubectl, writes } = cluster;
  return { kubectl, writes, writer: pulumiWriter(kubectl), live: () => [...cluster.objects.values()] };
}

test("the next run writes a reverted workload and its changed files again", async () => {
  const { writer, live } = open(web("2"), file("changed", "2"), file("same", "1"));
  await writer.revert(web("2"), { template: templateOf("1"), files: [file("changed", "1"), file("same", "1")] });
  expect(live()).toMatchObject([web("1"), file("changed", "1"), file("same", "1")]);
  const changes = live().map((each) => changeOf(each));
  expect(annotationsFor(changes, false)).toEqual({ "Deployment/web": mark, "ConfigMap/changed": mark });
});

test("it also writes a workload that an earlier quorum has rolled back", () => {
  const live = web("1", { metadata: { resourceVersion: "7", managedFields: [ofRollback] } });
  expect(annotationsFor([changeOf(live)], true)).toEqual({ "Deployment/web": mark });
  expect(annotationsFor([changeOf(live, { action: "same" })], true)).toEqual({});
});

test("an earlier release is applied by the provider's field manager, which first gets the reverted fields", async () => {
  const ofProvider = { manager: "pulumi-kubernetes-1a", operation: "Apply", fieldsV1: { "f:b": {} } };
  const { writer, writes } = open(web("2", { metadata: { managedFields: [ofProvider, ofRollback] } }));
  await writer.apply([web("1")]);
  expect(writes).toMatchObject([
    { objects: [{ metadata: { managedFields: [{ ...ofProvider, fieldsV1: { "f:a": {}, "f:b": {} } }] } }] },
    {
      verb: "apply",
      options: { manager: ofProvider.manager },
      objects: [web("1", { metadata: { annotations: mark } })],
    },
  ]);
});

test("added objects stay without an effect, and an autoscaled workload gets a pod at the next run", async () => {
  const added = [web("2"), object("CronJob", "nightly"), object("Ingress", "web"), file("web", "2")];
  const { writer, live, kubectl } = open(...added);
  expect(await writer.remove(added)).toEqual(added);
  const specs = [{ replicas: 0 }, { suspend: true }, { ingressClassName: "quorum-disabled" }];
  expect(live()).toMatchObject([...specs.map((spec) => ({ spec, metadata: { annotations: mark } })), file("web", "2")]);
  await resumeAutoscaled(kubectl, [changeOf(web("2"), { live: live()[0] })]);
  expect(live()[0]).toMatchObject({ spec: { replicas: 1 } });
});

test.each([
  { state: "has failed", conditions: [{ type: "Failed", status: "True" }], held: ["migrate"] },
  { state: "still runs", conditions: [], held: ["migrate"] },
  { state: "has succeeded", conditions: [{ type: "Complete", status: "True" }], held: [] },
])("a new job that $state holds $held, though the plan lacks its Job's name", async ({ conditions, held }) => {
  const job = (name: string, more = {}) =>
    object("Job", name, { apiVersion: "batch/v1", metadata: { labels: { "quorum.dev/job": "migrate" } }, ...more });
  const spec = { podSelector: { matchLabels: { app: "migrate" } }, egress: [{ ports: [{ port: 5432 }] }] };
  const policy = object("NetworkPolicy", "job-migrate", { apiVersion: "networking.k8s.io/v1", spec });
  const { writer, kubectl, live } = open(job("migrate-0123456789", { status: { conditions } }), policy);
  const changes = [job("migrate-after-up"), policy].map((each) =>
    changeOf(each, { action: "create", live: undefined }),
  );
  const run = {
    ...{ plan: { changes, removals: [] }, members: new Set(["migrate"]), until: undefined, isTargeted: false },
    ...{ released: [], lacksSecret: () => false, before: new Map(), inherited: new Set([]), failed: new Set([]) },
  };
  const restored = await restoreApp(run, { kubectl, writer, before: new Map(), timeoutSeconds: 1, log: () => {} });
  await restored.cleanUp();
  expect([...restored.held]).toEqual(held);
  expect(isDeepStrictEqual(live().find(({ kind }) => kind === "NetworkPolicy")?.["spec"], spec)).toBe(held.length > 0);
});

test("the provider does not wait for a workload that is down, unless a change needs it", () => {
  const down = changeOf(web("1", { status: {} }), { action: "same" });
  const job = object("Job", "migrate");
  const needing = changeOf(job, { desired: desired(job, { dependencies: [down.desired.urn] }) });
  expect(annotationsFor([down], true)).toEqual({ "Deployment/web": { "pulumi.com/skipAwait": "true" } });
  expect(annotationsFor([down], false)).toEqual({});
  expect(annotationsFor([down, needing], true)).toEqual({});
});

test.each([
  { built: "shop@2", running: "shop@1", count: 1 },
  { built: "shop@2", running: "shop@2", count: 0 },
  { built: "shop:tag@1", running: "shop@1", count: 0 },
])("$count workloads are unwritten if $built is built and $running runs", async ({ built, running, count }) => {
  const fields = [{ path: "spec.template.spec.containers[0].image", from: "shop@1", to: unknown, secret: false }];
  const { kubectl } = open(web(running));
  const { unchanged } = await findUnwritten(kubectl, [changeOf(web("shop@1"), { fields })], [built], false);
  expect(unchanged).toHaveLength(count);
});

test("an object that Pulumi had deleted returns to the state with its component", async () => {
  const resource = (name: string, dependencies: string[] = []) => ({
    ...{ urn: name, id: name, parent: "component", dependencies },
    ...{ type: "kubernetes:core/v1:ConfigMap", inputs: { apiVersion: "v1", kind: "ConfigMap" } },
  });
  const [stack, component] = [
    { urn: "stack", type: "stack" },
    { urn: "component", type: "component", parent: "stack" },
  ];
  const stateOf = (...resources: object[]) => ({ deployment: { resources } });
  const before = stateOf(stack, component, resource("gone"), resource("retained"), resource("back", ["gone"]));
  const { writer, kubectl } = open(file("retained", "1"));
  await writer.apply([file("back", "1")]);
  expect(await withRecreated(kubectl, JSON.stringify(before), JSON.stringify(stateOf(stack)))).toMatchObject(
    stateOf(stack, component, resource("back")),
  );
});

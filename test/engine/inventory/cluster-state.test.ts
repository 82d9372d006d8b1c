import { describe, expect, test } from "vitest";
import { plainHome } from "../../../src/engine/inventory/stack-home.ts";
import {
  handOver,
  handToPulumi,
  isApplied,
  isPulumiManaged,
  withoutPulumiFields,
} from "../../../src/engine/inventory/adopt.ts";
import { deletions } from "../../../src/engine/direct/apply.ts";
import { keepNamespacesInUse, type Removal } from "../../../src/engine/inventory/removals.ts";
import {
  entriesOf,
  type InventoryEntry,
  inventoryIdentity,
  inventoryObject,
  readInventory,
  sameInventory,
  unionOf,
  withoutThose,
} from "../../../src/engine/inventory/inventory.ts";
import { ApiError, LiveObjects } from "../../../src/engine/kubernetes/kubectl.ts";
import { RefusedObjects } from "../../../src/engine/kubernetes/object-requests.ts";
import { isFree, leaseName } from "../../../src/engine/inventory/lease.ts";
import type { KubeObject } from "../../../src/engine/runtime/objects.ts";
import { readRefusals, refusalError } from "../../../src/engine/kubernetes/rejections.ts";
import { planWaves } from "../../../src/engine/runtime/waves.ts";
import { machineToken, runIdentity } from "../../../src/system/lock.ts";
import { desired, object } from "../../support/engine-objects.ts";
import { failureOf } from "../../support/failure.ts";

const entry = (kind: string, name: string, more: Partial<InventoryEntry> = {}): InventoryEntry => ({
  apiVersion: "v1",
  kind,
  name,
  wave: 0,
  ...more,
});

describe("the inventory", () => {
  test("lists every object with its wave, and marks those that must never be deleted", () => {
    const job = desired(object("Job", "j", { apiVersion: "batch/v1", namespace: "apps" }), { protect: true });
    const waves = planWaves([job, desired(object("ConfigMap", "c"), { dependencies: [job.urn], retain: true })]);
    expect(entriesOf(waves)).toEqual([
      { apiVersion: "batch/v1", kind: "Job", namespace: "apps", name: "j", wave: 0, keep: "protected" },
      { apiVersion: "v1", kind: "ConfigMap", namespace: undefined, name: "c", wave: 1, keep: "retained" },
    ]);
  });

  test("round-trips through its ConfigMap", () => {
    const inventory = {
      entries: [entry("ConfigMap", "a", { namespace: "x" }), entry("Namespace", "x")],
      outputs: { urls: { app: "u" } },
    };
    const stored = inventoryObject(plainHome("dev"), inventory);
    expect(stored.metadata).toMatchObject({ name: "quorum-inventory-dev", namespace: "quorum-system" });
    expect(readInventory(stored)).toEqual(inventory);
    expect(sameInventory(readInventory(stored), inventory)).toBe(true);
    expect(sameInventory(inventory, { ...inventory, outputs: {} })).toBe(false);
  });

  test("of 2,000 services fits into a ConfigMap too", () => {
    const entries = Array.from({ length: 10_000 }, (_, index) =>
      entry("PodDisruptionBudget", `service-${index}`, { namespace: "apps" }),
    );
    const stored = inventoryObject(plainHome("dev"), { entries, outputs: {} });
    expect(JSON.stringify(stored).length).toBeLessThan(2 ** 20);
    expect(readInventory(stored).entries).toEqual(entries);
  });

  test("is reported if it is corrupt", async () => {
    const broken = object("ConfigMap", "i", { data: { "objects.json": "[" } });
    expect(await failureOf(() => readInventory(broken))).toMatch(
      /v1 ConfigMap i cannot be read; restore it, or delete it/,
    );
  });

  test("union and difference compare objects, not API versions", () => {
    const old = [entry("Job", "a", { apiVersion: "batch/v1beta1" }), entry("ConfigMap", "b")];
    const now = [entry("Job", "a", { apiVersion: "batch/v1", wave: 1 }), entry("ConfigMap", "b", { namespace: "n" })];
    expect(unionOf(old, now)).toEqual([now[0], old[1], now[1]]);
    expect(withoutThose(old, now)).toEqual([old[1]]);
  });

  test("an object keeps its identity if its kind turns out to be cluster-scoped", () => {
    const before = entry("Fleet", "all", { apiVersion: "example.com/v1", namespace: "apps" });
    expect(withoutThose([before], [entry("Fleet", "all", { apiVersion: "example.com/v1" })])).toEqual([]);
    const live = new LiveObjects([{ apiVersion: "example.com/v1", kind: "Fleet", metadata: { name: "all" } }]);
    expect(live.find(before)).toBeDefined();
  });

  test("stack names are converted to valid Kubernetes names", () => {
    expect(inventoryIdentity("My_Stack").name).toBe("quorum-inventory-my-stack");
    expect(leaseName("My_Stack")).toBe("quorum-my-stack");
  });
});

describe("deletion", () => {
  const removal = (each: InventoryEntry, keptBecause?: string): Removal => ({ entry: each, keptBecause });

  test("runs in reverse order, claims and namespaces last, and skips retained objects", () => {
    const removals = [
      removal(entry("Namespace", "n")),
      // A job of an earlier wave can still refer to it.
      removal(entry("PersistentVolumeClaim", "claim", { wave: 2 })),
      removal(entry("ConfigMap", "a")),
      removal(entry("ConfigMap", "b")),
      removal(entry("Job", "c", { wave: 1 })),
      removal(entry("Secret", "kept"), "it is protected"),
    ];
    expect(deletions(removals).map(({ name }) => name)).toEqual(["c", "b", "a", "claim", "n"]);
  });

  test("a namespace that contains a retained object is retained too", () => {
    const removals = [
      removal(entry("Namespace", "data")),
      removal(entry("Namespace", "shared")),
      removal(entry("Namespace", "empty")),
      removal(entry("PersistentVolumeClaim", "c", { namespace: "data" }), "it is protected"),
      removal(entry("ConfigMap", "gone", { namespace: "empty" })),
    ];
    const kept = keepNamespacesInUse(removals, [entry("Service", "s", { namespace: "shared" })]);
    expect(kept.map(({ keptBecause }) => keptBecause)).toEqual([
      "it holds v1 PersistentVolumeClaim data/c",
      "it holds v1 Service shared/s",
      undefined,
      "it is protected",
      undefined,
    ]);
  });
});

describe("adopting objects that the Pulumi CLI created", () => {
  const live = object("Deployment", "web", {
    apiVersion: "apps/v1",
    metadata: {
      managedFields: [
        {
          manager: "pulumi-kubernetes",
          operation: "Update",
          fieldsV1: {
            "f:spec": {
              "f:replicas": {},
              "f:paused": {},
              "f:containers": { 'k:{"name":"a"}': { "f:image": {} }, 'k:{"name":"b"}': { ".": {} } },
            },
          },
        },
        {
          manager: "pulumi-kubernetes-1a2b",
          operation: "Apply",
          fieldsV1: { "f:spec": { "f:replicas": {}, "f:minReady": {} } },
        },
        { manager: "autoscaler", operation: "Update", fieldsV1: { "f:spec": { "f:minReady": {} } } },
        { manager: "pulumi-kubernetes", operation: "Update", subresource: "status", fieldsV1: {} },
      ],
    },
    spec: { replicas: 2, paused: true, minReady: 5, containers: [{ name: "a", image: "i" }, { name: "b" }] },
  });
  const managers = (each: KubeObject) =>
    each.metadata["managedFields"] as { manager: string; operation: string; fieldsV1: unknown }[];

  test("is needed while its provider owns fields", () => {
    expect([isPulumiManaged(live), isApplied(live)]).toEqual([true, false]);
    expect([isPulumiManaged(handOver(live)), isApplied(handOver(live))]).toEqual([false, true]);
  });

  test("transfers all of the provider's fields, and leaves other managers' fields unchanged", () => {
    expect(managers(handOver(live)).map(({ manager, operation }) => `${manager} ${operation}`)).toEqual([
      "autoscaler Update",
      "pulumi-kubernetes Update",
      "quorum Apply",
    ]);
    expect(managers(handOver(live)).at(-1)?.fieldsV1).toEqual({
      "f:spec": {
        "f:replicas": {},
        "f:paused": {},
        "f:minReady": {},
        "f:containers": { 'k:{"name":"a"}': { "f:image": {} }, 'k:{"name":"b"}': { ".": {} } },
      },
    });
  });

  test("is reversed by a transfer to the manager whose fields the provider takes over", () => {
    const back = managers(handToPulumi(handOver(live)));
    expect(back.map(({ manager, operation }) => `${manager} ${operation}`).at(-1)).toBe("pulumi-kubernetes Update");
    expect(back.at(-1)?.fieldsV1).toEqual(managers(handOver(live)).at(-1)?.fieldsV1);
    expect(isApplied(handToPulumi(handOver(live)))).toBe(false);
  });

  test("removes fields that only the provider owned and the program does not set", () => {
    const expected = object("Deployment", "web", {
      apiVersion: "apps/v1",
      spec: { replicas: 3, containers: [{ name: "a", image: "i" }] },
    });
    const after = withoutPulumiFields(live, live, expected);
    expect(after["spec"]).toEqual({ replicas: 2, minReady: 5, containers: [{ name: "a", image: "i" }] });
  });

  test.each([
    [{ port: 53 }, ["TCP"]],
    [{ port: 53, protocol: "UDP" }, ["UDP"]],
  ])("keeps the port %j of the program, whose protocol is TCP by default", (port, protocols) => {
    const ports = ["TCP", "UDP"].map((protocol) => ({ port: 53, protocol }));
    const owned = Object.fromEntries(ports.map((key) => [`k:${JSON.stringify(key)}`, { ".": {}, "f:port": {} }]));
    const managedFields = [{ manager: "pulumi-kubernetes", fieldsV1: { "f:spec": { "f:ports": owned } } }];
    const service = { ...object("Service", "dns"), metadata: { name: "dns", managedFields }, spec: { ports } };
    expect(withoutPulumiFields(service, service, { ...service, spec: { ports: [port] } })["spec"]).toEqual({
      ports: protocols.map((protocol) => ({ port: 53, protocol })),
    });
  });
});

describe("API server rejections", () => {
  const web = object("Deployment", "web", { apiVersion: "apps/v1", namespace: "apps" });
  const job = object("Job", "pi", { apiVersion: "batch/v1", namespace: "apps" });
  const service = object("Service", "s", { namespace: "apps" });
  const role = object("ClusterRole", "r", { apiVersion: "rbac.authorization.k8s.io/v1" });
  const all = [web, job, service, role];
  const refused = (item: object, message: string) => new RefusedObjects([{ item, error: new ApiError({ message }) }]);
  const read = (item: object, text: string) =>
    readRefusals(refused(item, text), all).map(({ object: { kind }, message }) => `${kind}: ${message}`);

  test.each([
    [
      web,
      'Deployment.apps "web" is invalid: spec.selector: Invalid value: {"matchLabels":{"a":"c"}}: field is immutable',
      "Deployment: spec.selector is immutable; rename the object, or delete it first (kubectl delete deployment web -n apps) and run up again",
    ],
    [
      job,
      'Job.batch "pi" is invalid: spec.template: Invalid value: core.PodTemplateSpec{Spec:core.PodSpec{}}: field is immutable',
      "Job: spec.template is immutable; rename the object, or delete it first (kubectl delete job pi -n apps) and run up again",
    ],
    [
      service,
      'Service "s" is invalid: spec.ports[0].port: Invalid value: 99999: must be between 1 and 65535, inclusive',
      "Service: spec.ports[0].port: Invalid value: 99999: must be between 1 and 65535, inclusive",
    ],
    [
      web,
      "failed to create typed patch object (apps/web; apps/v1, Kind=Deployment): errors:\n  .spec.bogus: field not declared in schema",
      "Deployment: .spec.bogus: field not declared in schema",
    ],
    [service, "failed to create typed patch object (apps/s; /v1, Kind=Service): .spec.x: y", "Service: .spec.x: y"],
    [
      role,
      "failed to create typed patch object (/r; rbac.authorization.k8s.io/v1, Kind=ClusterRole): .x: y",
      "ClusterRole: .x: y",
    ],
  ])("are reported per object: %#", (item, text, expected) => expect(read(item, text)).toEqual([expected]));

  test("unrelated refusals are not parsed as rejections", () => {
    expect(read(web, 'namespaces "apps" not found')).toEqual([]);
    expect(read(object("Deployment", "other"), 'Deployment.apps "other" is invalid: x')).toEqual([]);
  });

  test("are combined into one message", () => {
    const refusals = readRefusals(refused(job, 'Job.batch "pi" is invalid: spec.x: Required value'), all);
    expect(refusalError(refusals).message).toBe(
      "the API server rejects 1 object:\n  batch/v1 Job apps/pi: spec.x: Required value",
    );
  });
});

describe("a Lease", () => {
  const now = Date.parse("2026-01-01T00:01:00Z");
  const held = { holderIdentity: "elsewhere/1/me", leaseDurationSeconds: 30, renewTime: "2026-01-01T00:00:45.000000Z" };
  const gone = { ...held, holderIdentity: runIdentity().replace(/\/\d+\//, "/999999999/") };
  const here = machineToken() ?? "";

  test.each([
    ["renewed in time", held, here, false],
    ["not renewed in time", { ...held, renewTime: "2026-01-01T00:00:29.000000Z" }, here, true],
    ["released", { ...held, holderIdentity: "" }, here, true],
    ["of a dead local process", gone, here, true],
    ["of a process on another machine with the same name", gone, "another boot", false],
    ["of a running local process", { ...held, holderIdentity: runIdentity() }, here, false],
  ])("%s", (_title, spec, machine, free) => {
    const metadata = { name: "quorum-dev", namespace: "quorum-system", annotations: { "quorum.dev/machine": machine } };
    expect(isFree({ metadata, spec }, now)).toBe(free);
  });
});

test.each([
  undefined,
  "{}",
  "null",
  '"a"',
  "[null]",
  "[{}]",
  '[{"apiVersion": "v1", "kind": "Secret", "name": 1, "wave": 0}]',
])("an inventory whose list was edited to %s is rejected with the fix", async (objects) => {
  const edited = object("ConfigMap", "i", { data: { "objects.json": objects } });
  expect(await failureOf(() => readInventory(edited))).toMatch(/cannot be read; restore it, or delete it/);
});

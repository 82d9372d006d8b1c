import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { planChanges } from "../../../src/engine/planner/changes.ts";
import { plainHome } from "../../../src/engine/inventory/stack-home.ts";
import { UnchangedCache } from "../../../src/engine/kubernetes/unchanged-cache.ts";
import type { KubeObject } from "../../../src/engine/runtime/objects.ts";
import { planWaves } from "../../../src/engine/runtime/waves.ts";
import { FakeCluster } from "../../support/fake-kubectl.ts";
import { desired, object } from "../../support/engine-objects.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";

const labels = { "quorum.dev/stack": "dev" };
const managedFields = [{ manager: "quorum", operation: "Apply", time: "2026-01-01T00:00:00Z", fieldsV1: {} }];
const map = (name: string, data: object, more: object = {}) =>
  object("ConfigMap", name, { namespace: "apps", metadata: { labels, managedFields, ...more }, data });

let file: string;
let cluster: FakeCluster;
beforeEach(() => {
  file = join(temporaryDirectory(), "same.json");
  cluster = new FakeCluster([map("a", { word: "hush" }), map("b", {})]);
});
afterEach(() => {
  vi.useRealTimers();
});

/** Plans as a command would, and returns which objects were sent to the cluster and the action for each. */
async function plan(...expected: readonly KubeObject[]) {
  const asked: string[] = [];
  const { kubectl } = cluster;
  const apply: typeof kubectl.apply = (objects, options) => {
    asked.push(...objects.map(({ metadata }) => metadata.name));
    return kubectl.apply(objects, options);
  };
  const waves = planWaves(expected.map((each) => desired(each)));
  const { changes } = await planChanges(
    { ...kubectl, apply } as never,
    plainHome("dev"),
    waves,
    [],
    new UnchangedCache(file),
  );
  return { asked, actions: changes.map(({ action }) => action) };
}
const both = () => plan(map("a", { word: "hush" }), map("b", {}));

test("an object that changed in neither the program nor the cluster is checked only once", async () => {
  expect(await both()).toEqual({ asked: ["a", "b"], actions: ["same", "same"] });
  expect(await both()).toEqual({ asked: [], actions: ["same", "same"] });
  expect(await plan(map("a", { word: "louder" }), map("b", {}))).toEqual({ asked: ["a"], actions: ["update", "same"] });
  cluster.put(map("b", { somebody: "else" }));
  expect(await both()).toEqual({ asked: ["a", "b"], actions: ["same", "update"] });
  expect(readFileSync(file, "utf8")).not.toContain("hush");
});

test("a status change does not invalidate the cache, but a change of field ownership does", async () => {
  await both();
  const later = [
    { ...managedFields[0], time: "2026-01-02T00:00:00Z" },
    { manager: "kubelet", subresource: "status" },
  ];
  cluster.put({
    ...map("a", { word: "hush" }, { managedFields: later, resourceVersion: "2" }),
    status: { ready: true },
  });
  cluster.put(map("b", {}, { managedFields: [...managedFields, { manager: "kubectl-edit", operation: "Update" }] }));
  expect((await both()).asked).toEqual(["b"]);
});

test("objects that contain a secret are not cached", async () => {
  const secret = object("Secret", "s", {
    namespace: "apps",
    metadata: { labels, managedFields },
    data: { a: "aHVzaA==" },
  });
  cluster.put(secret);
  expect(await plan(secret)).toEqual({ asked: ["s"], actions: ["same"] });
  expect((await plan(secret)).asked).toEqual(["s"]);
});

test("a cached result is valid for an hour regardless of other queries, and an unreadable one is ignored", async () => {
  vi.useFakeTimers({ toFake: ["Date"] });
  await both();
  vi.advanceTimersByTime(40 * 60_000);
  const changed = () => plan(map("a", { word: "hush" }), map("b", { more: "words" }));
  cluster.put(map("b", { more: "words" }));
  expect((await changed()).asked).toEqual(["b"]);
  vi.advanceTimersByTime(30 * 60_000);
  expect((await changed()).asked).toEqual(["a"]);
  writeFileSync(file, "[[");
  expect((await changed()).asked).toEqual(["a", "b"]);
});

import { describe, expect, test } from "vitest";
import { plainHome } from "../../../src/engine/inventory/stack-home.ts";
import { planChanges } from "../../../src/engine/planner/changes.ts";
import { type InventoryEntry, inventoryObject } from "../../../src/engine/inventory/inventory.ts";
import type { KubeObject } from "../../../src/engine/runtime/objects.ts";
import { collectObjects } from "../../../src/engine/runtime/collect-objects.ts";
import { rememberEnded, withoutGeneratedLabels } from "../../../src/engine/planner/one-off.ts";
import { unknown } from "../../../src/engine/runtime/registration.ts";
import { planWaves } from "../../../src/engine/runtime/waves.ts";
import { FakeCluster } from "../../support/fake-kubectl.ts";
import { desired, kubernetes, object } from "../../support/engine-objects.ts";

function job(
  name: string,
  spec: Record<string, unknown> = { ttlSecondsAfterFinished: 600 },
  status?: object,
): KubeObject {
  return object("Job", name, {
    apiVersion: "batch/v1",
    namespace: "apps",
    metadata: { labels: { "quorum.dev/stack": "dev" } },
    spec,
    ...(status && { status }),
  });
}

const entry = (name: string, more: Partial<InventoryEntry> = {}): InventoryEntry => ({
  apiVersion: "batch/v1",
  kind: "Job",
  namespace: "apps",
  name,
  wave: 0,
  ...more,
});
const complete = { conditions: [{ type: "Complete", status: "True" }] };
const failed = { conditions: [{ type: "Failed", status: "True" }] };

async function plan(expected: KubeObject, entries: InventoryEntry[], live: KubeObject[] = []) {
  const cluster = new FakeCluster([...live, inventoryObject(plainHome("dev"), { entries, outputs: {} })]);
  const waves = planWaves([desired(expected)]);
  const { changes, removals } = await planChanges(cluster.kubectl, plainHome("dev"), waves);
  return { change: changes[0], changes, removals, waves };
}

describe("a Job that deletes itself", () => {
  test("is not rerun once it has succeeded and was deleted", async () => {
    const { change, changes, waves } = await plan(job("pi-1"), [entry("pi-1", { ended: true })]);
    expect(change).toMatchObject({ action: "same", ended: true, live: undefined });
    expect(rememberEnded(waves, changes, false)).toEqual([entry("pi-1", { ended: true })]);
  });

  test("is rerun if the previous run ended before it saw the Job succeed", async () => {
    const { change } = await plan(job("pi-1"), [entry("pi-1")]);
    expect(change?.action).toBe("create");
    expect(change?.ended).toBeUndefined();
  });

  test("runs under a new name when its content changes", async () => {
    const { change, removals } = await plan(job("pi-2"), [entry("pi-1", { ended: true })]);
    expect(change?.action).toBe("create");
    expect(removals).toEqual([]);
  });

  test("that still exists is deleted when a new one replaces it", async () => {
    const { removals } = await plan(job("pi-2"), [entry("pi-1", { ended: true })], [job("pi-1", {}, complete)]);
    expect(removals).toEqual([{ entry: entry("pi-1", { ended: true }), keptBecause: undefined }]);
  });
});

describe("the record of finished Jobs", () => {
  const remembered = async (expected: KubeObject, live: KubeObject[], allReady: boolean) => {
    const { changes, waves } = await plan(expected, [entry("pi-1")], live);
    return rememberEnded(waves, changes, allReady).map(({ ended }) => ended);
  };

  test("includes a success that was observed or awaited", async () => {
    expect(await remembered(job("pi-1"), [job("pi-1", { ttlSecondsAfterFinished: 600 }, complete)], false)).toEqual([
      true,
    ]);
    expect(await remembered(job("pi-1"), [], true)).toEqual([true]);
  });

  test("includes a suspended Job only if it has run before", async () => {
    const spec = { ttlSecondsAfterFinished: 600, suspend: true };
    expect(await remembered(job("pi-1", spec), [job("pi-1", spec)], true)).toEqual([undefined]);
    expect(await remembered(job("pi-1", spec), [job("pi-1", spec, complete)], true)).toEqual([true]);
  });

  test.each([
    ["that is still running", job("pi-1"), {}],
    ["that failed", job("pi-1"), failed],
    ["without a TTL", job("pi-1", {}), complete],
  ])("excludes a Job %s", async (_title, expected, status) => {
    const live = job("pi-1", expected["spec"] as Record<string, unknown>, status);
    expect(await remembered(expected, [live], false)).toEqual([undefined]);
  });
});

describe("a Job named after an image that is not built yet", () => {
  const named = (labels: Record<string, string>, kind = "Job") =>
    kubernetes(object(kind, "pi", { apiVersion: "batch/v1", namespace: "apps", metadata: { labels } }));
  const withoutName = (registration: ReturnType<typeof named>) => ({
    ...registration,
    inputs: { ...registration.inputs, metadata: { ...(registration.inputs["metadata"] as object), name: unknown } },
  });

  test("is previewed as new", () => {
    const [expected] = collectObjects([withoutName(named({ "quorum.dev/job": "pi" }))], "dev");
    expect(expected?.object.metadata.name).toBe("pi-after-up");
  });

  test("is rejected like any other object if nothing identifies its job", () => {
    for (const nameless of [named({}), named({ "quorum.dev/job": "pi" }, "CronJob")])
      expect(() => collectObjects([withoutName(nameless)], "dev")).toThrow(/a name that is only known after up/);
  });
});

test("the update of a Job does not claim the labels that the API server generated", () => {
  const labels = { app: "pi", "controller-uid": "1", "batch.kubernetes.io/job-name": "pi-1" };
  const live = job("pi-1", { template: { metadata: { labels } } });
  expect(withoutGeneratedLabels(live)["spec"]).toEqual({ template: { metadata: { labels: { app: "pi" } } } });
});

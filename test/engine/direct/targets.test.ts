import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { planChanges } from "../../../src/engine/planner/changes.ts";
import { plainHome } from "../../../src/engine/inventory/stack-home.ts";
import {
  entriesOf,
  inventoryIdentity,
  inventoryObject,
  readInventory,
} from "../../../src/engine/inventory/inventory.ts";
import { planUp } from "../../../src/engine/direct/direct-plan.ts";
import { identityOf, keyOf, type KubeObject } from "../../../src/engine/runtime/objects.ts";
import { objectLines } from "../../../src/engine/planner/report.ts";
import { planWaves } from "../../../src/engine/runtime/waves.ts";
import { readTarget } from "../../../src/engine/targets.ts";
import { FakeCluster } from "../../support/fake-kubectl.ts";
import { desired, object } from "../../support/engine-objects.ts";
import { failureOf } from "../../support/failure.ts";
import { ok, readFrom } from "../../support/fake-api/requests.ts";
import { serveApi } from "../../support/fake-api/server.ts";
import { temporaryWorkspace } from "../../support/temporary-files.ts";
import { up as deploy } from "../../support/run-engine.ts";
import { applyGuarded } from "../../support/apply-guarded.ts";

const home = plainHome("dev");
const metadata = { labels: { "quorum.dev/stack": "dev" } };
const made = (kind: string, name: string, more: Record<string, unknown> = {}) =>
  object(kind, name, { namespace: "apps", metadata, ...more });
const space = object("Namespace", "apps", { metadata });
const [web, files, other, old, older] = [
  made("Service", "web"),
  made("ConfigMap", "files"),
  made("ConfigMap", "other"),
  made("ConfigMap", "old"),
  made("ConfigMap", "older"),
];

describe("--target", () => {
  const urn = "urn:pulumi:dev::quorum::quorum:workload:Service$kubernetes:core/v1:Service::web";

  test.each([
    ["Service/web", true],
    ["service/web", true],
    ["Service/apps/web", true],
    ["Service/w*", true],
    ["*/web", true],
    ["S*/*/web", true],
    ["Service/other/web", false],
    ["Service/we", false],
    ["Deployment/web", false],
    [urn, true],
    ["**:Service::web", true],
    ["urn:pulumi:dev::quorum::*::web", false],
    ["**::we", false],
  ])("%s: %s", (text, expected) => {
    expect(readTarget(text).names(identityOf(web), urn)).toBe(expected);
  });

  test.each(["web", "Service/", "/web", "a/b/c/d"])("%j is rejected", async (text) => {
    expect(await failureOf(() => readTarget(text))).toContain(`--target is "${text}", but it must be KIND/NAME`);
  });
});

/** The result of an `up` with these targets, for a stack that has created `before` and whose program has `after`. */
async function up(before: KubeObject[], after: KubeObject[], targets: string[], hasInventory = true) {
  const cluster = new FakeCluster(before);
  const entries = entriesOf(planWaves(before.map((each) => desired(each))));
  if (hasInventory) cluster.put(inventoryObject(home, { entries, outputs: {} }));
  cluster.onWrite = ({ objects }) => cluster.put(...objects);
  const removed: string[] = [];
  const remove = (identities: readonly { name: string }[]) => {
    removed.push(...identities.map(({ name }) => name));
    return Promise.resolve();
  };
  const kubectl = Object.assign(cluster.kubectl, { remove });
  const plan = await planChanges(
    kubectl,
    home,
    planWaves(after.map((each) => desired(each, { dependencies: each === web ? ["urn:ConfigMap:files"] : [] }))),
    targets.map(readTarget),
  );
  await applyGuarded(plan, { kubectl, home, timeoutSeconds: 1, log: () => undefined });
  const stored = cluster.objects.get(keyOf(inventoryIdentity(home.name)));
  const remembered = readInventory(stored as KubeObject).entries.map(({ name }) => name);
  return { lines: objectLines(plan), removed, remembered: remembered.sort() };
}

describe("up --target", () => {
  test("creates the target and its missing dependencies, and keeps the whole inventory", async () => {
    const { lines, removed, remembered } = await up([space, old], [space, web, files, other], ["Service/web"]);
    expect(lines).toEqual(["+ v1 ConfigMap apps/files (dependency of --target)", "+ v1 Service apps/web"]);
    expect(removed).toEqual([]);
    expect(remembered).toEqual(["apps", "files", "old", "web"]);
  });

  test("does not touch dependencies that exist", async () => {
    const changed = { ...files, data: { a: "changed" } };
    expect((await up([space, files], [space, web, changed], ["Service/web"])).lines).toEqual(["+ v1 Service apps/web"]);
  });

  test("does not wait for the deletion of unrelated objects", async () => {
    const leaving = { ...other, metadata: { ...other.metadata, deletionTimestamp: "2026-01-01T00:00:00Z" } };
    const { lines } = await up([space, files, leaving], [space, web, files, other], ["Service/web"]);
    expect(lines).toEqual(["+ v1 Service apps/web"]);
  });

  test("includes objects that pods refer to by name", async () => {
    const spec = {
      template: { spec: { serviceAccountName: "a", containers: [{ envFrom: [{ secretRef: { name: "s" } }] }] } },
    };
    const job = made("CronJob", "job", { apiVersion: "batch/v1", spec: { jobTemplate: { spec } } });
    const after = [space, job, made("ServiceAccount", "a"), made("Secret", "s"), other];
    expect((await up([space], after, ["CronJob/*"])).remembered).toEqual(["a", "apps", "job", "s"]);
  });

  test("updates the objects that pods read along with them, since their template has the hash", async () => {
    const template = { spec: { containers: [{ envFrom: [{ configMapRef: { name: "files" } }] }] } };
    const server = made("ReplicaSet", "server", { apiVersion: "apps/v1", spec: { replicas: 0, template } });
    const cluster = new FakeCluster([space, files, other, server]);
    const after = [space, other, server, { ...files, data: { a: "changed" } }];
    const waves = planWaves(after.map((each) => desired(each)));
    const { changes } = await planChanges(cluster.kubectl, home, waves, [readTarget("ReplicaSet/server")]);
    expect(changes.map(({ object: each, fields }) => [each.metadata.name, fields.length])).toEqual([
      ["files", 1],
      ["server", 0],
    ]);
  });

  test("deletes only targeted objects among those that the program no longer has", async () => {
    const { removed, remembered } = await up([space, old, older, other], [space, other], ["ConfigMap/old"]);
    expect(removed).toEqual(["old"]);
    expect(remembered).toEqual(["apps", "older", "other"]);
  });

  test("keeps a namespace that contains an untargeted object", async () => {
    const { removed, remembered } = await up([space, old], [], ["Namespace/apps"]);
    expect(removed).toEqual([]);
    expect(remembered).toEqual(["apps", "old"]);
  });

  test("records the whole of a stack that the Pulumi CLI created", async () => {
    const { remembered } = await up([space, other, old], [space, other, web, files], ["ConfigMap/files"], false);
    expect(remembered).toEqual(["apps", "files", "old", "other"]);
  });

  test("rejects a target that matches nothing, and suggests the closest object", async () => {
    expect(await failureOf(() => up([space], [space, web], ["Service/wbe"]))).toBe(
      '--target is "Service/wbe", but the stack has no such object; did you mean Service/web?',
    );
  });
});

const uploads = object("PersistentVolumeClaim", "uploads", { namespace: "apps", metadata, spec: { volumeName: "v" } });
const settings = object("ConfigMap", "settings", { namespace: "apps", metadata });

/** A program with one ConfigMap, on a cluster that has another object of the stack's, or that one. */
async function session(live: KubeObject = uploads) {
  const inventory = inventoryObject(home, { entries: [{ ...identityOf(live), wave: 0 }], outputs: { count: 1 } });
  const kubectl = await serveApi((request) =>
    request.verb === "apply" && request.name === live.metadata.name ? ok(live) : readFrom([live, inventory], request),
  );
  return {
    workspace: temporaryWorkspace(),
    config: {
      project: "quorum",
      stack: "dev",
      values: {
        "quorum:context": "kind",
        "quorum:objects": JSON.stringify([settings]),
      },
      secretKeys: [],
    },
    program: join(import.meta.dirname, "../fixtures/generic.ts"),
    tools: { kubectl: () => Promise.resolve(kubectl), docker: () => Promise.reject(new Error("no Docker here")) },
    timeoutSeconds: 1,
    log: () => undefined,
  };
}

test("up prompts about data loss before it creates anything", async () => {
  const asked: string[][] = [];
  const confirm = (losses: readonly { object: { name: string } }[]) => {
    asked.push(losses.map(({ object: { name } }) => name));
    return Promise.reject(new Error("no"));
  };
  expect(await failureOf(async () => deploy({ ...(await session()), confirm }))).toBe("no");
  expect(asked).toEqual([["uploads"]]);
});

test("a target that matches nothing fails an up before it creates anything", async () => {
  const targets = [readTarget("ConfigMap/none")];
  expect(await failureOf(async () => deploy({ ...(await session()), targets }))).toMatch(
    /^--target is "ConfigMap\/none"/,
  );
});

test("an up with nothing to do is known by its plan, and reports it", async () => {
  const output: string[] = [];
  const managedFields = [{ manager: "quorum", operation: "Apply", fieldsV1: {} }];
  const live = { ...settings, metadata: { ...settings.metadata, managedFields } };
  const there = { ...(await session(live)), log: (line: string) => output.push(line) };
  expect((await planUp(there)).isSettled).toBe(true);
  expect(await deploy(there)).toMatchObject({ outputs: { count: 1 } });
  expect(output.at(-1)).toBe("nothing to change: 1 object, 0 host steps");
  expect((await planUp(await session())).isSettled).toBe(false);
});

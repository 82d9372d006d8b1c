import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { managedLabels } from "../../../components/platform/managed-labels.ts";
import { planChanges } from "../../../src/engine/planner/changes.ts";
import { findHome, type StackClaim } from "../../../src/engine/inventory/find-home.ts";
import { plainHome, type StackHome } from "../../../src/engine/inventory/stack-home.ts";
import {
  entriesOf,
  inventoryIdentity,
  inventoryObject,
  readInventory,
} from "../../../src/engine/inventory/inventory.ts";
import { describe as nameOf, type KubeObject } from "../../../src/engine/runtime/objects.ts";
import { renderMarker } from "../../../src/engine/session/render-program.ts";
import { planWaves } from "../../../src/engine/runtime/waves.ts";
import { readRendered } from "../../../src/cli/diff/rendered.ts";
import { newOwner, writeOwner } from "../../../src/engine/stack-file/owner.ts";
import { readStack } from "../../../src/engine/stack-file/read-stack.ts";
import { FakeCluster } from "../../support/fake-kubectl.ts";
import { desired, object } from "../../support/engine-objects.ts";
import { failureOf } from "../../support/failure.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";

const service = (name: string, owner?: string, namespace = "apps") =>
  object("Service", name, { namespace, metadata: { labels: managedLabels("dev", owner) } });
const expected = (...objects: KubeObject[]) => objects.map((each) => desired(each));

/** As c3725c9 wrote it: format 1, which has neither a number nor an owner. */
const format1 = (objects: readonly KubeObject[], mode: "existing" | "kubeadm" = "existing"): KubeObject => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: {
    name: "quorum-inventory-dev",
    namespace: "quorum-system",
    labels: { "app.kubernetes.io/managed-by": "quorum", "quorum.dev/inventory": "dev" },
  },
  data: {
    "objects.json": `[\n${entriesOf(planWaves(expected(...objects)))
      .map((entry) => JSON.stringify(entry))
      .join(",\n")}\n]\n`,
    "outputs.json": JSON.stringify({ controlPlane: { mode } }),
  },
});
const format2 = (owner: string, objects: readonly KubeObject[]) =>
  inventoryObject(plainHome("dev", owner), { entries: entriesOf(planWaves(expected(...objects))), outputs: {} });

const claim = (more: Partial<StackClaim> = {}): StackClaim => ({
  stack: "dev",
  owner: "shop-1",
  existing: undefined,
  ownHosts: false,
  ...more,
});

/** What an `up` of these objects would do. */
async function plan(cluster: FakeCluster, home: StackHome, objects: readonly KubeObject[]) {
  const { changes, removals } = await planChanges(cluster.kubectl, home, planWaves(expected(...objects)));
  return {
    made: changes.map(({ desired: { object: each }, action }) => `${action} ${each.metadata.name}`),
    removed: removals.filter(({ keptBecause }) => keptBecause === undefined).map(({ entry }) => entry.name),
  };
}

describe("two repositories, each with a stack dev in one cluster", () => {
  const theirs = service("theirs", "other-2");
  const ours = service("ours", "shop-1", "shop");

  test("do not touch each other's objects, and have separate inventories", async () => {
    const cluster = new FakeCluster([theirs, format2("other-2", [theirs])]);
    const home = await findHome(cluster.kubectl, claim(), expected(ours));
    expect(inventoryIdentity(home.name).name).toBe("quorum-inventory-dev--shop-1");
    expect(await plan(cluster, home, [ours])).toEqual({ made: ["create ours"], removed: [] });
    cluster.put(ours, inventoryObject(home, { entries: entriesOf(planWaves(expected(ours))), outputs: {} }));
    expect(await findHome(cluster.kubectl, claim(), [])).toEqual(home);
    const first = await findHome(cluster.kubectl, claim({ owner: "other-2" }), []);
    expect(first.name).toBe("dev");
    expect(await plan(cluster, first, [])).toEqual({ made: [], removed: ["theirs"] });
  });

  test("cannot change each other's objects, and the error explains how to declare the same owner", async () => {
    const cluster = new FakeCluster([theirs, format2("other-2", [theirs])]);
    const home = await findHome(cluster.kubectl, claim(), []);
    expect(await failureOf(() => plan(cluster, home, [service("theirs", "shop-1")]))).toMatch(
      /^1 object of the program already exists in the cluster, but does not belong to the stack; use other names \(quorum:namespaces\), or another cluster; only if other-2 is this repository's ID, and not another app's, add it to Pulumi\.yaml, under config: `quorum:owner: other-2`:\n {2}v1 Service apps\/theirs \(of stack dev of other-2\)$/,
    );
  });

  test("do not delete an object that the other has adopted", async () => {
    const taken = service("taken", "other-2");
    const cluster = new FakeCluster([taken, format2("shop-1", [taken])]);
    const { removals } = await planChanges(cluster.kubectl, plainHome("dev", "shop-1"), []);
    expect(removals.map(({ keptBecause }) => keptBecause)).toEqual([
      "its label quorum.dev/owner is other-2, so it no longer belongs to this stack",
    ]);
  });
});

describe("a stack from before owners existed", () => {
  const [kept, dropped] = [service("kept"), service("dropped")];
  const old = () => new FakeCluster([kept, dropped, format1([kept, dropped])]);

  test("is not touched until the user specifies its owner", async () => {
    const message = await failureOf(() => findHome(old().kubectl, claim(), expected(kept)));
    expect(message).toMatch(/^the cluster has 2 objects of a stack dev without an owner/);
    for (const part of [
      "--existing mine",
      "--existing leave",
      ...[kept, dropped].map(({ metadata: { name } }) => name),
    ])
      expect(message).toContain(part);
  });

  test("is adopted completely if it belongs to this repository", async () => {
    const cluster = old();
    const home = await findHome(cluster.kubectl, claim({ existing: "mine" }), expected(kept));
    expect(home.name).toBe("dev");
    expect(await plan(cluster, home, [service("kept", "shop-1")])).toEqual({
      made: ["update kept"],
      removed: ["dropped"],
    });
  });

  test("is unchanged if it belongs to another repository", async () => {
    const cluster = old();
    const home = await findHome(cluster.kubectl, claim({ existing: "leave" }), expected(kept));
    expect(await plan(cluster, home, [service("new", "shop-1")])).toEqual({ made: ["create new"], removed: [] });
    expect(await failureOf(() => plan(cluster, home, [service("kept", "shop-1")]))).toContain(
      "does not belong to the stack",
    );
  });

  test("also needs an owner if the Pulumi CLI created it, which keeps no inventory", async () => {
    const cluster = new FakeCluster([kept, dropped]);
    expect(await failureOf(() => findHome(cluster.kubectl, claim(), []))).toContain("v1 Service apps/dropped");
    const home = await findHome(cluster.kubectl, claim({ existing: "leave" }), []);
    expect(await plan(cluster, home, [])).toEqual({ made: [], removed: [] });
    const mine = await findHome(cluster.kubectl, claim({ existing: "mine" }), []);
    expect((await plan(cluster, mine, [])).removed).toEqual(["kept", "dropped"]);
  });

  test("is adopted automatically on this checkout's local hosts, unless it was deployed from elsewhere", async () => {
    const ownHosts = claim({ ownHosts: true });
    const made = new FakeCluster([kept, format1([kept], "kubeadm")]);
    expect(await findHome(made.kubectl, ownHosts, [])).toMatchObject({ name: "dev", takesOver: true });
    expect(await failureOf(() => findHome(old().kubectl, ownHosts, []))).toContain("without an owner");
  });

  test("has an inventory of format 1, which is still readable", () => {
    const { entries, outputs, owner } = readInventory(format1([kept, dropped]));
    expect(entries.map(nameOf)).toEqual(["v1 Service apps/dropped", "v1 Service apps/kept"]);
    expect([outputs, owner]).toEqual([{ controlPlane: { mode: "existing" } }, undefined]);
  });
});

test("adding an owner to a stack does not show in a diff", () => {
  const directory = join(temporaryDirectory(), "out");
  mkdirSync(directory);
  writeFileSync(join(directory, renderMarker), "{}");
  writeFileSync(join(directory, "1.yaml"), JSON.stringify(service("web", "shop-1")));
  const [rendered] = readRendered(directory, "--head-dir").objects.values();
  expect(rendered).toEqual(service("web"));
});

test.each([
  ["name: quorum\nruntime:\n  name: nodejs # ours\n", "name: quorum\nruntime:\n  name: nodejs # ours\nconfig:\n"],
  [
    "name: quorum\nconfig:\n  # theirs\n  aws:region: eu-west-1\n",
    "name: quorum\nconfig:\n  # theirs\n  aws:region: eu-west-1\n",
  ],
])(
  "the owner ID is added to Pulumi.yaml once, keeps the other content, and applies to every stack",
  (before, after) => {
    const root = mkdtempSync(join(tmpdir(), "My Shop_"));
    try {
      const workspace = { root, stateDir: join(root, ".quorum") };
      writeFileSync(join(root, "Pulumi.yaml"), before);
      writeFileSync(join(root, "Pulumi.dev.yaml"), "config: {}\n");
      const owner = newOwner(workspace);
      expect(owner).toMatch(/^my-shop-[a-z0-9-]+-[0-9a-f]{6}$/);
      writeOwner(workspace, owner);
      expect(readFileSync(join(root, "Pulumi.yaml"), "utf8")).toBe(`${after}  quorum:owner: ${owner}\n`);
      expect(readStack(workspace, { stack: "dev" }).values["quorum:owner"]).toBe(owner);
      expect(newOwner(workspace), "after git checkout Pulumi.yaml").toBe(owner);
      expect(newOwner({ ...workspace, root: join(root, "copy") }), "in a copy of the directory").not.toBe(owner);
    } finally {
      rmSync(root, { recursive: true, force: true });
    }
  },
);

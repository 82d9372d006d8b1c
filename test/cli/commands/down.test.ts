import { expect, test, vi } from "vitest";
import { refuse } from "../../support/fake-api/requests.ts";
import { serveApi } from "../../support/fake-api/server.ts";
import { installedCopy } from "../../support/installed-copy.ts";
import { keyOf, StoredCluster, type StoredObject } from "../../support/stored-cluster.ts";

vi.setConfig({ testTimeout: 240_000 });
const runInClone = installedCopy();
const image = `busybox@sha256:${"a".repeat(64)}`;
const volumes = { data: { mountPath: "/data", storageGiB: 1 } };
const ofBlog = { "quorum.dev/stack": "blog", "quorum.dev/owner": "blog-1" };

const inApps = (kind: string, name: string, labels = {}, spec = {}): StoredObject => ({
  apiVersion: kind === "Deployment" ? "apps/v1" : "v1",
  kind,
  metadata: { name, namespace: "apps", labels },
  spec,
});
const claim = (name: string, labels = {}) =>
  inApps("PersistentVolumeClaim", name, labels, { volumeName: `of-${name}` });
const storageClass = (name: string, labels = {}) => ({
  apiVersion: "storage.k8s.io/v1",
  kind: "StorageClass",
  metadata: { name, labels },
});
const volumeOf = ({ metadata, spec }: StoredObject, storageClassName = "local-path"): StoredObject => ({
  apiVersion: "v1",
  kind: "PersistentVolume",
  metadata: {
    name: String(spec?.["volumeName"]),
    annotations: { "pv.kubernetes.io/provisioned-by": "rancher.io/local-path" },
  },
  spec: { storageClassName, persistentVolumeReclaimPolicy: "Retain", claimRef: metadata },
});

/** A deployed stack with the claims of a Deployment and of a StatefulSet, on retained volumes of the StorageClass of the cluster's owner. */
async function deployShop() {
  const cluster = new StoredCluster();
  const ofKind = (kind: string) => cluster.objects.filter((object) => object.kind === kind);
  /** `deletions` is the number of deletions that succeed before one fails. */
  const faults = { deletions: Infinity };
  await serveApi((request) => {
    if (request.verb === "delete" && faults.deletions-- === 0)
      return refuse("InternalError", "the deletion has failed");
    const response = cluster.respond(request);
    // A provisioner may be part of the stack, so this one ends with the stack's Services.
    const bound = ofKind("PersistentVolumeClaim").map(({ spec }) => spec?.["volumeName"]);
    for (const volume of ofKind("Service").length > 0 ? ofKind("PersistentVolume") : [])
      if (volume.spec?.["persistentVolumeReclaimPolicy"] === "Delete" && !bound.includes(volume.metadata.name))
        cluster.remove(volume);
    return response;
  });
  const run = (line: string) =>
    runInClone(`${line} --stack shop --timeout 5`, {
      "Pulumi.shop.yaml": {
        edition: 5,
        platform: "shared",
        controlPlane: { mode: "existing", context: "team" },
        monitoring: { prometheus: { enabled: false } },
        services: { web: { image, port: 80, volumes }, db: { image, port: 81, kind: "StatefulSet", volumes } },
      },
    });
  const { code, text } = await run("up");
  expect(code, text).toBe(0);
  cluster.put(claim("data-db-0"), storageClass("local-path", { "quorum.dev/stack": "owner" }));
  cluster.put(...ofKind("PersistentVolumeClaim").map((each) => volumeOf(each)));
  const names = (kind: string) => ofKind(kind).map(({ metadata }) => metadata.name);
  return { cluster, run, faults, names, keys: () => cluster.objects.map(keyOf) };
}

test("--delete-data lists the losses, deletes nothing unconfirmed, and then leaves nothing of the stack", async () => {
  const { run, keys } = await deployShop();
  const before = keys();
  const asked = await run("down --delete-data");
  expect(asked.text).toMatch(/Namespace apps: claim data-db-0 .*claim web-data .*\nwhat remains:\n[^]*add --yes\n$/);
  expect([asked.code, keys()]).toEqual([1, before]);
  const { code, text } = await run("down --delete-data --yes");
  expect([code, keys()], text).toEqual([0, ["StorageClass__local-path"]]);
  expect(text).toMatch(/deleted, 0 kept\n$/);
});

test("--yes alone keeps the data, and --delete-data deletes them afterwards", async () => {
  const { cluster, run, names } = await deployShop();
  expect((await run("down --yes")).text).toContain("repeat down with --delete-data");
  expect(names("PersistentVolumeClaim")).toEqual(["data-db-0", "web-data"]);
  // The stack's own provisioner went with the first command.
  cluster.remove(storageClass("local-path"));
  const { text } = await run("down --delete-data --yes");
  expect(text).toContain("PersistentVolume of-data-db-0: its provisioner is gone, so its files stay on the node");
  expect([names("Namespace"), names("PersistentVolume").length]).toEqual([[], 2]);
});

test("a namespace with another stack's objects stays, with its claims and with a claim that it uses", async () => {
  const { cluster, run, names } = await deployShop();
  const template = { spec: { volumes: [{ persistentVolumeClaim: { claimName: "web-data" } }] } };
  cluster.put(claim("posts", ofBlog), volumeOf(claim("posts")), inApps("Deployment", "blog", ofBlog, { template }));
  const { code, text } = await run("down --delete-data --yes");
  expect(code, text).toBe(0);
  expect(text).toMatch(/what remains:\n[^]*Namespace apps: it holds PersistentVolumeClaim posts of stack blog\n/);
  expect(text).toContain("PersistentVolumeClaim apps/web-data: Deployment blog uses it");
  expect(text).not.toContain("kubectl");
  expect([names("PersistentVolumeClaim"), names("Deployment"), names("StatefulSet")]).toEqual([
    ["posts", "web-data"],
    ["blog"],
    [],
  ]);
  expect(names("PersistentVolume")).toEqual(["PersistentVolumeClaim_apps_web-data", "of-posts"]);
  await run("down --yes");
  expect(names("PersistentVolumeClaim")).toEqual(["posts", "web-data"]);
});

test("a volume that the administrator's StorageClass retains is listed as remaining, and stays", async () => {
  const { cluster, run, names } = await deployShop();
  cluster.put(storageClass("safe"), volumeOf(claim("data-db-0"), "safe"));
  const { text } = await run("down --delete-data --yes");
  expect(text).toMatch(/what remains:\n {2}v1 PersistentVolume of-data-db-0: its reclaim policy is Retain/);
  expect(names("PersistentVolume")).toEqual(["of-data-db-0"]);
});

test("a run that is interrupted again and again is completed by repeating it", async () => {
  const { run, faults, keys } = await deployShop();
  const codes: number[] = [];
  for (const deletions of [1, 3, 6, Infinity]) {
    faults.deletions = deletions;
    codes.push((await run("down --delete-data --yes")).code);
  }
  expect([codes, keys()]).toEqual([[1, 1, 1, 0], ["StorageClass__local-path"]]);
});

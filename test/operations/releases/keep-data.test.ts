import { expect, test } from "vitest";
import { installedCopy } from "../../support/installed-copy.ts";
import { fakeKubectl } from "../../support/fake-api/cluster.ts";
import { broken, type StoredObject } from "../../support/stored-cluster.ts";

const runInClone = installedCopy();
const digest = `@sha256:${"a".repeat(64)}`;
const at = (mountPath: string, more: object = {}): object => ({ mountPath, storageGiB: 1, ...more });
const web = (volumes: object, V = "1"): object => ({
  web: { image: `busybox${digest}`, port: 8000, env: { V }, volumes, rollback: false },
});
const db = (tag: string, V = "1"): object => ({
  db: { image: `redis:${tag}${digest}`, env: { V }, volumes: { data: at("/data") }, rollback: false },
});

/** Deploys two releases of a stack that retains no claim. */
async function afterReleases(first: object, second: object) {
  const { cluster } = await fakeKubectl();
  const run = async (line: string, services = second, code = 0): Promise<string> => {
    const stack = {
      ...{ edition: 4, platform: "shared", controlPlane: { mode: "existing", context: "fake" }, services },
      images: { registry: "registry.example.com" },
      monitoring: { prometheus: { enabled: false } },
      storage: { retain: false, className: "disks" },
    };
    const result = await runInClone(`${line} --stack live`, {
      "Pulumi.live.yaml": stack,
      "cluster.live.yaml": "format: 1\n",
    });
    expect(result.code, result.text).toBe(code);
    return result.text;
  };
  const all = (kind: string): StoredObject[] => cluster.objects.filter((object) => object.kind === kind);
  const specs = (): unknown[] => all("Deployment").map(({ spec }) => spec);
  await run("up", first);
  const before = specs();
  await run("up --allow-empty-volumes --timeout 1", second, JSON.stringify(second).includes(broken) ? 1 : 0);
  const claims = (): unknown[] => all("PersistentVolumeClaim").map(({ metadata, spec }) => [metadata.name, spec]);
  return { cluster, run, specs, before, claims };
}

const files = at("/storage");

test.each([
  [
    "moved",
    web({ files: at("/uploads", { storageGiB: 2, readOnly: true }) }),
    "claim web-files of web keeps its size (storageGiB: 2)",
  ],
  ["added", web({ files, more: at("/app") }), "claim web-more of web stays with its data, but is no longer mounted"],
  ["renamed by a failed release", web({ other: files }, broken), "claim web-other of web stays"],
  ["added with a failed service", { ...web({ files }), ...db("8", broken) }, "claim db-data of db stays"],
])("a rollback undoes a volume that was %s, and keeps every claim", async (_, second, line) => {
  const { run, specs, before, claims } = await afterReleases(web({ files }), second);
  const stored = claims();
  expect(await run("rollback")).toContain(line);
  expect(specs()).toEqual(before);
  await run("rollback 1");
  expect(claims()).toEqual(stored);
});

test("a rollback names the claim and the service that stay for their data", async () => {
  const { run, specs } = await afterReleases(web({ files }), { ...web({ other: files }, "2"), ...db("8") });
  expect(await run("rollback")).toMatch(/service db stays.*\nweb keeps the claim web-other at .storage/);
  expect(JSON.stringify(specs())).toMatch(/redis:8.*"claimName":"web-other"/);
});

const waiting = { state: { waiting: {} } };
test.each([
  ["was deployed", "later", "8.2", { state: { running: {} } }, "8.2"],
  ["has crashed", broken, "8.2", { ...waiting, lastState: { terminated: {} } }, "8.2"],
  ["was never pulled", broken, "8.2", waiting, "8.0"],
  ["has not replaced the old one", broken, "8.0", { state: { running: {} } }, "8.0"],
])("a rollback of a database whose new image %s", async (_, version, ofPod, status, expected) => {
  const { cluster, run, specs } = await afterReleases(db("8.0"), db("8.2", version));
  cluster.put({
    kind: "Pod",
    metadata: { name: "db-1", namespace: "apps", labels: { app: "db" } },
    spec: {
      containers: [{ name: "db", image: `docker.io/library/redis:${ofPod}${digest}` }],
      volumes: [{ persistentVolumeClaim: { claimName: "db-data" } }],
    },
    status: { containerStatuses: [{ name: "db", ...status }] },
  });
  expect((await run("rollback")).includes("database db keeps the image redis:8.2")).toBe(expected === "8.2");
  expect(JSON.stringify(specs())).toContain(`redis:${expected}`);
  expect(JSON.stringify(specs())).not.toContain(version);
});

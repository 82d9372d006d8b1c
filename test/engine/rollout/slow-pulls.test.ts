import { hash } from "node:crypto";
import { expect, test } from "vitest";
import { statusOf } from "../../../src/engine/kubernetes/live-fields.ts";
import { FakeWorld } from "../../model/fake-world.ts";
import { isReady, processOf } from "../../support/running-cluster/kubelet.ts";

const image = (name: string) => `127.0.0.1:1/${name}:1@sha256:${hash("sha256", name)}`;
const web = (name = "web", more = {}) => ({ image: image(name), ...more });
const withDatabase = {
  services: {
    web: web("web", { calls: ["db"] }),
    db: { image: image("db"), kind: "StatefulSet", port: 5432 },
  },
  security: { generatedSecrets: { db: {} } },
};

/** @param seconds of the pull of each image whose name has this part */
async function start(app: Record<string, object>, seconds: Record<string, number> = {}, files = {}) {
  const world = await FakeWorld.start();
  world.cluster.pullSeconds = (name) => Object.entries(seconds).find(([part]) => name.includes(part))?.[1] ?? 0;
  await world.commit(app, files);
  return world;
}

const readyImages = ({ cluster }: FakeWorld) =>
  cluster.store
    .list("Pod")
    .filter(isReady)
    .map((pod) => /:1\/(\w+)/.exec(JSON.stringify(pod["spec"]))?.[1])
    .sort();

test("the first up waits for each pull, and shows it", async () => {
  const world = await start(withDatabase, { node: 700, "/db": 900, "/web": 400 });
  const { code, text } = await world.run("up");
  expect(code, text).toBe(0);
  expect(text).toMatch(/job generated-secrets\S* +pulling \S*node:/);
  expect(text).toMatch(/db +pulling 127.0.0.1:1\/db:1 /);
  expect(readyImages(world)).toEqual(["db", "web"]);
});

test.each([330, 500, 700])("a service may crash for %i s until the image of its database is there", async (seconds) => {
  const world = await start(withDatabase, { "/db": seconds });
  const database = () => world.cluster.store.get("Pod", "apps", "db-0");
  world.cluster.crashes = ({ startedAt }, pod) =>
    pod.metadata.labels?.["app"] === "web" && startedAt < (processOf(database() ?? pod)?.startedAt ?? Infinity) + 5000;
  const { code, text } = await world.run("up");
  expect(code, text).toBe(0);
  expect(readyImages(world)).toEqual(["db", "web"]);
});

test.each([
  ["a good release replaces the old one", {}, 0, "next"],
  ["one that crashes is still rolled back", { env: { CRASH: "1" } }, 1, "web"],
])("after a pull that exceeds progressSeconds, %s", async (_title, more, exitCode, serving) => {
  const world = await start({ services: { web: web() } }, { "/next": 1000 });
  await world.run("up");
  await world.commit({ services: { web: web("next", more) } }, {});
  const { code, text } = await world.run("up");
  await world.settle();
  expect([code, readyImages(world)], text).toEqual([exitCode, [serving]]);
  expect(text).not.toContain("no progress");
});

test("--timeout ends the wait, and names the image", async () => {
  const world = await start({ services: { web: web() } }, { "/web": 1000 });
  const { code, text } = await world.run("up --timeout 60");
  expect(code).toBe(1);
  expect(text).toMatch(/not ready after 60 s.*\n.*Deployment apps\/web: pulling 127.0.0.1:1\/web:1\n/);
  expect((await world.run("status")).text).toContain("web is pulling 127.0.0.1:1/web:1");
});

test("up repeats a failed Job of the platform, but none of quorum:jobs or of a manifest", async () => {
  const container = { name: "once", image: image("once") };
  const template = { spec: { restartPolicy: "Never", containers: [container] } };
  const manifest = { apiVersion: "batch/v1", kind: "Job", metadata: { name: "once" }, spec: { template } };
  const jobs = { import: { image: image("import"), command: ["import"] } };
  const manifests = { once: { files: ["once.yaml"] } };
  const world = await start({ ...withDatabase, jobs, manifests }, {}, { "once.yaml": JSON.stringify(manifest) });
  const { store } = world.cluster;
  const runs = () =>
    Object.fromEntries(
      store.list("Job").map((job) => [job.metadata.name.slice(0, 4), [job.metadata["uid"], statusOf(job).succeeded]]),
    );
  world.cluster.crashes = (_, pod) => pod.metadata.labels?.["job-name"] !== undefined;
  expect((await world.run("up")).code).toBe(1);
  const failed = runs();

  world.cluster.crashes = (_, pod) => /^(import|once)/.test(pod.metadata.name);
  expect((await world.run("preview")).text).toContain("~ job generated-secrets-apps runs again");
  expect(runs()).toEqual(failed);
  await world.run("up");
  await world.settle();
  const repeated = runs();
  expect(repeated["gene"]).toEqual([expect.not.stringMatching(`^${String(failed["gene"]?.[0])}$`), 1]);
  expect(Object.keys(repeated).sort()).toEqual(["gene", "impo", "once"]);

  world.cluster.crashes = () => false;
  expect((await world.run("up")).code).toBe(1);
  expect(runs()).toEqual(repeated);
});

test("a job that its deadline stops during a pull is told so", async () => {
  const jobs = { import: { image: image("import"), command: ["import"], activeDeadlineSeconds: 60 } };
  const world = await start({ jobs }, { "/import": 1000 });
  const { text } = await world.run("up");
  expect(text).toContain("Kubernetes has counted the pull of 127.0.0.1:1/import:1 against that time");
});

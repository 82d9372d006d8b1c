// The model of test/model has one edition, no platform and no targets. These cases have them.
import { expect, test } from "vitest";
import { withoutKeys } from "../../../src/plan/util/index.ts";
import { installedCopy } from "../../support/installed-copy.ts";
import { RunningCluster } from "../../support/running-cluster/running-cluster.ts";

const runInClone = installedCopy();
const image = `127.0.0.1:1/app:1@sha256:${"a".repeat(64)}`;
const web = (env: object = {}, more: object = {}) => ({
  image,
  port: 8080,
  probes: "/healthz",
  expose: { port: 8412 },
  env,
  ...more,
});
const worker = (env: object = {}) => ({ image, port: 8080, env });
const crash = { CRASH: "1" };

async function deployed(first: object, sections: object = {}) {
  const cluster = await RunningCluster.start();
  const run = async (line: string, code: number, services = first, more: object = {}, files = {}): Promise<string> => {
    const stack = {
      ...{ edition: 4, platform: "shared", controlPlane: { mode: "existing", context: "fake" }, services },
      ...{ monitoring: { prometheus: { enabled: false } }, ...sections, ...more },
    };
    const result = await runInClone(`${line} --stack qa`, { "Pulumi.qa.yaml": stack, ...files });
    expect(result.code, result.text).toBe(code);
    cluster.settle();
    return result.text;
  };
  /** The content of all objects that the program declares, by kind and name. */
  const objects = () =>
    Object.fromEntries(
      [...cluster.store.objects.values()]
        .filter(({ kind, metadata }) => metadata.labels?.["quorum.dev/stack"] && !/^(Pod|ReplicaSet|Job)$/.test(kind))
        .filter(({ metadata }) => metadata.namespace !== "quorum-system")
        .map((object) => [
          `${object.kind}/${object.metadata.namespace}/${object.metadata.name}`,
          withoutKeys(object, "metadata", "status"),
        ]),
    );
  /** Makes the pods of a service crash, whatever their release. */
  const damage = (app: string) => {
    cluster.crashes = ({ env }, pod) => Boolean(env["CRASH"]) || pod.metadata.labels?.["app"] === app;
    cluster.settle();
  };
  await run("up", 0);
  return { cluster, run, objects, damage };
}

test("alerts, quotas and autoscalers return with the app, and status lists the services that run", async () => {
  const scaled = { ...worker(), autoscale: { minReplicas: 1, maxReplicas: 3 } };
  const monitoring = { prometheus: { enabled: true }, dashboards: { enabled: false } };
  const { run, objects } = await deployed({ web: web(), worker: scaled }, { monitoring });
  const before = objects();
  expect(Object.keys(before)).toContain("ConfigMap/monitoring/prometheus-rules");
  const bad = { web: web(crash, { port: 3000, scrape: true, calls: ["api"] }), api: { ...scaled, scrape: true } };
  expect(await run("up", 1, bad)).toMatch(/\nrelease 2 failed; release 1 serves\nfix the cause and run up again\n$/);
  expect(objects()).toEqual(before);
  const status = JSON.parse((await run("status --json", 0, bad)).replace(/^stack .*/m, "")) as object;
  expect(status).toMatchObject({
    serving: { number: 1, exceptions: [] },
    workloads: [{ name: "web" }, { name: "worker" }],
  });
});

test("before edition 4, only the service that asks for it returns, so no release is said to serve", async () => {
  const { run, objects } = await deployed({ web: web({}, { rollback: true }), worker: worker() }, { edition: 3 });
  const before = objects();
  const bad = { web: web(crash, { rollback: true, port: 3000 }), worker: worker({ V: "2" }) };
  expect(await run("up", 1, bad)).toContain(
    "release 2 failed; new pods serve worker, old pods serve web\nto undo it: npx quorum rollback",
  );
  expect(await run("status", 0, bad)).toContain("the app may be a mix of releases");
  await run("rollback", 0, bad);
  expect(objects()).toEqual(before);
});

test("a hotfix stays although it also changes a broken worker, and a later failure returns to it", async () => {
  const { run, objects, damage } = await deployed({ web: web(), worker: worker() });
  damage("worker");
  const fixed = { web: web({ V: "2" }), worker: worker({ V: "2" }) };
  const text = await run("up", 1, fixed);
  expect(text).toContain("release 2 is deployed, except that worker does not work");
  const hotfix = objects()["Deployment/apps/web"];
  expect(JSON.stringify(hotfix)).toContain('{"name":"V","value":"2"}');
  expect(await run("up", 1, { ...fixed, web: web(crash) })).toContain("release 2 serves");
  expect(objects()["Deployment/apps/web"]).toEqual(hotfix);
  await run(/npx quorum (scale .*) --stack qa\n$/.exec(text)?.[1] ?? "", 0, fixed);
  await run("up", 0, fixed);
  await run("status", 0, fixed);
});

test("a rollback stays although a worker that it changes is still down, and later failures return to it", async () => {
  const { run, objects, damage } = await deployed({ web: web(), worker: worker() });
  const first = objects();
  await run("up", 0, { web: web({ V: "2" }), worker: worker({ V: "2" }) });
  damage("worker");
  for (const line of ["rollback", "rollback", "up"]) {
    const text = await run(line, 1, { web: web(crash), worker: worker() });
    expect(text).toContain("failed; release 1 serves, except that worker does not work");
    expect(text.includes("run up again")).toBe(line === "up");
    expect(objects()).toEqual(first);
  }
  expect(await run("rollback", 0)).toContain("warning: worker was already down");
  expect(objects()).toEqual(first);
});

test("a failed run with a target changes no other service", async () => {
  const { run, objects } = await deployed({ web: web(), worker: worker() });
  const before = objects();
  const bad = { web: web(crash, { replicas: 2 }), api: worker() };
  expect(await run("up --target Deployment/web", 1, bad)).toMatch(/failed; release 1 serves$/m);
  expect(objects()).toEqual(before);
});

test("a manifest that fails does so again when it is repeated, although it records no release", async () => {
  const { run } = await deployed({ web: web() });
  const manifest = (value: string) => {
    const labels = { app: "legacy" };
    const template = {
      metadata: { labels },
      spec: { containers: [{ name: "legacy", image, env: value ? [{ name: "CRASH", value }] : [] }] },
    };
    const spec = { selector: { matchLabels: labels }, template };
    return {
      "legacy.yaml": JSON.stringify({ apiVersion: "apps/v1", kind: "Deployment", metadata: { name: "legacy" }, spec }),
    };
  };
  const sections = { manifests: { legacy: { files: ["legacy.yaml"] } } };
  for (const [value, code] of [
    ["", 0],
    ["1", 1],
    ["1", 1],
    ["", 0],
  ] as const)
    await run("up", code, undefined, sections, manifest(value));
});

test("after a failed release of an earlier quorum, every workload that is down counts as its fault", async () => {
  const { cluster, run } = await deployed({ web: web() }, { edition: 3 });
  await run("up", 1, { web: web(crash) });
  const stored = cluster.store.list("ConfigMap").find(({ metadata }) => /^quorum-release-.*\.2$/.test(metadata.name));
  const data = stored?.["data"] as Record<string, string>;
  data["release.json"] = JSON.stringify(
    withoutKeys(JSON.parse(data["release.json"] ?? "") as Record<string, unknown>, "unproven"),
  );
  await run("up", 1, { web: web(crash) });
  await run("rollback", 0);
});

test("a 503 fails a release without a health check, and passes once the advised one is set", async () => {
  const { run } = await deployed({ web: web({}, { probes: undefined }) });
  const closed = { STATUS: "503" };
  expect(await run("up", 1, { web: web(closed, { probes: undefined }) })).toContain(
    "For maintenance, set quorum:services.web.probes",
  );
  expect(await run("up", 0, { web: web(closed) })).toContain("warning: the new pods of web answer GET / with 503");
  await run("rollback", 0);
});

test("a failed move to another registry writes no image that is in neither, and advises no rollback", async () => {
  const images = (registry: string, digit: string) => ({
    images: { registry, builds: { shop: { context: "app", digest: `sha256:${digit.repeat(64)}` } } },
    jobs: { report: { image: "shop", command: ["report"], schedule: "0 3 * * *" } },
  });
  const shop = (env = {}) => ({ web: web(env, { image: "shop", user: 1000 }) });
  const { run, objects } = await deployed(shop(), images("127.0.0.1:1/old", "a"));
  const before = objects();
  const text = await run("up", 1, shop(crash), images("127.0.0.1:1/new", "b"));
  expect(objects()["Deployment/apps/web"]).toEqual(before["Deployment/apps/web"]);
  expect(JSON.stringify(objects())).not.toMatch(/new\/quorum\/shop[^"]*@sha256:a/);
  expect(text).toContain("the images of release 1 are in the stack's earlier registry");
  expect(text).toMatch(/\nrelease 2 failed; old pods serve web\nfix the cause and run up again\n$/);
});

test("a failed move to another namespace deletes nothing that serves", async () => {
  const { run, objects } = await deployed({ web: web(), worker: worker() });
  const before = objects();
  await run("up", 1, { web: web(crash), worker: worker() }, { namespaces: { apps: "shop" } });
  expect(objects()).toMatchObject(before);
});

import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { beforeEach, expect, onTestFinished, test, vi } from "vitest";
import type { Config } from "../../../src/config/parse.ts";
import { plainHome } from "../../../src/engine/inventory/stack-home.ts";
import { templateOf } from "../../../src/engine/kubernetes/live-fields.ts";
import { planChanges } from "../../../src/engine/planner/changes.ts";
import type { PulumiPlan } from "../../../src/engine/pulumi-cli/pulumi-plan.ts";
import { supervise } from "../../../src/engine/pulumi-cli/supervise.ts";
import type { KubeObject } from "../../../src/engine/runtime/objects.ts";
import { planWaves } from "../../../src/engine/runtime/waves.ts";
import type { Session } from "../../../src/engine/session/session.ts";
import { desired, object } from "../../support/engine-objects.ts";
import { ok } from "../../support/fake-api/requests.ts";
import { FakeCluster } from "../../support/fake-kubectl.ts";
import { shortenPauses } from "../../support/short-pauses.ts";
import { applyGuarded } from "../../support/apply-guarded.ts";
import { podsLine, readReadyPods } from "../../../src/operations/releases/ready-pods.ts";

beforeEach(shortenPauses);

/** A Deployment whose pods answer with the status in their image's tag, or with `none` reset the connection. */
function deployment(app: string, image: string, rollback = "release"): KubeObject {
  const volumes = [{ name: "data", persistentVolumeClaim: { claimName: `${app}-data` } }];
  const containers = [{ name: app, image, volumeMounts: [{ name: "data", mountPath: "/var/lib/postgresql" }] }];
  return object("Deployment", app, {
    apiVersion: "apps/v1",
    namespace: "apps",
    metadata: { labels: { app, "quorum.dev/stack": "dev" }, annotations: { "quorum.dev/rollback": rollback } },
    spec: { replicas: 1, selector: { matchLabels: { app } }, template: { spec: { containers, volumes } } },
  });
}

const imageOf = (workload: KubeObject) => templateOf(workload).spec?.containers?.[0]?.image ?? "";

/** Deploys new images over old ones. Each pod is ready at once. @returns the end of the run, and the images that then run */
async function release(
  before: readonly KubeObject[],
  after: readonly KubeObject[],
  { isRequired = true, engine = "direct" } = {},
) {
  const cluster = new FakeCluster([]);
  const roll = (workload: KubeObject) => {
    const { name: app, namespace = "" } = workload.metadata;
    const labels = { app, "pod-template-hash": imageOf(workload) };
    const pod = object("Pod", app, {
      namespace,
      metadata: { labels },
      status: { containerStatuses: [{ name: app, ready: true }] },
    });
    const status = { observedGeneration: 1, replicas: 1, updatedReplicas: 1, availableReplicas: 1 };
    cluster.put({ ...workload, status }, pod);
  };
  before.forEach(roll);
  cluster.onWrite = ({ objects }) => objects.filter(({ kind }) => kind === "Deployment").forEach(roll);
  const running = () => [...cluster.objects.values()].filter(({ kind }) => kind === "Deployment").map(imageOf);

  // Each request takes twenty seconds of the engine's clock.
  const now = performance.now.bind(performance);
  let skipped = 0;
  const clock = vi.spyOn(performance, "now").mockImplementation(() => now() + skipped);
  const server = createServer((_, response) => {
    skipped += 20_000;
    const status = running()[0]?.split(":")[1];
    if (status === "none") response.destroy();
    else response.writeHead(Number(status)).end();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void (server.close(), clock.mockRestore()));
  cluster.intercept = ({ verb }) => {
    if (verb === "portforward") return { port: (server.address() as AddressInfo).port };
    return verb === "log" ? ok("KeyError: 'price'\n") : undefined;
  };
  const { kubectl } = cluster;

  const waves = planWaves(after.map((workload) => desired(workload)));
  const said: string[] = [];
  const settings = {
    kubectl,
    home: plainHome("dev"),
    timeoutSeconds: 300,
    log: (line: string) => said.push(line),
    visitors: [{ service: "web", namespace: "apps", request: { port: 8000, path: "/" }, isRequired }],
  };
  const plan = await planChanges(kubectl, settings.home, waves);
  const checked = {
    objects: waves.flatMap(({ objects }) => objects),
    cluster: { kubectl, home: settings.home, plan },
  };
  const pulumiUp = () => Promise.resolve({ failure: void after.forEach(roll) });
  const run =
    engine === "direct"
      ? applyGuarded(plan, settings)
      : supervise(settings as unknown as Session, checked as unknown as PulumiPlan, {}, pulumiUp);
  const end = await run.then(
    () => "deployed",
    (error: Error) => error.message,
  );
  return { end, said, running: running() };
}

const engines = ["direct", "Pulumi"];

test.each(engines)(
  "%s: a release that only answers 500 fails with the app's log, and all of it but the database is rolled back",
  async (engine) => {
    const { end, running } = await release(
      [deployment("web", "shop:200"), deployment("worker", "shop:200"), deployment("db", "postgres:18.1")],
      [deployment("web", "shop:500"), deployment("worker", "shop:500"), deployment("db", "postgres:18.2")],
      { engine },
    );
    expect(end).toMatch(
      /^the new pods of web answer GET \/ only with 500, where the old ones answered 200;.*\n {4}KeyError: 'price'\n/,
    );
    expect(running).toEqual(["shop:200", "shop:200", "postgres:18.2"]);
  },
);

test.each(engines)(
  "%s: a release whose port is open, but which never answers, fails and is rolled back",
  async (engine) => {
    const { end, running } = await release([deployment("web", "shop:200")], [deployment("web", "shop:none")], {
      engine,
    });
    expect(end).toMatch(/^the new pods of web do not answer GET \/, where the old ones answered 200;.*\n {4}KeyError/);
    expect(running).toEqual(["shop:200"]);
  },
);

test.each([
  ["shop:none", "shop:500"],
  ["shop:200", "shop:404"],
  ["shop:503", "shop:500"],
])("%s can be replaced by %s", async (from, to) => {
  expect(await release([deployment("web", from)], [deployment("web", to)])).toMatchObject({
    end: "deployed",
    running: [to],
  });
});

test.each(engines)("%s: earlier editions get a warning", async (engine) => {
  const { end, said } = await release([deployment("web", "shop:200")], [deployment("web", "shop:500")], {
    isRequired: false,
    engine,
  });
  expect([end, said.at(-1)]).toEqual(["deployed", expect.stringMatching(/^warning: the new pods of web answer/)]);
});

test("a database that fails keeps its new version, even with rollback: true", async () => {
  const { end, running } = await release(
    [deployment("web", "postgres:200", "true")],
    [deployment("web", "postgres:500", "true")],
  );
  expect(end).toContain("apps/web is not rolled back: its new image may have changed the data");
  expect(running).toEqual(["postgres:500"]);
});

/** Reads a cluster with one pod for each of these services. A pod is ready unless its revision is `crashing`. */
function servingOf(revisions: Record<string, string>) {
  const pods = Object.entries(revisions).map(([app, revision]) =>
    object("Pod", app, {
      namespace: "apps",
      metadata: { labels: { app, "pod-template-hash": revision } },
      status: { containerStatuses: [{ name: app, ready: revision !== "crashing" }] },
    }),
  );
  const config = { services: { web: {}, worker: {}, search: {} }, namespaces: { apps: "apps" } };
  return readReadyPods(new FakeCluster(pods).kubectl, config as unknown as Config);
}

test.each<[Record<string, string>, string]>([
  [{ web: "a", worker: "a" }, "old pods serve web and worker"],
  [{ web: "a", worker: "b" }, "new pods serve worker, old pods serve web"],
  [{ worker: "a" }, "nothing serves web, old pods serve worker"],
  [{ web: "crashing", worker: "a" }, "nothing serves web, old pods serve worker"],
  [{ web: "a", worker: "a", search: "crashing" }, "nothing serves search, old pods serve web and worker"],
])("after a failure, the pods %j mean: %s", async (pods, line) => {
  const [before, now] = await Promise.all([servingOf({ web: "a", worker: "a" }), servingOf(pods)]);
  expect(before && now && podsLine(before, now)).toBe(line);
});

test("a failed release is not blamed for a service that was down before it", async () => {
  const [before, now] = await Promise.all([
    servingOf({ web: "a", worker: "a", search: "crashing" }),
    servingOf({ web: "a", worker: "crashing", search: "crashing" }),
  ]);
  expect(before && now && podsLine(before, now)).toBe(
    "nothing serves worker, search was already down, old pods serve web",
  );
});

import { expect, test } from "vitest";
import { OldPods, type PodEvent } from "../../../src/operations/deploy/killed-pods.ts";
import { parseConfig } from "../../../src/config/parse.ts";
import { object } from "../../support/engine-objects.ts";
import { fakeKubectl } from "../../support/fake-api/cluster.ts";
import { installedCopy } from "../../support/installed-copy.ts";
import { shopSections } from "../../support/shop-stack.ts";

const run = installedCopy();
const web = { image: "registry.example.com/shop:1.0.0", port: 8000 };
const { services } = parseConfig(shopSections({ services: { web, worker: { like: "web" } } }));
const time = (seconds: number) => new Date(seconds * 1000).toISOString();

/** A pod that was deleted at second 0. */
function event(app: string, grace: number, terminated?: object): PodEvent {
  const pod = object("Pod", app, {
    metadata: { uid: app, labels: { app }, deletionTimestamp: time(terminated ? 0 : grace) },
    spec: { terminationGracePeriodSeconds: grace, containers: [{ name: app }] },
    status: { containerStatuses: [{ name: app, state: terminated ? { terminated } : { running: {} } }] },
  });
  return { type: terminated ? "DELETED" : "MODIFIED", object: pod };
}

test.each([
  ["at the end of its grace period", { exitCode: 137, reason: "Error", finishedAt: time(30) }, 1],
  ["for its memory", { exitCode: 137, reason: "OOMKilled", finishedAt: time(30) }, 0],
  ["long before that", { exitCode: 137, reason: "Error", finishedAt: time(3) }, 0],
  ["by its own exit", { exitCode: 0, reason: "Completed", finishedAt: time(29) }, 0],
])("a worker that ends %s", (_title, terminated, count) => {
  const pods = new OldPods(services);
  pods.see(event("worker", 30));
  expect(pods.awaited(1000)).toEqual(["worker"]);
  pods.see(event("worker", 30, terminated));
  const warning: unknown = expect.stringMatching(
    /an old pod of worker was killed after its grace period of 30 s.*quorum:services.worker.gracePeriodSeconds/,
  );
  expect([pods.awaited(31_000), pods.lines(31_000)]).toEqual([[], Array.from({ length: count }, () => warning)]);
});

test("neither a server nor a long grace period is waited for, and only the worker is mentioned", () => {
  const pods = new OldPods(services);
  pods.see(event("web", 30));
  pods.see(event("worker", 600));
  expect([pods.awaited(1000), pods.lines(1000)]).toEqual([[], [expect.stringContaining("worker is still finishing")]]);
});

test("a server that exits in time is not named beside a worker that is killed", () => {
  const pods = new OldPods(services);
  for (const service of ["web", "worker"]) pods.see(event(service, 30));
  pods.see(event("web", 30, { exitCode: 143, reason: "Error", finishedAt: time(1) }));
  pods.see(event("worker", 30, { exitCode: 137, reason: "Error", finishedAt: time(30) }));
  expect(pods.lines(31_000)).toEqual([expect.stringContaining("an old pod of worker was killed")]);
});

test("up watches the pods of its services, reports a killed one, and ends while the watch is open", async () => {
  const watches: unknown[] = [];
  async function* lines() {
    yield JSON.stringify(event("web", 30, { exitCode: 137, reason: "Error", finishedAt: time(30) }));
    await new Promise(() => undefined);
  }
  await fakeKubectl(({ verb, resource, namespace, query }) => {
    if (verb !== "watch") return undefined;
    watches.push([resource, namespace, query.get("labelSelector")]);
    return { lines: lines() };
  });
  const { code, text } = await run("up --stack staging", {
    "Pulumi.staging.yaml": {
      ...{ edition: 3, platform: "shared", controlPlane: { mode: "existing", context: "team" } },
      monitoring: { prometheus: { enabled: false } },
      services: { web: { image: `busybox@sha256:${"a".repeat(64)}`, user: 1000, port: 8000 } },
    },
  });
  expect(code, text).toBe(0);
  expect(text).toContain("an old pod of web was killed after its grace period of 30 s");
  expect(watches).toEqual([["pods", "apps", "app in (web)"]]);
}, 120_000);

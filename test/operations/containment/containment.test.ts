import { expect, test } from "vitest";
import { annotationsOf, specOf } from "../../../src/engine/kubernetes/live-fields.ts";
import type { KubeObject } from "../../../src/engine/runtime/objects.ts";
import { maintenanceAnnotation, maintenanceSnippet, snippetAnnotation } from "../../../src/plan/ingress/index.ts";
import { replicasAnnotation } from "../../../src/plan/workloads/index.ts";
import { isWrite } from "../../support/fake-api/requests.ts";
import { installedCopy } from "../../support/installed-copy.ts";
import { updatedBy } from "../../support/running-cluster/field-managers.ts";
import { RunningCluster } from "../../support/running-cluster/running-cluster.ts";

const runInClone = installedCopy();
const image = `127.0.0.1:1/app:1@sha256:${"a".repeat(64)}`;
const service = (more: object = {}) => ({ image, port: 8080, probes: "/healthz", ...more });
const volumes = { data: { mountPath: "/data", storageGiB: 1, backup: false } };

async function deployed(first: object) {
  const cluster = await RunningCluster.start();
  const run = async (line: string, code = 0, sections = first): Promise<string> => {
    const stack = {
      ...{ edition: 4, platform: "shared", controlPlane: { mode: "existing", context: "fake" } },
      ...{ monitoring: { prometheus: { enabled: false } }, ...sections },
    };
    const result = await runInClone(`${line} --stack qa`, { "Pulumi.qa.yaml": stack });
    expect(result.code, result.text).toBe(code);
    cluster.settle();
    return result.text;
  };
  const get = (kind: string, name: string) => cluster.store.get(kind, "apps", name) as KubeObject;
  await run("up");
  return { cluster, run, get };
}

test("an autoscaler keeps the number of scale through a deployment, and then gets the limits of that release", async () => {
  const autoscaled = (maxReplicas: number) => ({
    services: { web: service({ autoscale: { minReplicas: 1, maxReplicas } }) },
  });
  const { cluster, run, get } = await deployed(autoscaled(3));
  const web = get("Deployment", "web");
  cluster.store.put(updatedBy("autoscaler", { ...web, spec: { ...specOf(web), replicas: 1 } }, web));
  expect(await run("scale web 5")).toContain("the autoscaler of web keeps that number meanwhile");
  await run("up", 0, autoscaled(4));
  expect(specOf(get("HorizontalPodAutoscaler", "web"))).toMatchObject({ minReplicas: 5, maxReplicas: 5 });
  expect(cluster.store.list("Pod")).toHaveLength(5);
  await run("scale web reset");
  expect(specOf(get("HorizontalPodAutoscaler", "web"))).toMatchObject({ minReplicas: 1, maxReplicas: 4 });
  expect(await run("up", 0, autoscaled(4))).toContain("nothing to change");
});

test("scale refuses what up would, and what would leave data without a backup, before any write", async () => {
  const { cluster, run, get } = await deployed({
    services: {
      files: service({ volumes }),
      db: service({ kind: "StatefulSet", volumes }),
      restored: service(),
    },
    jobs: { nightly: { image, schedule: "@daily", command: ["true"] } },
  });
  const restored = get("Deployment", "restored");
  const metadata = { ...restored.metadata, annotations: { [replicasAnnotation]: "1" } };
  cluster.store.put({ ...restored, metadata, spec: { ...specOf(restored), replicas: 0 } });
  const writes: unknown[] = [];
  cluster.intercept = (request) => void (isWrite(request) && writes.push(request.path));
  expect(await run("scale files 2", 1)).toContain("only one pod can use at a time");
  expect(await run("scale db 2", 1)).toContain("each further pod of db gets a claim");
  expect(await run("scale restored 1", 3)).toContain("stopped by an unfinished restore");
  expect(await run("scale nightly 0", 1)).toContain("npx quorum job suspend nightly");
  expect(await run("job suspend files", 1)).toContain("npx quorum scale files 0");
  expect(await run("scale fils 0", 1)).toContain("did you mean files?");
  for (const number of ["1001", "1.5", "many"])
    expect(await run(`scale files ${number}`, 1)).toContain(`is "${number}", but it must be 0 to 1000, or reset`);
  expect(writes).toEqual([]);
});

test("containment works while the stack file has a mistake, and a migration that needs a stopped database is refused", async () => {
  const stack = (V: string) => ({
    services: { web: service({ calls: ["db"] }), db: service({ kind: "StatefulSet", volumes }) },
    jobs: { migrate: { like: "web", command: ["true"], env: { V }, before: ["web"] } },
  });
  const { cluster, run, get } = await deployed(stack("1"));
  const mistaken = { services: { web: { imgae: image } } };
  await run("scale web 3", 0, mistaken);
  await run("scale db 0", 0, mistaken);
  expect(await run("up", 3, stack("2"))).toContain(
    "needs db, which is stopped; start it with npx quorum scale db reset",
  );
  expect([specOf(get("Deployment", "web")).replicas, cluster.store.list("Job").length]).toEqual([3, 1]);
  await run("scale db reset");
  await run("up", 0, stack("2"));
});

test("a stop that comes while a deployment waits for its migration is not reverted by that", async () => {
  const stack = (V: string) => ({
    services: { worker: service({ env: { V } }) },
    jobs: { migrate: { like: "worker", command: ["true"], before: ["worker"] } },
  });
  const { cluster, run, get } = await deployed(stack("1"));
  const before = get("Deployment", "worker");
  await run("scale worker 0");
  const stopped = get("Deployment", "worker");
  cluster.store.put(before);
  cluster.onWrite = () => {
    if (cluster.store.list("Job").length < 2) return;
    cluster.store.put(stopped);
    cluster.onWrite = undefined;
  };
  await run("up", 0, stack("2"));
  expect(specOf(get("Deployment", "worker")).replicas).toBe(0);
});

test("the maintenance page needs a Traefik that has it, and lasts through a deployment", async () => {
  const stack = (hostname: string) => ({
    ingress: { controller: "existing", className: "edge" },
    services: { web: service({ ingress: { hostname } }), worker: service() },
  });
  const { cluster, run, get } = await deployed(stack("a.test"));
  const useController = (controller: string, annotations = {}) =>
    cluster.store.put({
      apiVersion: "networking.k8s.io/v1",
      kind: "IngressClass",
      metadata: { name: "edge", annotations },
      spec: { controller },
    });
  const snippet = () => annotationsOf(get("Ingress", "web"))[snippetAnnotation];
  useController("k8s.io/ingress-nginx");
  expect(await run("maintenance on", 1)).toContain("for other controllers, see docs/apps/maintenance.md");
  useController("quorum.dev/ingress");
  expect(await run("maintenance on", 1)).toContain("is from an earlier quorum");
  expect(await run("maintenance on worker", 1)).toContain("worker has no ingress");
  expect(snippet()).toBeUndefined();

  useController("quorum.dev/ingress", { [maintenanceAnnotation]: "true" });
  await run("maintenance on");
  expect(await run("up", 0, stack("b.test"))).toMatch(/! web is in maintenance \(by .*npx quorum maintenance off web/);
  expect([snippet(), await run("status")]).toEqual([
    maintenanceSnippet(),
    expect.stringContaining("web is in maintenance"),
  ]);
  await run("maintenance off");
  expect([snippet(), await run("status")]).toEqual([undefined, expect.not.stringContaining("maintenance")]);
});

test("a message stays text in the page, and in Traefik's directives", () => {
  const [, page = ""] = /^return 503 "(.*)";$/m.exec(maintenanceSnippet('<b>$host</b>";\nreturn 200 "ü😀\\')) ?? [];
  const [, text = ""] = /<p>(.*)<\/p>/.exec(page) ?? [];
  expect(page).not.toMatch(/["$\\]/);
  expect(text).toMatch(/^([\w ]|&#\d+;)+$/);
  expect(text.replace(/&#(\d+);/g, (_, code) => String.fromCodePoint(code))).toBe('<b>$host</b>";\nreturn 200 "ü😀\\');
  expect(() => maintenanceSnippet("x".repeat(501))).toThrow("--message has 501 characters, but it must have 1 to 500");
});

test("a rollback that waits for a migration shows its log and how to cancel it, as does status", async () => {
  const stack = (V: string) => ({
    services: { web: service({ env: { V } }) },
    jobs: { migrate: { like: "web", command: ["true"], before: ["web"] } },
  });
  const { cluster, run } = await deployed(stack("1"));
  await run("up", 0, stack("2"));
  cluster.hangs = ({ env }) => env["V"] === "3";
  const hint = "end it with npx quorum job cancel migrate --stack qa";
  // A pod's start time has whole seconds, and `up` looks at the pod at intervals.
  expect(await run("up --timeout 70", 1, stack("3"))).toMatch(
    new RegExp(`has been running for 6[0-2] s; only if it hangs, ${hint}`),
  );
  cluster.intercept = ({ path }) => (path.endsWith("/log") ? { code: 200, body: "waiting for a lock\n" } : undefined);
  expect(await run("status")).toContain(`${hint}\n  | waiting for a lock`);
  expect(await run("rollback --timeout 5", 1)).toContain(hint);
  await run("job cancel migrate");
  await run("rollback");
});

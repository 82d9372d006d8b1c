import { writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { describe, expect, it } from "vitest";
import { parseConfig } from "../../src/config/parse.ts";
import { specOf, templateOf } from "../../src/engine/kubernetes/live-fields.ts";
import { leavesReplicas } from "../../src/engine/inventory/scale.ts";
import type { DesiredObject, KubeObject } from "../../src/engine/runtime/objects.ts";
import { planWaves } from "../../src/engine/runtime/waves.ts";
import { evaluatePolicies } from "../../src/engine/session/enforce-policy.ts";
import { packageRoot } from "../../src/system/paths.ts";
import { policyText } from "../../policy/format.ts";
import { temporaryDirectory } from "../support/temporary-files.ts";
import { previewShop, shopSections } from "../support/shop-stack.ts";

const image = "registry.example.com/api:1.0.0";
const quiet = { monitoring: { prometheus: { enabled: false } } };
const all = (objects: readonly DesiredObject[], kind: string) => objects.filter(({ object }) => object.kind === kind);
const one = (objects: readonly DesiredObject[], kind: string, name: string) =>
  all(objects, kind).find(({ object }) => object.metadata.name.startsWith(name)) as DesiredObject;
const podOf = (objects: readonly DesiredObject[], kind: string, name: string) =>
  templateOf(one(objects, kind, name).object).spec;

function manifest(...objects: readonly object[]): string {
  const file = join(temporaryDirectory(), "objects.yaml");
  writeFileSync(file, objects.map((object) => JSON.stringify(object)).join("\n---\n"));
  return relative(packageRoot, file);
}

/** The policy's report for a stack prod, whose rules are mandatory. */
async function reportOf(sections: object) {
  const { objects, warnings } = await previewShop(sections, "prod");
  const report = evaluatePolicies(parseConfig(shopSections(sections)), "prod", objects);
  return { objects, warnings, report, backups: report.violations.filter(({ rule }) => rule === "backups") };
}

describe("like", () => {
  const proxy = { name: "proxy", image: "registry.example.com/proxy:2" };
  const api = {
    image,
    port: 8000,
    serviceAccount: { annotations: { "eks.amazonaws.com/role-arn": "arn:aws:iam::111122223333:role/api" } },
    labels: { "azure.workload.identity/use": "true", tier: "front" },
    secrets: { generated: { DB_PASSWORD: "db/password", SALT: "db/password" }, files: { "tls.key": "key" } },
    envFrom: [{ secretRef: { name: "shared" } }],
    volumes: { keys: { mountPath: "/keys", secret: { secretName: "keys" } } },
    pod: { containers: [proxy] },
  };
  const worker = {
    like: "api",
    secrets: { generated: { QUEUE_PASSWORD: "queue/password" }, env: { SALT: "own" } },
    envFrom: [{ configMapRef: { name: "queues" } }],
  };
  const stack = (edition: number) => ({
    ...quiet,
    edition,
    services: { api, worker },
    jobs: { migrate: { like: "api", command: ["migrate"], before: ["api"] } },
    security: { generatedSecrets: { db: {}, queue: {} } },
  });

  it("inherits the account that the cloud trusts, and each secret", async () => {
    const { objects, warnings } = await previewShop(stack(3));
    const pod = podOf(objects, "Deployment", "worker");
    const [main, sidecar] = pod?.containers ?? [];
    expect(pod).toMatchObject({ serviceAccountName: "api", automountServiceAccountToken: false });
    const secrets = main?.env?.flatMap(({ name, valueFrom }) =>
      valueFrom?.secretKeyRef ? [`${name} ${valueFrom.secretKeyRef.name}`] : [],
    );
    expect(secrets?.sort()).toEqual(["DB_PASSWORD db", "QUEUE_PASSWORD queue", "SALT worker-env"]);
    expect(main?.envFrom).toEqual([...api.envFrom, ...worker.envFrom]);
    expect(main?.volumeMounts?.map(({ mountPath }) => mountPath)).toEqual(
      expect.arrayContaining(["/keys", "/etc/api-secrets/tls.key"]),
    );
    expect(sidecar).toMatchObject(proxy);
    const labels = templateOf(one(objects, "Deployment", "worker").object).metadata?.labels;
    expect(labels).toHaveProperty(["azure.workload.identity/use"]);
    expect(labels).not.toHaveProperty("tier");
    expect(warnings).not.toContain(".like");
  });

  it("gives a job the account before it runs, and sidecars that let it end", async () => {
    const { objects } = await previewShop(stack(3));
    expect(podOf(objects, "Job", "migrate")).toMatchObject({
      serviceAccountName: "api",
      containers: [{ name: "migrate" }],
      initContainers: [{ ...proxy, restartPolicy: "Always" }],
    });
    const waveOf = (kind: string, name: string) =>
      planWaves(objects).findIndex((wave) => wave.objects.includes(one(objects, kind, name)));
    expect(waveOf("ServiceAccount", "api")).toBeLessThanOrEqual(waveOf("Job", "migrate"));
    expect(waveOf("Job", "migrate")).toBeLessThan(waveOf("Deployment", "api"));
  });

  it("says in earlier editions what it does not inherit", async () => {
    const { objects, warnings } = await previewShop(stack(2));
    expect(podOf(objects, "Deployment", "worker")?.serviceAccountName).toBe("worker");
    expect(warnings).toContain(
      'quorum:services.worker.like is "api", but it does not inherit secrets.generated.DB_PASSWORD, secrets.files, envFrom, volumes, labels, serviceAccount and pod; set',
    );
    expect(warnings).toContain("quorum:jobs.migrate.like");
  });
});

describe("a limit without a request", () => {
  const limits = { cpu: 2, memory: "2Gi" };
  const web = {
    image,
    resources: { limits, requests: { cpu: "250m" } },
    pod: { containers: [{ name: "side", image, resources: { limits } }] },
  };
  const requestsOf = async (edition: number) => {
    const jobs = { once: { image, resources: { limits } } };
    const { objects, warnings } = await previewShop({ ...quiet, edition, services: { web }, jobs });
    const containers = [podOf(objects, "Deployment", "web"), podOf(objects, "Job", "once")].flatMap(
      (pod) => pod?.containers ?? [],
    );
    return {
      warnings,
      requests: containers.map(({ resources }) => `${resources?.requests?.["cpu"]} ${resources?.requests?.["memory"]}`),
    };
  };

  it("is the request in edition 3", async () => {
    const { requests, warnings } = await requestsOf(3);
    expect(requests).toEqual(["250m 2Gi", "2 2Gi", "2 2Gi"]);
    expect(warnings).not.toContain("not the limit");
  });

  it("is a warning before", async () => {
    const { requests, warnings } = await requestsOf(2);
    expect(requests).toEqual(["250m 128Mi", "100m 128Mi", "100m 128Mi"]);
    expect(warnings).toContain("not the limit as in Kubernetes");
  });
});

describe("a service that an autoscaler of a manifest scales", () => {
  const metadata = { name: "worker" };
  const scaleTargetRef = { apiVersion: "apps/v1", kind: "Deployment", name: "worker" };
  const keda = {
    apiVersion: "keda.sh/v1alpha1",
    kind: "ScaledObject",
    metadata,
    spec: { scaleTargetRef: { name: "worker" }, minReplicaCount: 2 },
  };
  const plain = {
    apiVersion: "autoscaling/v2",
    kind: "HorizontalPodAutoscaler",
    metadata,
    spec: { scaleTargetRef, minReplicas: 2, maxReplicas: 9 },
  };
  const budget = {
    apiVersion: "policy/v1",
    kind: "PodDisruptionBudget",
    metadata: { name: "mine" },
    spec: { maxUnavailable: 1, selector: { matchLabels: { app: "worker" } } },
  };
  const stackWith = (worker: object, ...objects: object[]) =>
    previewShop({
      ...quiet,
      services: { worker: { image, ...worker }, web: { image } },
      manifests: { scaling: manifest(...objects) },
    });

  it.each([keda, plain])("leaves the number of pods to a $kind, with both engines", async (autoscaler) => {
    const { objects } = await stackWith({}, autoscaler);
    const worker = one(objects, "Deployment", "worker");
    expect(specOf(worker.object)).not.toHaveProperty("replicas");
    expect(worker.ignoreChanges).toEqual(["spec.replicas"]);
    expect([leavesReplicas(worker), leavesReplicas(one(objects, "Deployment", "web"))]).toEqual([true, false]);
    expect(all(objects, "PodDisruptionBudget")).toHaveLength(1);
  });

  it("gets no second budget, and a warning for its replicas", async () => {
    const { objects, warnings } = await stackWith({ replicas: 3 }, plain, budget);
    expect(all(objects, "PodDisruptionBudget")).toHaveLength(1);
    expect(warnings).toContain("quorum:services.worker.replicas is 3, but an autoscaler");
  });
});

describe("calledFrom in a mesh", () => {
  const mesh = { mode: "existing", proxyImages: ["registry.example.com/istio/proxyv2:1.30.2"] };
  it.each<[number, unknown, boolean, boolean]>([
    [3, "account", false, false],
    [3, { namespace: "account", mesh: false }, true, false],
    [2, "account", true, true],
    [2, { namespace: "account", mesh: true }, false, false],
  ])("in edition %i with %j", async (edition, client, isPlain, warns) => {
    const services = { cart: { image, port: 8080, protocol: "http", calledFrom: [client] } };
    const { objects, warnings } = await previewShop({ ...quiet, edition, mesh, services });
    const textOf = (kind: string) => JSON.stringify(all(objects, kind).map(({ object }): KubeObject => object));
    expect(textOf("PeerAuthentication").includes("PERMISSIVE")).toBe(isPlain);
    expect(textOf("AuthorizationPolicy").includes("notPrincipals")).toBe(isPlain);
    expect(textOf("AuthorizationPolicy")).toContain('"namespaces":["account"]');
    expect(warnings.includes("without mutual TLS")).toBe(warns);
  });
});

const repository = { repository: "s3:https://s3.example.com/shop", password: "correct horse" };
const volume = (more: object = {}) => ({ mountPath: "/srv", storageGiB: 1, ...more });
const saved = { web: { image, volumes: { uploads: volume({ backup: true }) } } };
const oncall = { webhook: { url: "https://alerts.example.com/hook" } };

describe("alerts of a shared stack", () => {
  const stackWith = (monitoring: object) => reportOf({ edition: 2, services: saved, backup: repository, monitoring });

  it.each([
    {},
    { alertmanager: { enabled: true } },
    { alertmanager: { enabled: false, receivers: { oncall } } },
    { alertmanager: { receivers: { oncall: { ...oncall, severities: ["warning"] } } } },
    { prometheus: { enabled: false }, alertmanager: { receivers: { oncall } } },
  ])("that go nowhere are reported, and stop no up: %j", async (monitoring) => {
    const { warnings, report, backups } = await stackWith(monitoring);
    for (const text of [warnings, policyText(report)]) {
      expect(text).toContain("quorum:monitoring sends its critical alerts nowhere");
      expect(text).toContain("no one is notified if backups fail");
    }
    expect(backups.map(({ level }) => level)).toEqual(["advisory"]);
  });

  it.each([
    { alertmanager: { unattended: true } },
    { alertmanager: { receivers: { oncall } } },
    { prometheus: { enabled: false }, existing: { prometheus: { namespace: "monitoring", name: "main" } } },
  ])("are not reported with %j", async (monitoring) => {
    const { warnings, report } = await stackWith(monitoring);
    expect(`${warnings} ${policyText(report)}`).not.toContain("no one is notified");
  });

  it("get Alertmanager and kube-state-metrics with a receiver, within the stack's namespaces and the policy", async () => {
    const { objects, report } = await stackWith({ alertmanager: { receivers: { oncall } } });
    expect([
      one(objects, "StatefulSet", "alertmanager"),
      one(objects, "Deployment", "kube-state-metrics"),
    ]).not.toContain(undefined);
    expect(all(objects, "ClusterRole")).toEqual([]);
    const without = await stackWith({ alertmanager: { unattended: true } });
    expect(report.violations).toEqual(without.report.violations);
  });
});

describe("the rule backups", () => {
  const attended = { monitoring: { prometheus: { enabled: false }, alertmanager: { unattended: true } } };
  const named = (name: string) => ({ metadata: { name } });
  const claimSpec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
  const claim = { apiVersion: "v1", kind: "PersistentVolumeClaim", ...named("files"), spec: claimSpec };
  const postgres = "postgresql.cnpg.io/v1";
  const cluster = {
    apiVersion: postgres,
    kind: "Cluster",
    ...named("pg"),
    spec: { instances: 2, storage: { size: "1Gi" } },
  };
  const schedule = (name: string) => ({
    apiVersion: postgres,
    kind: "ScheduledBackup",
    ...named("nightly"),
    spec: { cluster: { name } },
  });
  const broker = {
    apiVersion: "rabbitmq.com/v1beta1",
    kind: "RabbitmqCluster",
    ...named("mq"),
    spec: { persistence: { storage: "5Gi" } },
  };
  const found = async (sections: object, edition = 3) =>
    (await reportOf({ ...attended, edition, backup: repository, services: saved, ...sections })).backups.map(
      ({ level, object }) => `${level} ${object}`,
    );

  it("reports a volume beside one that is saved, unless it has backup: false", async () => {
    const services = (more: object) => ({ services: { ...saved, files: { image, volumes: { data: volume(more) } } } });
    expect(await found(services({}))).toEqual(["mandatory quorum:services.files.volumes"]);
    expect(await found(services({}), 2)).toEqual(["advisory quorum:services.files.volumes"]);
    expect(await found(services({ backup: false }))).toEqual([]);
    expect(await found({ jobs: { sync: { image, volumes: { data: volume() } } } })).toEqual([
      "mandatory quorum:jobs.sync.volumes",
    ]);
  });

  it.each<[string, object[], boolean | undefined, string[]]>([
    ["a claim", [claim], undefined, ["PersistentVolumeClaim apps/files"]],
    ["a claim with a backup", [claim], true, []],
    ["claims without one on purpose", [claim, cluster, broker], false, []],
    ["CloudNativePG", [cluster, schedule("other")], true, ["Cluster apps/pg"]],
    ["CloudNativePG with a schedule", [cluster, schedule("pg")], undefined, []],
    ["another operator", [broker], undefined, ["RabbitmqCluster apps/mq"]],
  ])("in manifests: %s", async (_, objects, backup, reported) => {
    const manifests = { own: { files: [manifest(...objects)], backup } };
    expect(await found({ manifests })).toEqual(reported.map((object) => `mandatory ${object}`));
  });
});

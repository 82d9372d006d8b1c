import { expect, it } from "vitest";
import type { ManifestSource } from "../../../src/plan/calls/manifest-source.ts";
import { stackWorkloads, type WorkloadSources } from "../../../src/plan/workloads/workloads.ts";
import { volumeHolders } from "../../../src/plan/workloads/volumes.ts";
import { namespaces } from "../monitoring/scrape-needs.ts";

const resources = { cpuMillis: 100, memoryMiB: 128, ephemeralMiB: 256 };
const job = { resources, timeZone: "Etc/UTC", startingDeadlineSeconds: 100, activeDeadlineSeconds: 600 };

const source = (...objects: ManifestSource["objects"]["rest"]): ManifestSource => ({
  key: "quorum:manifests.orders",
  namespace: "shop",
  calls: [],
  outbound: [],
  objects: { first: [], rest: objects },
});

const listed = (sources: Partial<WorkloadSources>) =>
  stackWorkloads({ namespaces, services: {}, jobs: {}, ...sources }).map(
    ({ source, kind, namespace, name, place, scale }) =>
      `${source} ${kind} ${namespace}/${name} (${place}): ${scale?.maxReplicas} pods`,
  );

it("has a workload for each version of a service, each job and each backup", () => {
  const backup = { schedule: "17 2 * * *", timeZone: "Etc/UTC" };
  const volumes = { data: { storageGiB: 1, backup: true }, cache: { storageGiB: 1 } };
  const services = {
    web: { resources, replicas: 2, versions: { "v1.0": {}, "v1.1": { replicas: 1 } } },
    agent: { resources, kind: "DaemonSet" as const, podSecurity: "privileged" as const },
    db: { resources, volumes },
  };
  expect(listed({ services, jobs: { nightly: { ...job, schedule: "0 3 * * *" }, load: job }, backup })).toEqual([
    "service Deployment shop/web-v1-0 (apps): 2 pods",
    "service Deployment shop/web-v1-1 (apps): 1 pods",
    "service DaemonSet shop-privileged/agent (appsPrivileged): undefined pods",
    "service Deployment shop/db (apps): 1 pods",
    "job CronJob shop/nightly (apps): 1 pods",
    "job Job shop/load (apps): 1 pods",
    "backup CronJob shop/backup-db-data (apps): 1 pods",
  ]);
});

it("has the objects of manifests that run pods or claim volumes, and no others", () => {
  const containers = [
    { name: "db", resources: { requests: { cpu: "2" }, limits: { memory: "1Gi" } } },
    { name: "side" },
  ];
  const claim = { resources: { requests: { storage: "1500Mi" } } };
  const orders = source(
    {
      apiVersion: "apps/v1",
      kind: "StatefulSet",
      metadata: { name: "db", namespace: "shop" },
      spec: { replicas: 3, template: { spec: { containers } }, volumeClaimTemplates: [{ spec: claim }] },
    },
    { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name: "files", namespace: "own" }, spec: claim },
    { apiVersion: "v1", kind: "Service", metadata: { name: "db", namespace: "shop" }, spec: {} },
  );
  expect(listed({ additions: { orders } })).toEqual([
    "addition StatefulSet shop/db (apps): 3 pods",
    "addition PersistentVolumeClaim own/files (undefined): 1 pods",
  ]);
  const [db, files] = stackWorkloads({ namespaces, services: {}, jobs: {}, additions: { orders } });
  expect(db).toMatchObject({
    claimsGiB: [2],
    containers: [
      { cpuMillis: 2000, memoryMiB: 1024 },
      { cpuMillis: 50, memoryMiB: 256 },
    ],
  });
  expect(files).toMatchObject({ claimsGiB: [2], containers: [] });
});

const scaled = (kind: string, name: string, spec: object, apiVersion = "apps/v1") => ({
  apiVersion,
  kind,
  metadata: { name, namespace: "shop" },
  spec,
});
const oneContainer = { template: { spec: { containers: [{ name: "c" }] } } };

it.each([
  [
    "a HorizontalPodAutoscaler",
    scaled("HorizontalPodAutoscaler", "x", { scaleTargetRef: { kind: "Deployment", name: "web" }, maxReplicas: 40 }),
    40,
  ],
  [
    "a ScaledObject of KEDA",
    scaled("ScaledObject", "x", { scaleTargetRef: { name: "web" }, maxReplicaCount: 30 }, "keda.sh/v1alpha1"),
    30,
  ],
  [
    "a ScaledObject without a limit",
    scaled("ScaledObject", "x", { scaleTargetRef: { name: "web" } }, "keda.sh/v1alpha1"),
    100,
  ],
  [
    "one for another workload",
    scaled("HorizontalPodAutoscaler", "x", { scaleTargetRef: { name: "db" }, maxReplicas: 9 }),
    2,
  ],
])("counts the pods that %s can create, in manifests and in services", (_, autoscaler, pods) => {
  const additions = { orders: source(scaled("Deployment", "web", { replicas: 2, ...oneContainer }), autoscaler) };
  const services = { web: { resources, replicas: 2 } };
  const found = stackWorkloads({ namespaces, services, jobs: {}, additions }).filter(({ name }) => name === "web");
  expect(found.map(({ scale }) => scale?.maxReplicas)).toEqual([pods, pods]);
});

it.each([
  [
    "Strimzi",
    scaled(
      "KafkaNodePool",
      "x",
      {
        replicas: 3,
        storage: { type: "jbod", volumes: [{ id: 0, size: "100Gi" }] },
        resources: { requests: { memory: "2Gi" } },
      },
      "kafka.strimzi.io/v1beta2",
    ),
    [[3, [100], 2048]],
  ],
  [
    "CloudNativePG",
    scaled(
      "Cluster",
      "x",
      {
        instances: 2,
        storage: { size: "10Gi" },
        walStorage: { size: "1Gi" },
        postgresql: { parameters: { max_wal_size: "4Gi" } },
      },
      "postgresql.cnpg.io/v1",
    ),
    [[2, [10, 1], 256]],
  ],
  [
    "Elasticsearch",
    scaled(
      "Elasticsearch",
      "x",
      {
        nodeSets: [
          { count: 3, volumeClaimTemplates: [{ spec: { resources: { requests: { storage: "50Gi" } } } }] },
          { count: 1 },
        ],
      },
      "elasticsearch.k8s.elastic.co/v1",
    ),
    [
      [3, [50], 256],
      [1, [], 256],
    ],
  ],
  ["no operator's pods", scaled("Certificate", "x", { privateKey: { size: 2048 } }, "cert-manager.io/v1"), []],
])("counts pods and claims that an operator creates for a custom resource: %s", (_, resource, expected) => {
  const found = stackWorkloads({ namespaces, services: {}, jobs: {}, additions: { own: source(resource) } });
  expect(
    found.map(({ scale, claimsGiB, containers }) => [scale?.maxReplicas, claimsGiB, containers[0]?.memoryMiB]),
  ).toEqual(expected);
});

it("has the schedule of a manifest's CronJob, whose deadlines are optional", () => {
  const cronJob = (spec: object) =>
    scaled("CronJob", "tidy", { jobTemplate: { spec: oneContainer }, ...spec }, "batch/v1");
  const timesOf = (spec: object) =>
    stackWorkloads({ namespaces, services: {}, jobs: {}, additions: { own: source(cronJob(spec)) } })[0]?.times;
  expect(timesOf({ schedule: "@daily" })).toMatchObject({ schedule: "@daily", timeZone: "Etc/UTC" });
  expect(timesOf({ schedule: "no schedule" })).toBeUndefined();
});

it("retains objects whose deletion deletes volumes: claims, their namespaces, and custom resources with their CRDs", () => {
  const cluster = scaled("Cluster", "db", { instances: 1, storage: { size: "1Gi" } }, "postgresql.cnpg.io/v1");
  const definition = scaled(
    "CustomResourceDefinition",
    "clusters",
    { names: { kind: "Cluster" } },
    "apiextensions.k8s.io/v1",
  );
  const holds = volumeHolders({ namespaces, services: {}, jobs: {}, additions: { own: source(cluster) } });
  const namespace = (name: string) => ({ apiVersion: "v1", kind: "Namespace", metadata: { name } });
  const claim = scaled("PersistentVolumeClaim", "files", {}, "v1");
  expect([cluster, definition, claim, namespace("shop")].map(holds)).toEqual([true, true, true, true]);
  const others = [
    scaled("Cluster", "other", {}, "postgresql.cnpg.io/v1"),
    scaled("Deployment", "db", {}),
    { ...definition, spec: { names: { kind: "Pooler" } } },
    namespace("other"),
  ];
  expect(others.map(holds)).toEqual([false, false, false, false]);
});

it("counts the default limit of a container that only requests less memory", () => {
  const containers = [{ name: "c", resources: { requests: { memory: "64Mi" } } }];
  const additions = { orders: source(scaled("Deployment", "web", { template: { spec: { containers } } })) };
  const security = { containerLimits: { memoryMiB: 1024 } };
  const [web] = stackWorkloads({ namespaces, services: {}, jobs: {}, additions, security });
  expect(web?.containers).toMatchObject([{ memoryMiB: 1024 }]);
});

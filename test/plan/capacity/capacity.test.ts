import { expect, it } from "vitest";
import { parseConfig } from "../../../src/config/parse.ts";
import { compareCapacity, hostRooms, stackRequests } from "../../../src/plan/capacity/index.ts";
import { planControlPlane } from "../../../src/plan/control-plane/index.ts";
import type { ChartObject } from "../../../src/plan/objects/index.ts";

const object = (kind: string, spec: object, more: object = {}): ChartObject => ({
  apiVersion: "v1",
  kind,
  metadata: { name: "web", namespace: "apps" },
  spec,
  ...more,
});
const container = (memoryMiB: number) => ({ resources: { requests: { memory: `${memoryMiB}Mi` } } });
const pods = (kind: string, replicas: number | undefined, memoryMiB: number, pod: object = {}) =>
  object(kind, { replicas, template: { spec: { containers: [container(memoryMiB)], ...pod } } });
function drill(storageGiB: number) {
  const template = { spec: { containers: [], volumes: [{ ephemeral: { volumeClaimTemplate: claim(storageGiB) } }] } };
  const metadata = { name: "drill-db", namespace: "apps", labels: { "quorum.dev/drill": "true" } };
  return object("CronJob", { jobTemplate: { spec: { template } } }, { metadata });
}
const local = object("StorageClass", {}, { provisioner: "rancher.io/local-path" });
const claim = (size: number, storageClassName = "web") =>
  object("PersistentVolumeClaim", { storageClassName, resources: { requests: { storage: `${size}Gi` } } });

/** Three hosts with 2,872 MiB each for the stack, of which CoreDNS takes 140 in all. */
function compare(objects: readonly ChartObject[], ofFirst: object = {}) {
  const host = (number: number) => ({ address: `192.0.2.${number}`, cpus: 2, memoryMiB: 4096, diskGiB: 40 });
  const hosts = { a: { ...host(1), ...ofFirst }, b: host(2), c: host(3) };
  const { controlPlane, mesh } = parseConfig({
    images: { registry: "registry.example.com" },
    monitoring: { alertmanager: { unattended: true } },
    controlPlane: {
      mode: "kubeadm",
      kubernetesVersion: "1.37.2",
      clusterName: "shop",
      endpoint: "k8s.example.com:6443",
      ssh: { agent: true },
      hosts,
    },
  });
  const rooms =
    controlPlane.mode === "kubeadm" ? hostRooms(controlPlane, planControlPlane(controlPlane), new Map()) : undefined;
  return compareCapacity(stackRequests(objects, { ...mesh, mode: "install" }), rooms ?? [], []);
}

it.each<[string, ChartObject[], number]>([
  ["a DaemonSet on each host", [pods("DaemonSet", undefined, 100)], 300],
  ["no DaemonSet for some nodes", [pods("DaemonSet", undefined, 100, { nodeSelector: { gpu: "yes" } })], 0],
  [
    "an autoscaler's minimum",
    [
      pods("Deployment", undefined, 100),
      object("HorizontalPodAutoscaler", { scaleTargetRef: { name: "web" }, minReplicas: 2, maxReplicas: 9 }),
    ],
    200,
  ],
  [
    "the largest init container",
    [pods("Deployment", 1, 100, { initContainers: [container(300), container(200)] })],
    300,
  ],
  [
    "the mesh's sidecar",
    [
      pods("Deployment", 1, 100),
      object("Namespace", {}, { metadata: { name: "apps", labels: { "istio-injection": "enabled" } } }),
    ],
    228,
  ],
  [
    "a LimitRange's default",
    [
      pods("Deployment", 1, 0, { containers: [{}] }),
      object("LimitRange", { limits: [{ defaultRequest: { memory: "64Mi" } }] }),
    ],
    64,
  ],
])("the sum counts %s", (_, objects, memoryMiB) => {
  expect(compare(objects).rows[0]).toMatchObject({ requested: 140 + memoryMiB, available: 8616 });
});

it.each<[string, ChartObject[], RegExp]>([
  [
    "too many pods",
    [pods("Deployment", 9, 1000)],
    /^problem: have 8616 MiB .* requests 9140 MiB \(most: apps.web 9000 MiB/,
  ],
  ["a pod that no host can hold", [pods("Job", undefined, 3000)], /^problem: have at most 2872 MiB/],
  ["a paused service", [pods("Deployment", 0, 3000)], /^$/],
  ["pods that need all hosts", [pods("Deployment", 6, 1000)], /^if a is lost, the other hosts have 5744 MiB/],
  ["such pods that yield", [pods("Deployment", 6, 1000, { priorityClassName: "quorum-low" })], /^$/],
  ["a job on full hosts", [pods("Deployment", 3, 2700), pods("Job", undefined, 500)], /^the stack leaves 376 MiB/],
  ["claims beyond all disks", [local, claim(60), claim(60)], /^local volumes claim 120 GiB .* disks hold 102 GiB/],
  ["a claim beyond any disk", [local, claim(50)], /^local .* the largest disk holds 34 GiB/],
  ["claims that need all disks", [local, claim(30), claim(30), claim(30)], /^local .* with one host lost/],
  ["a drill whose copy fits", [local, claim(30), claim(30), drill(30), drill(30)], /^$/],
  [
    "a drill whose copy does not",
    [local, claim(34), claim(34), drill(34)],
    /^a restore drill copies up to 34 GiB .* hold 96 GiB/,
  ],
  ["a claim of other storage", [local, claim(500, "nfs")], /^$/],
])("the findings for %s", (_, objects, expected) => {
  const { problems, warnings } = compare(objects);
  expect([...problems.map(({ text }) => `problem: ${text}`), ...warnings].join("\n")).toMatch(expected);
});

it("a tainted host is only room for the pods that tolerate taints", () => {
  const problems = (pod: object) => compare([pods("Deployment", 6, 1000, pod)], { schedulable: false }).problems;
  expect(problems({})).toHaveLength(1);
  expect(problems({ tolerations: [{ operator: "Exists" }] })).toEqual([]);
});

it("a reservation of the stack file replaces quorum's", () => {
  expect(compare([], { kubelet: { systemReserved: { memory: "124Mi" } } }).rows[0]?.available).toBe(9616);
});

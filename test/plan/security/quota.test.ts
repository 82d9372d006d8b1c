import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { containerRange, needOf, quotaOf, type QuotaInputs } from "../../../src/plan/security/quota.ts";
import { namespaces } from "../monitoring/scrape-needs.ts";
import { noMonitoring } from "../../support/monitoring-settings.ts";

type Service = QuotaInputs["services"][string];

const resources = { cpuMillis: 100, memoryMiB: 128, ephemeralMiB: 256 };
const job = { resources, timeZone: "Etc/UTC", startingDeadlineSeconds: 100, activeDeadlineSeconds: 600 };
const service = (more: Partial<Service> = {}): Service => ({
  role: "web",
  kind: "Deployment",
  resources,
  volumes: {},
  ...more,
});

function needs(services: Record<string, Service>, more: Partial<QuotaInputs> = {}): QuotaInputs {
  return {
    namespaces,
    services,
    jobs: {},
    monitoring: {
      ...noMonitoring,
      prometheus: { enabled: true, replicas: 1, cpuMillis: 100, memoryMiB: 512, storageGiB: 10 },
    },
    security: { quota: {} },
    ...more,
  };
}

describe("the resource needs of a stack's pods", () => {
  it.each<[string, Service, object]>([
    ["two replicas and one more in a rollout", service(), { pods: 3, cpuMillis: 300, memoryMiB: 384 }],
    ["the autoscaler's maximum", service({ autoscale: { maxReplicas: 10 } }), { pods: 11 }],
    ["no surge in a StatefulSet", service({ kind: "StatefulSet", replicas: 3 }), { pods: 3 }],
    ["one on each node of a DaemonSet", service({ kind: "DaemonSet" }), { pods: 5 }],
    [
      "a volume for each pod of a StatefulSet",
      service({ kind: "StatefulSet", replicas: 3, volumes: { data: { storageGiB: 10 }, log: { storageGiB: 1 } } }),
      { storageGiB: 33 },
    ],
    ["one volume of a Deployment", service({ volumes: { data: { storageGiB: 10 } } }), { storageGiB: 10, pods: 2 }],
    [
      "the resources in Kubernetes fields, and the containers that they add",
      service({
        replicas: 1,
        container: { resources: { limits: { memory: "1Gi" } } },
        pod: {
          initContainers: [{ name: "same" }, { name: "other", image: "a" }],
          containers: [{ name: "large", image: "b", resources: { requests: { cpu: 1, memory: "2Gi" } } }],
        },
      }),
      { pods: 2, cpuMillis: 2 * (100 + 100 + 100 + 1000), memoryMiB: 2 * (1024 + 1024 + 128 + 2048) },
    ],
    ["a load balancer for exposed services", service({ expose: { port: 80 } }), { loadBalancers: 1 }],
  ])("%s", (_, one, expected) => {
    expect(needOf("apps", needs({ one }), 5)).toMatchObject(expected);
  });

  it("counts each job once", () => {
    expect(needOf("apps", needs({}, { jobs: { a: job, b: job } }))).toMatchObject({
      pods: 2,
      cpuMillis: 200,
      memoryMiB: 256,
    });
  });

  it("includes the volumes of jobs", () => {
    const volumes = { dumps: { storageGiB: 200 } };
    expect(needOf("apps", needs({}, { jobs: { a: { ...job, volumes } } }))).toMatchObject({ storageGiB: 200 });
  });

  it("counts Prometheus if it is enabled", () => {
    expect(needOf("monitoring", needs({}))).toEqual({
      pods: 1,
      cpuMillis: 100,
      memoryMiB: 512,
      storageGiB: 10,
      loadBalancers: 0,
    });
  });
});

it("a container's maximum covers the resources set in Kubernetes fields", () => {
  const large = service({ container: { resources: { requests: { cpu: 16, memory: "64Gi" } } } });
  const { max } = containerRange(needs({ large }));
  expect(max.cpuMillis).toBeGreaterThanOrEqual(16_000);
  expect(max.memoryMiB).toBeGreaterThanOrEqual(65_536);
});

describe("the quota", () => {
  it("uses the user's values, key by key", () => {
    const quota = quotaOf("apps", needs({ one: service() }, { security: { quota: { apps: { pods: 77 } } } }), 1);
    expect(quota).toEqual({ pods: 77, cpuMillis: 5000, memoryMiB: 5000, storageGiB: 20, loadBalancers: 1 });
  });

  it("has headroom to roll out everything at once, for any stack", async () => {
    const arbitrary = fc.record({
      kind: fc.constantFrom("Deployment" as const, "StatefulSet" as const, "DaemonSet" as const),
      replicas: fc.integer({ min: 1, max: 50 }),
      resources: fc.record({
        cpuMillis: fc.integer({ min: 1, max: 8000 }),
        memoryMiB: fc.integer({ min: 16, max: 8192 }),
        ephemeralMiB: fc.integer({ min: 16, max: 8192 }),
      }),
      volumes: fc.constant({}),
    });
    await fc.assert(
      fc.property(fc.dictionary(fc.string(), arbitrary), fc.integer({ min: 1, max: 20 }), (services, nodes) => {
        const all = needs(services);
        const need = needOf("apps", all, nodes);
        const quota = quotaOf("apps", all, nodes);
        for (const key of ["pods", "cpuMillis", "memoryMiB"] as const)
          expect(quota[key]).toBeGreaterThanOrEqual(2 * need[key] + 1);
        const range = containerRange(all);
        for (const { resources: own } of Object.values(services)) {
          expect(range.max.cpuMillis).toBeGreaterThanOrEqual(2 * own.cpuMillis);
          expect(range.max.memoryMiB).toBeGreaterThanOrEqual(own.memoryMiB);
          expect(range.max.ephemeralMiB).toBeGreaterThanOrEqual(own.ephemeralMiB);
        }
      }),
    );
  });
});

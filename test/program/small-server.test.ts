import { expect, it } from "vitest";
import { parseConfig } from "../../src/config/parse.ts";
import { compareCapacity, hostRooms, stackRequests } from "../../src/plan/capacity/index.ts";
import { planControlPlane } from "../../src/plan/control-plane/index.ts";
import { hostScripts } from "../../src/plan/control-plane/steps/index.ts";
import { type ChartObject, merge } from "../../src/plan/objects/index.ts";
import { sum, valueAt } from "../../src/plan/util/index.ts";
import { objectsOf, runProgram } from "../support/run-program.ts";
import type { Sections } from "../support/stack-sections.ts";

const [on, off, image] = [{ enabled: true }, { enabled: false }, "nginx:1.29"];
const base = {
  edition: 4,
  images: { registry: "registry.example.com", digests: "allowed" },
  services: {
    web: { image, ingress: { hostname: "shop.example.com" } },
    worker: { image },
    db: {
      image: "postgres:18",
      secrets: { generated: { POSTGRES_PASSWORD: "db/password" } },
      volumes: { data: { mountPath: "/var/lib/postgresql", storageGiB: 10, backup: true } },
    },
  },
  security: { generatedSecrets: { db: {} } },
  backup: { repository: "s3:https://s3.example.com/shop", password: "only for this test" },
  monitoring: {
    alertmanager: { unattended: true },
    dashboards: on,
    victoriaLogs: on,
    grafana: off,
    loki: off,
    zipkin: off,
  },
  ingress: { controller: "traefik", expose: { hostPorts: true } },
  storage: { provisioner: "local-path" },
  controlPlane: {
    mode: "kubeadm",
    kubernetesVersion: "1.37.2",
    clusterName: "shop",
    ssh: { agent: true },
    network: { plugin: "wireguard" },
    hosts: { a: { address: "192.0.2.11", cpus: 2, memoryMiB: 3800, diskGiB: 37 } },
  },
};
const render = async (more = {}) => objectsOf(await runProgram(merge(base, more) as Sections)) as ChartObject[];

it("the platform leaves a server of 2 cores and 4 GiB room for an app, its rollout and its backup", async () => {
  const { controlPlane: settings, mesh } = parseConfig(base);
  if (settings.mode !== "kubeadm") throw new Error("the stack has no hosts");
  const plan = planControlPlane(settings);
  const rooms = hostRooms(settings, plan, new Map()) ?? [];
  const requests = stackRequests(await render(), mesh);
  const capacity = compareCapacity(requests, rooms, []);
  // Its disk holds all claims, but no second copy of a full database.
  expect(capacity).toMatchObject({
    problems: [],
    warnings: capacity.outlook,
    outlook: [expect.stringMatching(/^a restore drill copies up to 10 GiB/)],
  });
  expect(hostScripts({ settings, plan })[0]?.script).toMatch(
    /name: kube-scheduler\s+resources:\s+requests:\s+cpu: 25m/,
  );

  // The stack leaves out cert-manager, whose chart needs Helm, and the registry.
  for (const [resource, leftOut, aim] of [
    ["cpuMillis", 40, 1000],
    ["memoryMiB", 224, 1536],
  ] as const) {
    const of = (names: RegExp) =>
      sum(requests.workloads.filter(({ name }) => names.test(name)).map((each) => each[resource]));
    const { requested = NaN, available = NaN } = capacity.rows.find((row) => row.resource === resource) ?? {};
    const free = available - requested - leftOut;
    const platform = (plan.requirements[0]?.allocatable?.[resource] ?? NaN) - free - of(/^apps\/(web|worker|db)$/);
    expect(platform).toBeLessThanOrEqual(aim);
    expect(free).toBeGreaterThanOrEqual(of(/^apps\/(web|worker|backup-db-data)$/));
  }
});

it.each([
  [{}, "320Mi", "1Gi"],
  [{ edition: 3 }, "1Gi", "1Gi"],
  [{ monitoring: { prometheus: { memoryMiB: 1024 } } }, "1Gi", "1Gi"],
  [{ monitoring: { prometheus: { expectedSeries: 60_000 } } }, "640Mi", "1Gi"],
  [{ monitoring: { prometheus: { expectedSeries: 200_000, storageGiB: 50 } } }, "2Gi", "2Gi"],
])("with %j, Prometheus requests %s of %s", async (more, request, limit) => {
  const found = (await render(more)).find(
    ({ kind, metadata }) => kind === "StatefulSet" && metadata.name === "prometheus",
  );
  expect(valueAt(found, ["spec", "template", "spec", "containers"])).toMatchObject([
    { resources: { requests: { memory: request }, limits: { memory: limit } } },
  ]);
});

import { expect, test } from "vitest";
import { parseConfig } from "../../src/config/parse.ts";
import { planWaves } from "../../src/engine/runtime/waves.ts";
import { layerOf } from "../../src/plan/delivery/layout.ts";
import { migrationWaves } from "../../src/plan/delivery/migration-waves.ts";
import { syncWaves } from "../../src/plan/delivery/sync-waves.ts";
import { previewShop, shopSections } from "../support/shop-stack.ts";

const image = "registry.example.com/shop:1.0.0";
const db = { image: "registry.example.com/db:1.0.0", port: 5432, protocol: "tcp" };
const web = { image, port: 8000, calls: ["db"], config: { "app.conf": "1" } };
const worker = { like: "web", command: ["work"] };
const migrate = { like: "web", command: ["migrate"], before: ["web"] };
const billing = { like: "web", command: ["bill"], schedule: "@daily" };

const sections = (services: object = {}, jobs: object = {}, edition = 4) => ({
  edition,
  monitoring: { prometheus: { enabled: false } },
  services: { db, web, worker, ...services },
  jobs: { migrate, billing, ...jobs },
});

/** A preview, and where `up` applies an object, by its kind and its label `app`: before, with or after the migration. */
async function preview(...args: Parameters<typeof sections>) {
  const shop = await previewShop(sections(...args));
  const find = (kind: string, app: string) => {
    const found = shop.objects.find(({ object }) => object.kind === kind && object.metadata.labels?.["app"] === app);
    if (found === undefined) throw new Error(`${app} has no ${kind}`);
    return found;
  };
  const waveOf = (kind: string, app: string) =>
    planWaves(shop.objects).findIndex(({ objects }) => objects.includes(find(kind, app)));
  const isHeldBack = (kind: string, app: string) => waveOf(kind, app) > waveOf("Job", "migrate");
  return { ...shop, isHeldBack, waveOf, job: find("Job", "migrate").object };
}

test("a migration holds back the services and jobs that are like its service, with their files", async () => {
  const { isHeldBack, warnings } = await preview(
    {},
    { seed: { like: "web", command: ["seed"] }, other: { image, schedule: "@daily" } },
  );
  const held = [
    "Deployment web",
    "Deployment worker",
    "ConfigMap worker",
    "CronJob billing",
    "ConfigMap billing",
    "Job seed",
  ];
  const all = [...held, "Deployment db", "CronJob other"];
  expect(all.filter((each) => isHeldBack(...(each.split(" ") as [string, string])))).toEqual(held);
  expect(warnings).not.toContain("migrate");
});

test("an Ingress changes with its Service after the migration, unless a pod mounts its certificate", async () => {
  const ingress = { hostnames: ["shop.example.com"], tls: { secretName: "shop-tls" } };
  const pod = { volumes: [{ name: "tls", secret: { secretName: "shop-tls" } }] };
  expect((await preview({ web: { ...web, ingress } })).isHeldBack("Ingress", "web")).toBe(true);
  expect((await preview({ web: { ...web, ingress, pod } })).isHeldBack("Ingress", "web")).toBe(false);
});

test("a relative that the migration calls itself starts first; an inherited call does not keep it from waiting", async () => {
  const api = { like: "web", port: 8001, calls: ["db"] };
  const own = await preview({ api }, { migrate: { ...migrate, calls: ["api"] } });
  const inherited = await preview({ api, web: { ...web, calls: ["db", "api"] } });
  expect([own.isHeldBack("Deployment", "api"), inherited.isHeldBack("Deployment", "api")]).toEqual([false, true]);
  expect(own.warnings + inherited.warnings).not.toContain("migrate");
});

test("a relative that the migration needs indirectly is a warning, and no cycle", async () => {
  const { isHeldBack, warnings } = await preview({ db: { ...db, after: ["worker"] } });
  expect([isHeldBack("Deployment", "worker"), isHeldBack("Deployment", "web")]).toEqual([false, true]);
  expect(warnings).toContain("worker gets its new code before the job migrate has run");
});

/** `index` must wait for a service that waits for the others, although its name is the first. */
const several = [
  { api: { image, port: 8001 } },
  { schema: migrate, index: { image, command: ["index"], calls: ["web"], before: ["api"] }, data: migrate },
] as const;
const order = ["data", "migrate", "schema", "index"];
const stepsOf = (waves: readonly number[]) => waves.map((wave) => new Set(waves.filter((other) => other < wave)).size);

test.each([
  [4, [0, 1, 2, 3]],
  [3, [0, 0, 0, 1]],
])("in edition %i, several migrations run in the steps %j, with up and with Argo CD", async (edition, steps) => {
  const { waveOf } = await preview(...several, edition);
  expect(stepsOf(order.map((name) => waveOf("Job", name)))).toEqual(steps);
  const waves = migrationWaves(parseConfig(shopSections(sections(...several, edition))));
  expect(stepsOf(order.map((name) => waves.get(name) ?? 0))).toEqual(steps);
});

test("the account and the claim that a migration shares with its service do not wait for it", async () => {
  const shared = {
    serviceAccount: { annotations: { role: "a" } },
    volumes: { media: { mountPath: "/media", storageGiB: 1 } },
  };
  const { isHeldBack } = await preview({ web: { ...web, ...shared } });
  expect(["ServiceAccount", "PersistentVolumeClaim", "Deployment"].map((kind) => isHeldBack(kind, "web"))).toEqual([
    false,
    false,
    true,
  ]);
});

test.each([
  ["its service's memory, and no deadline", {}, "1Gi", false],
  ["the memory of the service that waits", { like: undefined, image }, "1Gi", false],
  ["its own limits", { resources: { memoryLimitMiB: 200 }, activeDeadlineSeconds: 900 }, "200Mi", true],
])("a migration has %s", async (_title, own, memory, hasDeadline) => {
  const { job } = await preview({}, { migrate: { ...migrate, ...own } });
  expect(job).toHaveProperty("spec.template.spec.containers.0.resources.limits.memory", memory);
  expect(JSON.stringify(job).includes("activeDeadlineSeconds")).toBe(hasDeadline);
});

test("edition 3 keeps its order and its limits, and names them", async () => {
  const { isHeldBack, job, warnings } = await preview({}, {}, 3);
  expect([isHeldBack("Deployment", "worker"), isHeldBack("CronJob", "billing")]).toEqual([false, false]);
  expect(job).toHaveProperty("spec.activeDeadlineSeconds", 600);
  expect(warnings).toContain("quorum:jobs.migrate.before does not hold back worker and billing");
  expect(warnings).toContain("migrate is killed above 128 MiB, where its service has 1024, or after 600 s");
});

test("sync waves have the order of up, and no wave has an object that needs a later one to become healthy", async () => {
  const volumes = { media: { mountPath: "/media", storageGiB: 1 } };
  const front = { image, port: 80, calls: ["web"], autoscale: { minReplicas: 1, maxReplicas: 2 } };
  const given = sections({ web: { ...web, volumes }, front });
  const config = parseConfig(shopSections(given));
  const { objects } = await previewShop(given);
  const all = objects.map((desired) => ({
    desired,
    object: desired.object,
    layer: layerOf(desired.object, [config.namespaces.apps]),
  }));
  const waves = [...syncWaves(all, config)].map(([{ kind, metadata }, wave]) => [
    `${kind} ${metadata.name.replace(/-[0-9a-f]{10}$/, "")}`,
    wave,
  ]);
  expect(Object.fromEntries(waves)).toMatchObject({
    ...{ "Deployment db": 0, "Service db": 0, "Service web": 0, "ServiceAccount migrate": 0, "Job migrate": 1 },
    ...{ "Deployment web": 2, "Deployment worker": 2, "CronJob billing": 2, "ConfigMap web-config": 2 },
    ...{ "PersistentVolumeClaim web-media": 2, "Deployment front": 2, "HorizontalPodAutoscaler front": 2 },
  });
});

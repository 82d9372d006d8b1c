import { expect, test } from "vitest";
import { parseConfig } from "../../src/config/parse.ts";
import { valueAt } from "../../src/plan/util/index.ts";
import { objectsOf, runProgram } from "../support/run-program.ts";
import type { Sections } from "../support/stack-sections.ts";

const image = "registry.example.com/shop:1";
const media = { mountPath: "/app/media", storageGiB: 1, backup: false };
const web = { image, port: 8000, expose: { port: 80 }, volumes: { media } };
const mounting = (...claims: string[]) => ({
  image,
  volumes: Object.fromEntries(
    claims.map((claimName) => [claimName, { mountPath: `/${claimName}`, persistentVolumeClaim: { claimName } }]),
  ),
});
const sectionsOf = (edition: number, services: object, jobs: object = {}) =>
  ({
    edition,
    platform: "shared",
    controlPlane: { mode: "existing", context: "own" },
    images: { registry: "registry.example.com", digests: "allowed" },
    monitoring: { prometheus: { enabled: false } },
    services,
    jobs,
  }) as unknown as Sections;

/** For each workload its strategy, and the workloads on whose node it must run. */
async function placed(sections: Sections): Promise<string[]> {
  const workloads = objectsOf(await runProgram(sections)).filter(({ kind }) => /^(Deployment|CronJob)$/.test(kind));
  return workloads
    .map((object) => {
      const [, apps = ""] = /"podAffinity".*?"values":\[(.*?)\]/.exec(JSON.stringify(object)) ?? [];
      return [object.metadata.name, valueAt(object, ["spec", "strategy", "type"]), apps.replaceAll('"', "")]
        .join(" ")
        .trim();
    })
    .toSorted();
}

test("a claim that others mount gets rolling updates, with all its pods on one node", async () => {
  const jobs = { thumbnails: { ...mounting("web-media"), schedule: "@daily" } };
  const sections = sectionsOf(4, { web, worker: mounting("web-media"), other: { image } }, jobs);
  expect(await placed(sections)).toEqual([
    "other RollingUpdate",
    "thumbnails  thumbnails,web,worker",
    "web RollingUpdate web,worker",
    "worker RollingUpdate web,worker",
  ]);
  expect(parseConfig(sections).warnings).toEqual([]);
});

test("a workload with the claims of two services keeps both on its node", async () => {
  const services = {
    web,
    db: { image: "postgres:18", volumes: { data: { ...media, mountPath: "/var/lib/postgresql" } } },
  };
  expect(await placed(sectionsOf(4, { ...services, worker: mounting("web-media", "db-data") }))).toEqual([
    "db Recreate db,web,worker",
    "web RollingUpdate db,web,worker",
    "worker RollingUpdate db,web,worker",
  ]);
});

test("edition 3 stays as it is, with a warning for the outage and one for the nodes", async () => {
  const sections = sectionsOf(3, { web, worker: mounting("web-media") });
  expect(await placed(sections)).toEqual(["web Recreate", "worker RollingUpdate"]);
  expect(parseConfig(sections).warnings).toEqual([
    expect.stringContaining("worker and web mount the claim web-media, which only one node can attach"),
    expect.stringMatching(/^web is down whenever .* quorum:services.web.strategy: RollingUpdate/),
  ]);
});

test.each([3, 4])("in edition %i, a service with a claim of its own must ask for rolling updates", async (edition) => {
  expect(await placed(sectionsOf(edition, { web }))).toEqual(["web Recreate"]);
  expect(await placed(sectionsOf(edition, { web: { ...web, strategy: "RollingUpdate" } }))).toEqual([
    "web RollingUpdate web",
  ]);
});

test.each([
  [{ image: "postgres:18" }, "two servers of postgres:18 would corrupt its data"],
  [{ image: "mirror.example.com/library/mariadb:11" }, "would corrupt its data"],
  [{ image: "redis:8" }, "would corrupt its data"],
  [{ volumes: { media: { ...media, accessMode: "ReadWriteOncePod" } } }, "can only be used by one pod"],
])("%j refuses rolling updates", (settings, message) => {
  expect(() => parseConfig(sectionsOf(4, { web: { ...web, ...settings, strategy: "RollingUpdate" } }))).toThrow(
    message,
  );
});

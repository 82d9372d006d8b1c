import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { ownerLabel, stackLabel } from "../../../components/platform/stack-labels.ts";
import { appContent } from "../../../src/operations/releases/app-content.ts";
import { chooseRelease } from "../../../src/operations/releases/choose-release.ts";
import { historyTable } from "../../../src/operations/releases/history-table.ts";
import { refuseOlderClaims } from "../../../src/operations/releases/older-claims.ts";
import { appChanges, releaseChanges } from "../../../src/operations/releases/release-changes.ts";
import { withoutSecrets } from "../../../src/operations/records/release-secrets.ts";
import { createRelease, expiredReleases } from "../../../src/operations/records/release-store.ts";
import { digestsOf, parseRelease, type Release, releaseObject } from "../../../src/operations/records/release.ts";
import { restoreSections, withDigests } from "../../../src/operations/records/restore-sections.ts";
import type { KubeObject } from "../../../src/engine/runtime/objects.ts";
import { findUnrecordedImages, imageLocation } from "../../../src/operations/records/running-release.ts";
import type { Config } from "../../../src/config/parse.ts";
import { fakeClient } from "../../support/fake-api/client.ts";
import { readFrom, refuse } from "../../support/fake-api/requests.ts";
import { FakeCluster } from "../../support/fake-kubectl.ts";

const id = { stack: "shop", owner: "shop-1a2b3c" };
const unset = { secure: "unset" };
const services = (all: object) => ({ "quorum:services": all });

function release(number: number, more: Partial<Release> = {}): Release {
  const images = {
    shop: `registry.example.com/quorum/shop@sha256:${String(more.rollbackTo ?? number).padStart(64, "0")}`,
  };
  return { number, time: "2026-03-01T12:00:00Z", user: "ci", result: "deployed", config: {}, images, ...more };
}

describe("a stored release", () => {
  const stored = JSON.parse(
    readFileSync(new URL("../../fixtures/releases/format-1.json", import.meta.url), "utf8"),
  ) as KubeObject;

  test("of format 1 is opened", () => {
    const opened = parseRelease(stored);
    expect(opened).toMatchObject({
      number: 1,
      result: "deployed",
      commit: expect.stringMatching(/^[0-9a-f]{40}/) as string,
    });
    expect(opened.config).toMatchObject(
      services({ web: { calls: ["store"], secrets: { env: { PAYMENT_KEY: unset } } } }),
    );
    expect(digestsOf(opened)).toEqual({ shop: expect.stringMatching(/^sha256:[0-9a-f]{64}$/) as string });
  });

  test("is read as it was written", () => {
    const written = release(12, { config: services({ web: { replicas: 2 } }), rollbackTo: 3 });
    expect(parseRelease(releaseObject(id, written))).toEqual(written);
  });

  test.each([
    [{ format: "3" }, "release 1 has format 3, but this quorum reads 2; update quorum"],
    [{ format: "1", "release.json": "{}" }, "release 1 cannot be read; delete it: kubectl delete configmap"],
  ])("with %j is refused", (data, message) => {
    expect(() => parseRelease({ ...stored, data })).toThrow(message);
  });

  test("expires after 20, but failures do not displace the last deployed one", () => {
    const earlier = Array.from({ length: 22 }, (_, index) =>
      release(22 - index, index < 20 ? { result: "failed" } : {}),
    );
    const expired = expiredReleases(earlier.map((each) => releaseObject(id, each)));
    expect(expired.map((object) => parseRelease(object).number)).toEqual([3, 1]);
  });

  test("has no secret, whether encrypted or in plain text", () => {
    const web = {
      env: { MODE: "a", API_TOKEN: "hidden", URL: "postgres://shop:hidden@db/shop", OTHER: { secure: "v1:hidden" } },
      secrets: { env: { KEY: "hidden" }, generated: { DB_PASSWORD: "db/password" } },
      container: { env: [{ name: "DB_PASSWORD", value: "hidden" }] },
    };
    const redacted = withoutSecrets({
      ...services({ web }),
      "quorum:backup": { password: "hidden" },
      "aws:secretKey": "hidden",
    });
    expect(JSON.stringify(redacted)).not.toContain("hidden");
    expect(redacted).toMatchObject(
      services({ web: { env: { MODE: "a" }, secrets: { generated: web.secrets.generated } } }),
    );
  });
});

describe("a secret in plain text", () => {
  test.each<object>([
    services({ web: { secrets: { env: { KEY: "hidden$(x" } } } }),
    services({ web: { secrets: { env: { KEY: "$(hidden)" }, files: { "a.sh": "echo hidden $(date)" } } } }),
    services({ web: { env: ["MODE=a", "DB_PASSWORD=hidden=1"] } }),
    services({ web: { versions: { next: { env: ["API_TOKEN=$(A)hidden"] } } } }),
    services({ web: { env: { URL: "postgres://shop:hidden$(1)@db/shop", CACHE: "redis://:hidden@cache" } } }),
    services({ web: { args: ["--db-password=hidden"] } }),
    { "quorum:jobs": { seed: { env: [{ name: "A", value: "b" }, "PGPASSWORD=hidden\nline"] } } },
    { "quorum:backup": { password: "hidden$(A)", environment: { AWS_SECRET_ACCESS_KEY: "$(A)hidden" } } },
    { "quorum:charts": { db: { values: { auth: { password: "hidden$(" }, extraEnv: ["ROOT_PASSWORD=hidden"] } } } },
  ])("is in no release: %j", (sections) => {
    expect(JSON.stringify(withoutSecrets({ ...sections }))).not.toContain("hidden");
  });

  test("is not a reference to one", () => {
    const web = {
      env: ["MODE=a", "URL=postgres://shop:$(DB_PASSWORD)@db/shop"],
      args: ["--token=$(TOKEN)", "--private-key=/etc/key"],
    };
    expect(withoutSecrets(services({ web }))).toEqual(services({ web }));
  });

  test.each([[["B_TOKEN=b", "A_TOKEN=today"]], [{ A_TOKEN: "today" }]])(
    "in a list has today's value after a rollback: %j",
    (env) => {
      const stored = withoutSecrets(services({ web: { env: ["A_TOKEN=old", "MODE=a"] } }));
      expect(restoreSections(services({ web: { env } }), stored, [])["quorum:services"]).toEqual({
        web: { env: [{ name: "A_TOKEN", value: "today" }, "MODE=a"] },
      });
    },
  );

  test("is restored in a release that has a placeholder for the whole variable", () => {
    const file = services({ web: { env: ["URL=postgres://shop:today@db"] } });
    expect(restoreSections(file, services({ web: { env: [unset] } }), [])).toMatchObject(file);
  });
});

describe("the release that rollback restores", () => {
  const failed = { result: "failed" } as const;
  const choose = (oldestFirst: Release[], number?: number, hasUnrecorded = false) =>
    chooseRelease(oldestFirst.toReversed(), { stack: "shop", number, hasUnrecorded }).number;

  test.each([
    ["the one before", [release(1), release(2), release(3)], 2],
    ["not a failed one", [release(1), release(2, failed), release(3)], 1],
    ["the last deployed one after a failure", [release(1), release(2), release(3, failed)], 2],
    ["the same after an interruption", [release(1), release(2), release(3, { result: "unfinished" })], 2],
    ["not the one that was just undone", [release(1), release(2), release(3), release(4, { rollbackTo: 2 })], 1],
    ["that of a failed rollback", [release(1), release(2), release(3, { ...failed, rollbackTo: 1 })], 1],
  ])("is %s", (_, releases, expected) => {
    expect(choose(releases)).toBe(expected);
  });

  test("is the latest if another image runs", () => {
    expect(choose([release(1), release(2)], undefined, true)).toBe(2);
  });

  test.each([
    [[], undefined, "stack shop has no release yet"],
    [[release(1)], undefined, "no deployed release before 1"],
    [[release(1), release(2)], 7, "has no release 7; name one: npx quorum rollback NUMBER --stack shop, with 2 or 1"],
    [[release(1), release(2, failed)], 2, "release 2 was not deployed (failed)"],
    [[release(1), { ...release(1), number: 2 }], undefined, "release 1 has the same images, services and jobs as 2"],
  ])("is refused: %#", (releases, number, message) => {
    expect(() => choose(releases, number)).toThrow(message);
  });
});

describe("the configuration of a rollback", () => {
  const data = (storageGiB: number) => ({ data: { mountPath: "/data", storageGiB } });

  test("has the release's app, and the file's other sections and secrets", () => {
    const earlier = services({
      web: { env: { MODE: "a" }, args: [unset], secrets: { env: { KEY: unset, GONE: unset } } },
    });
    const web = { env: { MODE: "b" }, args: ["--fast"], secrets: { env: { KEY: { secure: "v1:new" } } } };
    const file = { ...services({ web, cache: {} }), "quorum:monitoring": { a: 1 }, "quorum:patches": { b: 1 } };
    expect(restoreSections(file, earlier, [])).toEqual({
      ...services({
        web: { env: { MODE: "a" }, args: [unset], secrets: { env: { KEY: { secure: "v1:new" }, GONE: unset } } },
      }),
      "quorum:jobs": {},
      "quorum:monitoring": { a: 1 },
      "quorum:images": { builds: {} },
    });
  });

  test("keeps the size of a claim and an added service with one, but not an added mount", () => {
    const earlier = services({ db: { image: "a", volumes: data(1) }, web: {} });
    const later = services({
      db: { image: "b", volumes: data(5) },
      web: { volumes: data(1) },
      queue: { volumes: data(2) },
    });
    expect(restoreSections({}, earlier, [release(2, { config: later })])["quorum:services"]).toEqual({
      db: { image: "a", volumes: data(5) },
      web: {},
      queue: { volumes: data(2) },
    });
  });

  const at = (mountPath: string, more: object = {}) => ({ mountPath, storageGiB: 1, ...more });
  test.each([
    ["a renamed volume", { web: { volumes: { files: at("/b", { claimName: "web-data" }) } } }],
    ["a renamed service", { site: { volumes: { data: at("/a", { claimName: "web-data" }) } } }],
    ["a claim that has made room for another", { web: { volumes: { data: at("/b"), other: at("/a") } } }],
  ])("undoes %s", (_, later) => {
    const earlier = services({ web: { volumes: { data: at("/a") } } });
    const restored = restoreSections({}, earlier, [release(2, { config: services(later) })]);
    expect(restored["quorum:services"]).toEqual(earlier["quorum:services"]);
  });

  test("pins every build, also one that the file no longer has", () => {
    const earlier = { "quorum:images": { builds: { old: { context: "old", args: { KEY: unset } } } } };
    const file = { "quorum:images": { registry: "r", builds: { shop: { context: "app" } } } };
    const pinned = withDigests(restoreSections(file, earlier, []), { old: "sha256:1", shop: "sha256:2" });
    expect(pinned["quorum:images"]).toEqual({
      registry: "r",
      builds: { old: { context: "old", digest: "sha256:1" }, shop: { context: "app", digest: "sha256:2" } },
    });
  });
});

test("a release whose number is taken counts as stored only if it is the same", async () => {
  const stored = [releaseObject(id, release(1))];
  const kubectl = fakeClient((request) => readFrom(stored, request) ?? refuse("AlreadyExists"));
  await createRelease(kubectl, id, release(1));
  for (const other of [{ user: "ana" }, { config: services({ web: {} }) }])
    await expect(createRelease(kubectl, id, release(1, other))).rejects.toThrow("AlreadyExists");
});

test("an image that dev has deployed is in no release, unlike one that the stack file names", async () => {
  const other = release(9).images["shop"];
  const spec = { template: { spec: { containers: [{ name: "web", image: other }] } } };
  const labels = { [stackLabel]: id.stack, [ownerLabel]: id.owner };
  const { kubectl } = new FakeCluster([
    { apiVersion: "apps/v1", kind: "Deployment", metadata: { name: "web", namespace: "apps", labels }, spec },
  ]);
  const find = (latest: Release) =>
    findUnrecordedImages(
      kubectl,
      imageLocation({ owner: id.owner, namespaces: { apps: "apps" }, images: { registry: "example.com" } } as Config),
      "shop",
      latest,
    );
  expect(await find(release(1))).toEqual(["shop"]);
  expect(await find(release(9))).toEqual([]);
  expect(await find(release(1, { config: services({ web: { image: other } }) }))).toEqual([]);
});

test("history says what each release changed, in 80 columns", () => {
  const first = release(1, {
    config: services({ web: { calls: ["cache"] }, cache: {} }),
    commit: "b81d0e4".padEnd(40, "0"),
  });
  const second = release(2, {
    config: services({ web: { calls: [{ service: "store" }], env: { MODE: "b" } } }),
    result: "failed",
  });
  expect(appChanges(first, first)).toEqual([]);
  expect(historyTable([second, first], Date.parse("2026-03-01T14:10:00Z")).split("\n")).toEqual([
    "  #  when     commit   by  result    changes",
    "  2  2 h ago  -        ci  failed    image shop",
    "                                     web may now call store",
    "                                     web may no longer call cache",
    "                                     services.web.env.MODE",
    "                                     service cache removed",
    "  1  2 h ago  b81d0e4  ci  deployed  first release",
  ]);
});

describe("the app that a release stores", () => {
  test("has no declared secret, in any form", () => {
    const web = {
      env: { OTHER: { secure: "v1:hidden" }, API_TOKEN: "kept" },
      secrets: { env: { KEY: "hidden", PIN: 1234 }, files: { "a.pem": "hidden", "b.pem": { file: "package.json" } } },
      ingress: { basicAuth: { anna: "hidden" } },
    };
    const jobs = { "quorum:jobs": { seed: { secrets: { env: [{ name: "A", value: "hidden" }, "B=hidden"] } } } };
    const text = JSON.stringify(appContent({ ...services({ web }), ...jobs, "quorum:backup": { password: "hidden" } }));
    expect(text).not.toMatch(/hidden|1234|dependencies/);
    expect(text).toContain("kept");
  });

  test("does not bring back a plain value that has become a secret", () => {
    const file = services({ web: { env: { KEY: { secure: "v1:new" } } } });
    expect(restoreSections(file, services({ web: { env: { KEY: "revoked" } } }), [])).toMatchObject(file);
  });

  test("shows in history which secret was replaced", () => {
    const key = "services.web.secrets.env.STRIPE_KEY";
    const [before, after] = [
      release(1, { secrets: { [key]: "1" } }),
      { ...release(1), secrets: { [key]: "2", new: "1" } },
    ];
    expect(releaseChanges(before, after)).toEqual(["secret STRIPE_KEY"]);
  });
});

describe("a rollback across a change of claims", () => {
  const volume = (mountPath: string, claimName?: string) => ({ mountPath, storageGiB: 1, claimName });
  const old = { image: "postgres:17", volumes: { data: volume("/var/lib/postgresql/data") } };
  const rollBack = (later: object) => () => {
    const [target, running] = [
      release(1, { config: services({ db: old }) }),
      [release(2, { config: services(later) })],
    ];
    refuseOlderClaims(target, restoreSections({}, target.config, running), running);
  };

  test.each([
    ["a new volume", { db: { image: "postgres:18", volumes: { data18: volume("/var/lib/postgresql") } } }],
    ["a new service", { db18: { image: "docker.io/library/postgres:18", volumes: old.volumes } }],
    ["another kind", { db: { ...old, kind: "StatefulSet" } }],
  ])("is refused after the data have moved to %s", (_, later) => {
    expect(rollBack(later)).toThrow("release 1 would return db to the claim db-data, without what was written to");
  });

  test.each([
    ["an added volume", { db: { ...old, volumes: { ...old.volumes, logs: volume("/logs") } } }],
    ["a lost volume", { db: { image: old.image } }],
    [
      "another claim at the same path, which stays",
      { db: { ...old, volumes: { data: volume(old.volumes.data.mountPath, "b") } } },
    ],
    ["another database", { cache: { image: "redis:8", volumes: old.volumes } }],
  ])("is allowed after %s", (_, later) => {
    expect(rollBack(later)).not.toThrow();
  });
});

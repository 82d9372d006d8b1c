import { readFileSync } from "node:fs";
import { gunzipSync } from "node:zlib";
import { afterAll, expect, test } from "vitest";
import { parseRelease, releaseObject } from "../../../src/operations/records/release.ts";
import type { KubeObject } from "../../../src/engine/runtime/objects.ts";
import { FakeRegistry } from "../../support/fake-registry.ts";
import { installedCopy } from "../../support/installed-copy.ts";
import { fakeKubectl } from "../../support/fake-api/cluster.ts";
import type { StoredCluster } from "../../support/stored-cluster.ts";
import { Repository } from "./history.ts";

const runInClone = installedCopy();
const registry = await FakeRegistry.start();
afterAll(() => registry.stop());
const digest = registry.image("quorum/web", "1", ["web"]);
const image = `${registry.host}/quorum/web@${digest}`;

const stackFile = (services: object, others: object = {}) => ({
  "Pulumi.shop.yaml": {
    edition: 4,
    platform: "shared",
    controlPlane: { mode: "existing", context: "team" },
    namespaces: { apps: "shop", monitoring: "shop-monitoring" },
    images: { registry: registry.host },
    monitoring: { prometheus: { enabled: false } },
    services,
    ...others,
  },
});
const web = { image, port: 8080, user: 1000 };
const named = (cluster: StoredCluster, kind: string) => cluster.objects.filter((object) => object.kind === kind);
const isRelease = ({ metadata }: { metadata: { name: string } }) => metadata.name.startsWith("quorum-release-");
const workloads = (cluster: StoredCluster) => named(cluster, "Deployment").map(({ metadata }) => metadata.name);

test("a checkout that is behind the running release deletes nothing, unless it is told to", async () => {
  const { cluster, writes } = await fakeKubectl();
  const origin = new Repository().commit("a");
  const behind = new Repository(origin);
  await runInClone("up", stackFile({ web, worker: { like: "web" } }), origin.commit("b").env);
  behind.git("fetch");
  writes.length = 0;

  const refused = await runInClone("up", stackFile({ web }), behind.env);
  expect(refused.text).toMatch(
    /this checkout \(\w{7}\) is older than \w{7}, which stack shop runs \(release 1, .* run git pull/,
  );
  expect([refused.code, writes]).toEqual([3, []]);

  const earlierEdition = await runInClone(
    "up",
    stackFile({ web, worker: { like: "web" } }, { edition: 3 }),
    behind.env,
  );
  expect([earlierEdition.code, earlierEdition.text]).toEqual([0, expect.stringContaining("warning: this checkout")]);
  await runInClone("up", stackFile({ web, worker: { like: "web" } }), origin.env);
  expect((await runInClone("up --allow-older", stackFile({ web }), behind.env)).code).toBe(0);
  expect(workloads(cluster)).toEqual(["web"]);
});

test("after a promotion, up does not build the working directory unasked", async () => {
  await fakeKubectl();
  const files = (env: object) => ({
    ...stackFile(
      { web: { ...web, image: "web", env } },
      { images: { registry: registry.host, builds: { web: { context: "app" } } } },
    ),
    "app/Dockerfile": "FROM scratch\nUSER 10001\n",
    "images.json": JSON.stringify({ images: { web: image } }),
  });
  await runInClone("up --images-from images.json", files({ V: "1" }));
  expect((await runInClone("up --images-from shop", files({ V: "2" }))).text).toContain("release 2 is deployed");
  expect(await runInClone("up", files({ V: "3" }))).toMatchObject({
    code: 3,
    text: expect.stringMatching(
      /promoted from another stack \(release 2\).* --images-from shop; to build: .* --build/,
    ) as string,
  });
});

const withValues = (number: number, others: object = {}) => ({
  ...stackFile(
    {
      web: {
        ...web,
        env: { V: String(number), REQUIRE_TOKEN: `token-${number}` },
        config: { "site.conf": { file: "site.conf" }, "app.ini": `workers=${number}\nbroker=amqp://guest:guest@mq\n` },
      },
    },
    others,
  ),
  "site.conf": `limit ${number}\n`,
});
const valuesIn = (cluster: StoredCluster) =>
  JSON.stringify(cluster.objects.filter((object) => object.metadata.namespace === "shop" && !isRelease(object))).match(
    /(?<="V","value":"|token-|workers=|limit )\d/g,
  );

test("rollback restores every value and file, from a clone that is older than both releases", async () => {
  const { cluster } = await fakeKubectl();
  const origin = new Repository().commit("a");
  const old = new Repository(origin);
  const quotas = { security: { containerLimits: { memoryMiB: 777 } } };
  await runInClone("up", withValues(1), origin.commit("b").env);
  await runInClone("up", withValues(2, quotas), origin.commit("c").env);
  expect(valuesIn(cluster)).toEqual(["2", "2", "2", "2"]);

  const { code, text } = await runInClone("rollback", stackFile({ web }), old.env);
  expect([code, text.includes("warning: release"), valuesIn(cluster)], text).toEqual([0, false, ["1", "1", "1", "1"]]);
  expect(JSON.stringify(named(cluster, "LimitRange"))).toContain("777Mi");

  // More people can read these than the app's namespace.
  for (const { data, binaryData } of named(cluster, "ConfigMap").filter(isRelease)) {
    const config = Object.values(binaryData as Record<string, string>)
      .map((part) => gunzipSync(Buffer.from(part, "base64")).toString())
      .join();
    expect(config + JSON.stringify(data)).not.toMatch(/token-|guest|limit \d/);
  }
  cluster.remove(...named(cluster, "Secret").filter(isRelease));
  expect((await runInClone("history", stackFile({ web }))).text).toMatch(
    /services.web.env.REQUIRE_TOKEN\s+services.web.config.site.conf/,
  );
});

test("rollback to a release of format 1 names what that does not have", async () => {
  const { cluster } = await fakeKubectl();
  for (const number of [1, 2]) await runInClone("up", withValues(number));
  const format1 = JSON.parse(
    readFileSync(new URL("../../fixtures/releases/format-1.json", import.meta.url), "utf8"),
  ) as KubeObject;
  const [first] = named(cluster, "ConfigMap").filter(isRelease) as unknown as KubeObject[];
  if (first === undefined) throw new Error("no release");
  const { config } = parseRelease(first);
  const { binaryData } = releaseObject({ stack: "shop", owner: "shop-1" }, { ...parseRelease(format1), config });
  cluster.put({ ...format1, metadata: first.metadata, binaryData });

  const { text } = await runInClone("rollback", withValues(2));
  expect(text).toContain(
    "warning: release 1 does not have the values of services.web.env.REQUIRE_TOKEN, services.web.config.site.conf and services.web.config.app.ini, so they are as in this checkout",
  );
  expect(valuesIn(cluster)?.toSorted()).toEqual(["1", "2", "2", "2"]);
});

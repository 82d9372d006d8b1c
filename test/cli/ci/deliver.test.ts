import { generateKeyPairSync } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { operatorKinds } from "../../support/fake-api/client.ts";
import { fakeProgram } from "../../support/fake-program.ts";
import { FakeRegistry } from "../../support/fake-registry.ts";
import { installedCopy } from "../../support/installed-copy.ts";
import { fakeKubectl } from "../../support/fake-api/cluster.ts";
import { broken } from "../../support/stored-cluster.ts";

const runInClone = installedCopy();
const registry = await FakeRegistry.start();
afterAll(() => registry.stop());
const digest = registry.image("quorum/web", "1", ["web"]);

/** A stack in its own namespace. Only staging has an image: the others would have to build one. */
const stackFile = (name: string, web: object = {}, others: object = {}) => ({
  [`Pulumi.${name}.yaml`]: {
    edition: 3,
    platform: "shared",
    controlPlane: { mode: "existing", context: "team" },
    namespaces: { apps: name, monitoring: `${name}-monitoring` },
    images: { registry: registry.host, builds: { web: { context: "app", ...(name === "staging" && { digest }) } } },
    monitoring: { prometheus: { enabled: false } },
    services: { web: { image: "web", port: 8080, ...web } },
    ...others,
  },
  "app/Dockerfile": "FROM scratch\nUSER 10001\n",
});

const withVolume = (name: string) => ({ volumes: { [name]: { mountPath: "/cache", storageGiB: 1, backup: false } } });

test("the other stacks get the images of the first, and each up gets the options", async () => {
  const { cluster } = await fakeKubectl();
  await runInClone("up --stack staging", stackFile("staging", withVolume("cache")));
  const renamed = { ...stackFile("staging", withVolume("scratch")), ...stackFile("prod") };
  const refused = await runInClone("deliver staging prod", renamed);
  expect(refused.text).toMatch(
    /allowEmptyVolumes[^]*stopped at stack staging, whose error is above; not started: prod/,
  );
  expect(refused.code).not.toBe(0);

  const { code, text, root } = await runInClone(
    "deliver staging prod --allow-empty-volumes -y --out out.json",
    renamed,
  );
  expect(code, text).toBe(0);
  const deployments = cluster.objects.filter(({ kind }) => kind === "Deployment").map((each) => JSON.stringify(each));
  expect(deployments).toEqual([expect.stringContaining(digest), expect.stringContaining("web-scratch")]);
  expect(JSON.parse(readFileSync(join(root, "out.json"), "utf8"))).toEqual({
    images: { web: expect.stringContaining(digest) as string },
    builds: { web: {} },
  });
});

/** Makes the clock of quorum's timeouts a thousand times as fast. */
const fastClock = `--import=data:text/javascript,${encodeURIComponent(
  "const now = performance.now.bind(performance); performance.now = () => now() * 1000;",
)}`;

test("a slow service gets its time to start, and a failed release is not promoted", async () => {
  await fakeKubectl();
  const slow = { env: { VERSION: broken }, probes: { startupSeconds: 900 } };
  const files = { ...stackFile("staging", slow), ...stackFile("prod") };
  const { text } = await runInClone("deliver staging", files, { NODE_OPTIONS: fastClock });
  expect(Number(/not ready after (\d+) s/.exec(text)?.[1]), text).toBeGreaterThanOrEqual(900);

  expect(await runInClone("up --stack prod --images-from staging", files)).toMatchObject({
    code: 1,
    text: expect.stringContaining("--images-from is staging, but its release 1 has failed") as string,
  });
});

test("an unsigned image stops up and deliver before anything changes", async () => {
  const { writes } = await fakeKubectl();
  const publicKey = generateKeyPairSync("ec", { namedCurve: "P-256" }).publicKey.export({
    type: "spki",
    format: "pem",
  });
  const files = {
    ...stackFile("staging", {}, { platform: "owned", security: { signatures: { publicKey } } }),
    "images.json": JSON.stringify({ images: { web: `${registry.host}/quorum/web@${digest}` } }),
  };
  const up = await runInClone("up --stack staging", files);
  expect(up.text).toContain("images are not signed with the key in quorum:security.signatures");
  const delivery = await runInClone("deliver staging --images-from images.json", files);
  expect(delivery.text).toMatch(
    /sign it with: npx quorum supply-chain attach[^]*the delivery stopped at stack staging/,
  );
  expect(delivery.text).not.toContain("engine:");
  expect([up.code, delivery.code, writes]).toEqual([1, 1, []]);
});

test("a mistake in the last stack's file stops it before the first", async () => {
  const { writes } = await fakeKubectl();
  const { text } = await runInClone("deliver staging prdo", { ...stackFile("staging"), ...stackFile("prod") });
  expect(text).toContain("did you mean prod?");
  expect(writes).toEqual([]);
});

test("start on a context pins tags and waits for certificates, as up does", async () => {
  const { cluster } = await fakeKubectl();
  cluster.kinds.push(...operatorKinds.filter(({ apiVersion }) => apiVersion.includes("cert-manager.io/")));
  // A chart of cert-manager with one object. Like the real helm, this one reads its values: otherwise writing them could fail.
  const object = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "cert-manager" } };
  fakeProgram("helm", `cat >/dev/null; echo '${JSON.stringify(object)}'`);
  const pinned = registry.image("shop", "2", ["shop"]);
  const web = {
    image: `${registry.host}/shop:2`,
    user: 1000,
    ingress: { hostname: "shop.example.com", tls: { issuer: "letsencrypt" } },
  };
  const ingress = { controller: "traefik", acme: { email: "team@example.com", chart: "chart" } };
  const files = stackFile("shop", web, { platform: "owned", images: { registry: registry.host }, ingress });
  const { text, root } = await runInClone("start --stack shop --context team --timeout 1", {
    ...files,
    "chart/Chart.yaml": "name: cert-manager\nversion: 1.0.0\n",
  });
  expect(readFileSync(join(root, "Pulumi.shop.yaml"), "utf8"), text).toContain(`shop:2@${pinned}`);
  expect(text).toContain("the stack is deployed, but has no certificate for these hostnames");
});

import { rmSync, writeFileSync } from "node:fs";
import { expect, onTestFinished, test } from "vitest";
import { sourceCopy } from "../../support/installed-copy.ts";
import { type ScannedServer, scannedServer } from "../../support/scanned-server.ts";
import { type GrypeSetup, grypeWithDatabase, vulnerableFiles } from "../support/grype-database.ts";

/** The real Grype scans what a simulated server runs. */
const runInClone = sourceCopy();
const scan = "supply-chain scan --fail-on high";

const baseFiles = (version: string): Record<string, string> => ({
  ...vulnerableFiles(version, "app/node_modules"),
  "etc/os-release": 'ID=debian\nVERSION_ID="12"\n',
  "var/lib/dpkg/status": `Package: libleaky1\nStatus: install ok installed\nArchitecture: amd64\nVersion: ${version}\n\n`,
});

async function deployed(): Promise<ScannedServer> {
  const server = await scannedServer(runInClone);
  server.publishBase(baseFiles("1.0.0"));
  expect((await server.run("up")).text).toContain("release 1 is deployed");
  return server;
}

async function database(built?: Date): Promise<GrypeSetup> {
  const grype = await grypeWithDatabase(built);
  onTestFinished(() => grype[Symbol.dispose]());
  return grype;
}

test("vulnerable packages in a built image are reported, and are gone after the advised command", async () => {
  const { run, publishBase } = await deployed();
  const { env } = await database();
  const before = await run(scan, { env });
  console.log(before.text);
  expect(before.text).toMatch(/^web and worker: registry\.quorum\.internal\/quorum\/web\S*@sha256:/m);
  expect(before.text).toMatch(/high +QTEST-1 +leaky-bucket +1\.0\.0 +1\.0\.1 +\/app\/node_modules\/leaky-bucket/);
  expect(before.text).toMatch(/medium +QTEST-3 +libleaky1 +1\.0\.0 +1\.0\.1 +deb\n +2 fixable findings, and 1 without/);
  expect(before.code).toBe(2);

  // The user's rules apply, but neither Grype's own threshold nor its format.
  const settings = "ignore: [{ vulnerability: QTEST-1 }]\nfail-on-severity: low\noutput: [table]\n";
  const accepted = await run(scan, { env, files: { ".grype.yaml": settings } });
  expect(accepted).toMatchObject({ code: 0, text: expect.stringContaining("1 fixable finding in 1 image") });

  publishBase(baseFiles("1.0.1"));
  expect((await run("up")).text).not.toContain("release 2");
  const [, advised = ""] = /run npx quorum (.+)$/m.exec(before.text) ?? [];
  expect((await run(advised)).text).toContain("release 2 is deployed");
  expect(await run(scan, { env })).toMatchObject({ code: 0, text: expect.stringContaining("0 fixable findings in 1") });
});

test("a database that is stale, damaged, missing or out of reach is an error", async () => {
  const { run } = await deployed();
  const { env, databaseFile } = await database(new Date(Date.now() - 10 * 86_400_000));
  const expectError = async (reason: RegExp, more: Record<string, string> = {}): Promise<void> => {
    const { code, text } = await run("supply-chain scan", { env: { ...env, ...more } });
    console.log(text);
    expect(text).toMatch(/cannot load its vulnerability database, so no image was scanned/);
    expect(text).toMatch(reason);
    expect(text).not.toContain("fixable");
    expect(code).toBe(1);
  };
  await expectError(/max allowed age/);
  writeFileSync(databaseFile, "not a database");
  await expectError(/not a database/);
  rmSync(databaseFile);
  await expectError(/does not exist/);
  await expectError(/127\.0\.0\.1:1/, { GRYPE_DB_AUTO_UPDATE: "true" });
});

test("a third-party image in Docker's format is scanned for the nodes' architecture", async () => {
  const { run, registry, cluster } = await deployed();
  const { env } = await database();
  const [[, built] = []] = [...registry.manifests].filter(([key]) => key.startsWith("quorum/web sha256:"));
  const { config, layers } = JSON.parse(String(built?.content)) as { config: object; layers: object[] };
  const mediaType = "application/vnd.docker.distribution.manifest.v2+json";
  const arm = {
    ...{ schemaVersion: 2, mediaType },
    config: { ...config, mediaType: "application/vnd.docker.container.image.v1+json" },
    layers: layers.map((layer) => ({ ...layer, mediaType: "application/vnd.docker.image.rootfs.diff.tar.gzip" })),
  };
  for (const [key, blob] of [...registry.blobs]) registry.blobs.set(key.replace("quorum/web", "cache"), blob);
  const digests = {
    amd64: await registry.configuredImage("cache", "amd64", {}),
    arm64: registry.manifest("cache", "arm64", mediaType, arm),
  };
  const manifests = Object.entries(digests).map(([architecture, digest]) => ({
    digest,
    platform: { os: "linux", architecture },
  }));
  const index = registry.manifest("cache", "1", "application/vnd.oci.image.index.v1+json", { manifests });
  const sections = { services: { cache: { image: `${registry.host}/cache:1@${index}`, port: 6379 } }, images: {} };
  expect((await run("up --yes", { sections })).text).toContain("release 2 is deployed");
  for (const [architecture, code] of [
    ["amd64", 0],
    ["arm64", 2],
  ] as const) {
    cluster.put({ kind: "Node", metadata: { name: "a" }, status: { nodeInfo: { architecture } } });
    const result = await run(scan, { sections, env });
    expect(result.code, result.text).toBe(code);
  }
});

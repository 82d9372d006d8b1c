import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { Repository } from "../../../src/oci/repository.ts";
import { readSbom } from "../../../src/operations/supply-chain/stack-images.ts";
import { editedDev, quorum, setPath, succeed } from "../../e2e/support/quorum.ts";

/** The app's image under a separate name, so that no other test uses what is attached and signed here. */
const registry = "localhost:5000/supply-chain-story";
const copy = new Repository("localhost:5000", "supply-chain-story/quorum/app");
const directory = mkdtempSync(join(tmpdir(), "quorum-supply-chain-"));
const key = join(directory, "signing.pem");
let digest = "";

const stack = (publicKey?: string) =>
  editedDev("supply-chain", (config) => {
    setPath(config, ["quorum:images", "registry"], registry);
    setPath(config, ["quorum:images", "builds", "app", "digest"], digest);
    // Its image is a build of the stack too, and is not copied.
    setPath(config, ["quorum:monitoring", "dashboards"], { enabled: false });
    if (publicKey !== undefined) setPath(config, ["quorum:security", "signatures"], { publicKey });
  });

beforeAll(async () => {
  const from = new Repository("localhost:5000", "quorum/app");
  const image = await from.manifest("dev");
  if (image === undefined) throw new Error("stack dev has no image; run npm start");
  for (const part of [image.manifest.config, ...(image.manifest.layers ?? [])]) {
    if (part !== undefined) await copy.putBlob(part.mediaType, await from.blob(part.digest));
  }
  digest = (await copy.putManifest(image.manifest, "dev")).digest;
});

afterAll(() => {
  rmSync(directory, { recursive: true, force: true });
});

test("an image has an SBOM and a signature", async () => {
  const { stdout } = await succeed(["supply-chain", "keygen", "--key", key]);
  const publicKey = stdout.slice(stdout.indexOf("-----BEGIN"));
  expect(readFileSync(key, "utf8")).toContain("PRIVATE KEY");

  const before = await quorum(["supply-chain", "verify", "--config-file", stack(publicKey)]);
  expect(before.code).toBe(1);
  // The registry outlives the cluster: it might have a previous run's signature, made with another key.
  expect(before.stdout).toMatch(/has no signature( that matches \S+)?; sign it with/);

  const attached = await succeed(["supply-chain", "attach", "--config-file", stack(publicKey), "--key", key]);
  expect(attached.stdout).toContain(`${digest}: SBOM of`);
  expect(attached.stdout).toContain("attached, signed");
  const purls = ((await readSbom(copy, digest))?.components ?? []).map(({ purl }) => purl ?? "");
  expect(purls.some((purl) => purl.startsWith("pkg:deb/debian/libc6@"))).toBe(true);
  expect(purls.some((purl) => purl.startsWith("pkg:npm/fastify@"))).toBe(true);
  expect(purls.some((purl) => /^pkg:generic\/node@\d+\.\d+\.\d+$/.test(purl))).toBe(true);

  const after = await succeed(["supply-chain", "verify", "--config-file", stack(publicKey)]);
  expect(after.stdout).toContain("signature verified");
});

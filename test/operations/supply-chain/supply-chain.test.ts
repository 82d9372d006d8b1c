import { generateKeyPairSync, randomUUID, sign } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync, zstdCompressSync } from "node:zlib";
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { attachDocuments } from "../../../src/operations/stack/open-engine.ts";
import { supplyChain } from "../../../src/cli/commands/supply-chain.ts";
import { type Descriptor, manifestType, Repository } from "../../../src/oci/repository.ts";
import { attach } from "../../../src/operations/supply-chain/attach.ts";
import { createSbom, readDpkgStatus, sbomType, systemParts } from "../../../src/operations/supply-chain/sbom.ts";
import { signatureProblem, signatureTag, signImage } from "../../../src/operations/supply-chain/signature.ts";
import { attachTo, isDocumented, readSbom, refuseUnsigned } from "../../../src/operations/supply-chain/stack-images.ts";
import { parseConfig } from "../../../src/config/parse.ts";
import { runnableSections } from "../../support/stack-sections.ts";
import { FakeRegistry } from "../../support/fake-registry.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";
import { tarEntries } from "../../../src/oci/tar-entries.ts";
import { packageRoot } from "../../../src/system/paths.ts";
import { signingKeyVariable } from "../../../src/operations/supply-chain/signing-key.ts";

const status = `Package: libc6\nSource: glibc (2.36-9)\nStatus: install ok installed\nArchitecture: amd64\nVersion: 2.36-9+deb12u10\nDescription: C\n more\n\nPackage: gone\nStatus: deinstall ok config-files\nVersion: 1\n`;

function tarOf(files: Readonly<Record<string, string>>): Buffer {
  const parts = Object.entries(files).flatMap(([path, content]) => {
    const header = Buffer.alloc(512);
    header.write(path, 0);
    header.write(`${Buffer.byteLength(content).toString(8).padStart(11, "0")}\0`, 124);
    header.write("0", 156);
    const body = Buffer.alloc(Math.ceil(Buffer.byteLength(content) / 512) * 512);
    body.write(content);
    return [header, body];
  });
  return Buffer.concat([...parts, Buffer.alloc(1024)]);
}

function keyPair() {
  const { privateKey, publicKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  return {
    privateKey: privateKey.export({ type: "pkcs8", format: "pem" }).toString(),
    publicKey: publicKey.export({ type: "spki", format: "pem" }).toString(),
  };
}

describe.each([true, false])("a registry with its referrers API %s", (referrers) => {
  let registry: FakeRegistry;
  let at: Repository;
  let name: string;
  let subject: Descriptor;

  beforeEach(async () => {
    registry = await FakeRegistry.start({ referrers });
    name = `${registry.host}/quorum/app`;
    at = new Repository(registry.host, "quorum/app");
    const config = await at.putBlob("application/vnd.oci.image.config.v1+json", Buffer.from("{}"));
    const lower = await at.putBlob("layer", gzipSync(tarOf({ "var/lib/dpkg/status": "Package: old\nVersion: 1\n" })));
    const files = {
      "var/lib/dpkg/status": status,
      "./usr/local/bin/node": "\0ELF\0node.js/v24.21.0\0more",
      "./usr/lib/os-release": 'PRETTY_NAME="Debian GNU/Linux 12"\nVERSION_ID="12"\nID=debian\n',
    };
    const compress = referrers ? gzipSync : zstdCompressSync;
    const upper = await at.putBlob("layer", compress(tarOf({ ...files, "etc/passwd": "root" })));
    subject = await at.putManifest(
      { schemaVersion: 2, mediaType: manifestType, config, layers: [lower, upper] },
      "dev",
    );
  });

  afterEach(() => {
    registry.stop();
  });

  it("stores an SBOM with the image once, however often it is attached", async () => {
    const document = Buffer.from(JSON.stringify({ bomFormat: "CycloneDX", components: [] }));
    await attach(at, subject, sbomType, document);
    await attach(at, subject, sbomType, document);
    expect((await at.referrers(subject.digest)).map(({ artifactType }) => artifactType)).toEqual([sbomType]);
    expect(await readSbom(at, subject.digest)).toMatchObject({ bomFormat: "CycloneDX" });
  });

  it("lists other documents alongside it", async () => {
    await attach(at, subject, "application/spdx+json", Buffer.from("{}"));
    await attach(at, subject, sbomType, Buffer.from("{}"));
    expect(await at.referrers(subject.digest)).toHaveLength(2);
  });

  it("reads the latest of several SBOMs", async () => {
    for (const version of [1, 2]) await attach(at, subject, sbomType, Buffer.from(JSON.stringify({ version })));
    expect(await readSbom(at, subject.digest)).toEqual({ version: 2 });
  });

  it("lists the system packages of the last layer, and the installed Node", async () => {
    expect(await systemParts(at, subject.digest)).toEqual({
      debian: [{ name: "libc6", version: "2.36-9+deb12u10", architecture: "amd64", source: "glibc@2.36-9" }],
      node: "24.21.0",
      distribution: { id: "debian", version: "12" },
    });
    const layers = [await at.putBlob("layer", tarOf({ "usr/local/bin/node": "#!/bin/sh\n" }))];
    const other = await at.putManifest({ schemaVersion: 2, mediaType: manifestType, layers }, "other");
    expect(await systemParts(at, other.digest)).toEqual({ debian: [], node: undefined });
  });

  it("verifies what was signed, and nothing else", async () => {
    const [key, other] = [keyPair(), keyPair()];
    const verify = (publicKey: string) => signatureProblem(at, name, subject.digest, publicKey);
    expect(await verify(key.publicKey)).toBe("has no signature");
    expect(await signImage(at, name, subject.digest, key.privateKey)).toBe("signed");
    expect(await signImage(at, name, subject.digest, key.privateKey)).toBe("was signed");
    expect(await verify(key.publicKey)).toBeUndefined();
    expect(await verify(other.publicKey)).toMatch(/no signature that matches/);
    await signImage(at, name, subject.digest, other.privateKey);
    expect(await verify(key.publicKey)).toBeUndefined();
    expect(await verify(other.publicKey)).toBeUndefined();
    expect(await signatureProblem(at, `${name}-b`, subject.digest, key.publicKey)).toMatch(
      /is signed as .*\/app, not as/,
    );
  });

  it("accepts cosign 3 signatures, and no other statement as a signature", async () => {
    const [key, other] = [keyPair(), keyPair()];
    const bundleType = "application/vnd.dev.sigstore.bundle.v0.3+json";
    const signedAs = (predicateType: string, digest: string, privateKey: string) => {
      const about = [{ digest: { sha256: digest.replace("sha256:", "") } }];
      const statement = { _type: "https://in-toto.io/Statement/v1", subject: about, predicateType, predicate: {} };
      const payload = JSON.stringify(statement);
      const type = "application/vnd.in-toto+json";
      const signed = `DSSEv1 ${type.length} ${type} ${payload.length} ${payload}`;
      const sig = sign("sha256", Buffer.from(signed), privateKey).toString("base64");
      const dsseEnvelope = {
        payload: Buffer.from(payload).toString("base64"),
        payloadType: type,
        signatures: [{ sig }],
      };
      const bundle = { mediaType: bundleType, verificationMaterial: { publicKey: { hint: "x" } }, dsseEnvelope };
      return attach(at, subject, bundleType, Buffer.from(JSON.stringify(bundle)));
    };
    const signature = "https://sigstore.dev/cosign/sign/v1";
    const verify = () => signatureProblem(at, name, subject.digest, key.publicKey);
    await signedAs("https://cyclonedx.org/bom", subject.digest, key.privateKey);
    expect(await verify()).toBe("has no signature");
    await signedAs(signature, subject.digest, other.privateKey);
    await signedAs(signature, `sha256:${"0".repeat(64)}`, key.privateKey);
    expect(await verify()).toMatch(/no signature that matches/);
    await signedAs(signature, subject.digest, key.privateKey);
    expect(await verify()).toBeUndefined();
  });

  it("rejects a signature copied from another image", async () => {
    const { privateKey, publicKey } = keyPair();
    await signImage(at, name, subject.digest, privateKey);
    const other = await at.putManifest({ schemaVersion: 2, mediaType: manifestType, layers: [] }, "evil");
    const copied = await at.manifest(signatureTag(subject.digest));
    await at.putManifest(copied!.manifest, signatureTag(other.digest));
    expect(await signatureProblem(at, name, other.digest, publicKey)).toMatch(/no signature that matches/);
  });

  it("is not trusted if it returns different bytes", async () => {
    // Data that was read before is not requested again.
    const layers = [await at.putBlob("layer", tarOf({ "etc/new": randomUUID() }))];
    const unseen = await at.putManifest({ schemaVersion: 2, mediaType: manifestType, layers }, "unseen");
    registry.blobs.set(`quorum/app ${layers[0]?.digest}`, Buffer.from("other"));
    await expect(systemParts(at, unseen.digest)).rejects.toThrow(/returned different data.*do not trust it/);
  });

  it("stops an up of an unsigned image if the stack has a key", async () => {
    const { privateKey, publicKey } = keyPair();
    const sections = runnableSections("prod");
    const images = {
      ...sections["images"],
      registry: name.split("/")[0],
      trusted: [name.split("/")[0], "docker.io", "registry.k8s.io"],
    };
    const builds = { app: { context: "app", digest: subject.digest } };
    const config = parseConfig({ ...sections, images: { ...images, builds }, security: { signatures: { publicKey } } });
    const check = () => refuseUnsigned(config, "prod", () => undefined);
    await expect(check()).rejects.toThrow(/quorum:images\.builds\.app\.digest is sha256:.*has no signature/);
    await signImage(at, name, subject.digest, privateKey);
    await check();
  });

  it("is signed without an SBOM if it is not built from npm packages", async () => {
    const { privateKey } = keyPair();
    const image = { key: "app", name, reference: "dev", context: temporaryDirectory(), repository: at };
    expect(await attachTo(image, privateKey)).toMatchObject({ components: undefined, signature: "signed" });
    expect(await at.referrers(subject.digest)).toEqual([]);
    expect(await isDocumented({ ...image, reference: subject.digest }, privateKey)).toBe(true);
  });

  it("gets an SBOM of the app's npm packages and the system packages", async () => {
    const context = join(packageRoot, "app");
    const sbom = await createSbom({ repository: at, name, subject }, context);
    const purls = sbom.components.map(({ purl }) => purl ?? "");
    expect(sbom.specVersion).toBe("1.5");
    expect(sbom.metadata.component).toMatchObject({ type: "container", version: subject.digest });
    // Without the release and the source package, scanners match no known vulnerabilities.
    expect(purls).toContain(
      "pkg:deb/debian/libc6@2.36-9%2Bdeb12u10?arch=amd64&distro=debian-12&upstream=glibc%402.36-9",
    );
    expect(sbom.components).toContainEqual(
      expect.objectContaining({ type: "operating-system", name: "debian", version: "12" }),
    );
    expect(purls).toContain("pkg:generic/node@24.21.0");
    expect(purls.some((purl) => purl.startsWith("pkg:npm/fastify@"))).toBe(true);
    // Build-only dependencies are not in the image.
    expect(purls.some((purl) => purl.startsWith("pkg:npm/typescript@"))).toBe(false);
  });
});

it("up attaches an image's SBOM only once, and signs the image when a key is added later", async () => {
  const registry = await FakeRegistry.start();
  const directory = mkdtempSync(join(tmpdir(), "quorum-key-"));
  try {
    const digest = registry.image("quorum/app", "dev", ["a layer"]);
    const repository = new Repository(registry.host, "quorum/app");
    const context = join(packageRoot, "app");
    const lines: string[] = [];
    const up = () =>
      attachDocuments({ name: `${registry.host}/quorum/app`, digest, context, repository }, (line) => lines.push(line));
    await up();
    await up();
    expect(lines).toEqual([expect.stringMatching(/: SBOM of \d+ components attached, no key$/)]);
    writeFileSync(join(directory, "key.pem"), keyPair().privateKey);
    vi.stubEnv(signingKeyVariable, join(directory, "key.pem"));
    await up();
    await up();
    expect(lines.slice(1)).toEqual([expect.stringMatching(/attached, signed$/)]);
  } finally {
    vi.unstubAllEnvs();
    rmSync(directory, { recursive: true });
    registry.stop();
  }
});

it("a key of another type is rejected", async () => {
  const { privateKey } = generateKeyPairSync("ed25519");
  const pem = privateKey.export({ type: "pkcs8", format: "pem" }).toString();
  await expect(signImage(new Repository("localhost:1", "x"), "localhost:1/x", "sha256:0", pem)).rejects.toThrow(
    /P-256; create one/,
  );
});

it("packages that were removed are not listed", () => {
  expect(readDpkgStatus(status).map(({ name }) => name)).toEqual(["libc6"]);
});

it("long paths in an archive are read completely", async () => {
  const long = `${"a/".repeat(60)}status`;
  const named = Buffer.alloc(512);
  named.write("././@LongLink", 0);
  named.write(`${long.length.toString(8).padStart(11, "0")}\0`, 124);
  named.write("L", 156);
  const content = Buffer.alloc(512);
  content.write(long);
  const tar = Buffer.concat([named, content, tarOf({ "a/short": "x" })]);
  const names: string[] = [];
  for await (const { name } of tarEntries((at, size) => Promise.resolve(tar.subarray(at, at + size)))) names.push(name);
  expect(names).toEqual([long]);
});

it("verify says what it has not checked, instead of ending silently", async () => {
  const bare = await FakeRegistry.start();
  onTestFinished(() => bare.stop());
  const image = `${bare.host}/quorum/shop@${bare.image("quorum/shop", "dev", ["a"])}`;
  const output = async (builds: object) => {
    const file = join(temporaryDirectory(), "stack.yaml");
    const config = {
      "quorum:platform": "shared",
      "quorum:controlPlane": { mode: "existing", context: "none" },
      "quorum:images": { registry: bare.host, builds },
    };
    writeFileSync(file, JSON.stringify({ config }));
    const write = vi.spyOn(process.stdout, "write").mockReturnValue(true);
    const code = await supplyChain(["verify", "--config-file", file]);
    const lines = write.mock.calls.map(([line]) => String(line).trimEnd());
    write.mockRestore();
    return [code, ...lines];
  };
  expect(await output({ shop: { context: "tools/bench/apps/go" } })).toEqual([
    0,
    `${image}: SBOM not checked, as its build context has no package-lock.json`,
    `${image}: signature not checked, as quorum:security.signatures is not set`,
  ]);
  expect(await output({})).toEqual([0, expect.stringContaining("stack dev has no quorum:images.builds")]);
});

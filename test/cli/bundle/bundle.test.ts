import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parse } from "yaml";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { parseConfig } from "../../../src/config/parse.ts";
import { textEntry } from "../../../src/cli/bundle/oci-layout.ts";
import { checkedBlob, findImages, type ImageToBundle } from "../../../src/cli/bundle/bundled-images.ts";
import { bundledManifests, imagesOf } from "../../../src/cli/bundle/bundled-manifests.ts";
import { atSite, byDigest, referencesIn } from "../../../src/cli/bundle/image-references.ts";
import { tarOf, tarSize } from "../../../src/cli/bundle/tar.ts";
import { requiredImages } from "../../../src/cli/bundle/image-sources.ts";
import { writeTar } from "../../../src/cli/bundle/write-tar.ts";
import { runProcess } from "../../../src/system/process.ts";
import { FakeRegistry } from "../../support/fake-registry.ts";
import { runnableSections } from "../../support/stack-sections.ts";

const site = "quorum-registry.invalid";
let directory: string;
beforeEach(() => (directory = mkdtempSync(join(tmpdir(), "air-gap-"))));
afterEach(() => rmSync(directory, { recursive: true, force: true }));

describe("image references", () => {
  it("are found once each with path, tag and digest, and prefixes are ignored", () => {
    const digest = `sha256:${"a".repeat(64)}`;
    const text = `image: ${site}/quorum/app:dev@${digest}\nimage: "${site}/prom/prometheus:v3"\nprefix: ${site}/\nimage: ${site}/prom/prometheus:v3`;
    expect(referencesIn([text])).toEqual([
      { named: `${site}/prom/prometheus:v3`, repository: "prom/prometheus", tag: "v3", digest: undefined },
      { named: `${site}/quorum/app:dev`, repository: "quorum/app", tag: "dev", digest },
    ]);
    const found = `sha256:${"b".repeat(64)}`;
    expect(byDigest(text, new Map([[`${site}/prom/prometheus:v3`, found]]))).toContain(
      `"${site}/prom/prometheus:v3@${found}"`,
    );
  });

  it("use the air-gapped registry instead of the stack's registry and mirror, and trust it", () => {
    const images = {
      registry: "r.example.com/team",
      mirror: "m.example.com",
      trusted: ["r.example.com/team", "ghcr.io/x"],
      builds: { app: { context: "app" } },
      pull: {},
    };
    expect(atSite(images, { app: "sha256:1" })).toEqual({
      registry: site,
      mirror: site,
      trusted: [site, "ghcr.io/x"],
      builds: { app: { context: "app", digest: "sha256:1" } },
    });
  });

  it("are also resolved in a workload with a secret, which must be filled in like a Secret", () => {
    const workload = (value: string) => `kind: Deployment\nimage: ${site}/a:1\nvalue: "${value}"\n`;
    const rendered = new Map([
      ["1.yaml", workload("unset:services.web.env.TOKEN")],
      ["2.yaml", workload("unset:by the user")],
    ]);
    const bundled = bundledManifests(rendered, new Map([[`${site}/a:1`, "sha256:1"]]), ["unset:services"]);
    expect(bundled.map(({ name }) => name)).toEqual(["secrets/1.yaml", "manifests/2.yaml"]);
    expect(bundled[0]?.text).toContain("a:1@sha256:1");
  });

  it("in policies are not bundled", () => {
    const policy = `kind: ValidatingAdmissionPolicy\nspec: ${site}/harbor:v1\n`;
    expect(
      imagesOf(
        new Map([
          ["1.yaml", policy],
          ["2.yaml", `image: ${site}/app:v1`],
        ]),
      ).map(({ named }) => named),
    ).toEqual([`${site}/app:v1`]);
  });
});

it("a Secret without a value is written in plain text to a separate directory", () => {
  const secret = (value: string) =>
    `kind: Secret\nmetadata: {name: s}\ndata: {key: ${Buffer.from(value).toString("base64")}}\n`;
  const made = bundledManifests(
    new Map([
      ["1.yaml", secret("a unset:backup.password")],
      ["2.yaml", secret("set")],
    ]),
    new Map(),
  );
  expect(made.map(({ name }) => name)).toEqual(["secrets/1.yaml", "manifests/2.yaml"]);
  expect(made[0]?.text).toContain('stringData:\n  key: "a unset:backup.password"');
});

it("a string that kubectl would parse as another type stays quoted in such a Secret", () => {
  const stringData = { password: "unset:password", tls: "no" };
  const secret = JSON.stringify({ apiVersion: "v1", kind: "Secret", metadata: { name: "s" }, stringData });
  const [made] = bundledManifests(new Map([["1.yaml", secret]]), new Map());
  expect(parse(made?.text ?? "", { version: "1.1" })).toMatchObject({ stringData });
});

it("control-plane images match the stack's Kubernetes version, or the version is rejected", () => {
  const sections = runnableSections("prod");
  const imagesFor = (kubernetesVersion: string) => {
    const controlPlane = { ...sections["controlPlane"], kubernetesVersion };
    return requiredImages(parseConfig({ ...sections, controlPlane }), []).map(({ named }) => named);
  };
  expect(imagesFor("1.37.2")).toContain(`${site}/kube-apiserver:v1.37.2`);
  expect(() => imagesFor("1.36.4")).toThrow(
    /^quorum:controlPlane\.kubernetesVersion is 1\.36\.4, but data\/images\.yaml has .* of 1\.37\.2; add those that .* prints/,
  );
});

describe("images", () => {
  let registry: FakeRegistry;
  beforeAll(async () => (registry = await FakeRegistry.start()));
  afterAll(() => registry.stop());
  const expected = (from: string, tag: string, digest?: string): ImageToBundle => ({
    named: `${site}/${from}:${tag}`,
    repository: from,
    tag,
    digest,
    host: registry.host,
    from,
  });
  const find = (images: ImageToBundle[], platform = "linux/amd64") => findImages(images, platform);

  it("that are missing are all listed, with the registry that was searched", async () => {
    registry.image("a", "1", ["layer"]);
    await expect(find([expected("a", "1"), expected("b", "2"), expected("c", "3")])).rejects.toThrow(
      `2 of the stack's images are missing; deploy the stack once, which builds or mirrors them, or push them:\n  ${registry.host}/b:2\n  ${registry.host}/c:3`,
    );
  });

  it("for several platforms resolve to the requested platform", async () => {
    const digest = registry.image("many", "amd", ["for amd64"]);
    registry.manifest("many", "1", "application/vnd.oci.image.index.v1+json", {
      manifests: [{ digest, size: 1, mediaType: "m", platform: { os: "linux", architecture: "amd64" } }],
    });
    const [image] = await find([expected("many", "1")]);
    expect(image?.manifest.digest).toBe(digest);
    await expect(find([expected("many", "1")], "linux/arm64")).rejects.toThrow(/many:1 does not support linux\/arm64/);
  });

  it("with a digest mismatch are rejected by name", async () => {
    registry.image("bad", "1", ["what was pushed"]);
    const [image] = await find([expected("bad", "1")]);
    const [, layer] = image?.blobs ?? [];
    registry.blobs.set(`bad ${layer?.digest ?? ""}`, Buffer.from("something else!"));
    const read = async () => {
      if (image && layer) for await (const chunk of checkedBlob(image, layer)) void chunk;
    };
    await expect(read()).rejects.toThrow(
      new RegExp(`image ${registry.host}/bad:1: wrong checksum: a layer has sha256:`),
    );
  });

  it("of an unreachable registry fail with the registry's name", async () => {
    await expect(findImages([{ ...expected("a", "1"), host: "127.0.0.1:1" }], "linux/amd64")).rejects.toThrow(
      /registry 127\.0\.0\.1:1 is unreachable/,
    );
  });
});

describe("an archive", () => {
  const bytes = async (entries: Parameters<typeof tarOf>[0]) => {
    const chunks: Uint8Array[] = [];
    for await (const chunk of tarOf(entries)) chunks.push(chunk);
    return Buffer.concat(chunks);
  };

  it("is readable by tar, and reproducible", async () => {
    const entries = [
      textEntry("a/b.txt", "text"),
      textEntry("run.sh", "#!/bin/sh\n", true),
      textEntry("c", "x".repeat(1024)),
    ];
    const [one, two] = [await bytes(entries), await bytes(entries)];
    expect(one.equals(two)).toBe(true);
    expect(one.length).toBe(tarSize(entries));
    writeFileSync(join(directory, "x.tar"), one);
    const { stdout } = await runProcess("tar", ["-tvf", join(directory, "x.tar")], { env: { TZ: "UTC" } });
    expect(stdout.replaceAll(/ +/g, " ")).toBe(
      "-rw-r--r-- 0/0 4 1970-01-01 00:00 a/b.txt\n-rwxr-xr-x 0/0 10 1970-01-01 00:00 run.sh\n-rw-r--r-- 0/0 1024 1970-01-01 00:00 c\n",
    );
  });

  it.each([
    [3, /has more than 3 bytes, but 3/],
    [9, /has 4 bytes, but 9/],
  ])("is rejected if a file's size differs from the declared size (%i)", async (size, message) => {
    await expect(bytes([{ ...textEntry("a", "text"), size }])).rejects.toThrow(message);
  });

  it("leaves no partial file on failure, and keeps the previous archive", async () => {
    const file = join(directory, "x.tar");
    writeFileSync(file, "earlier");
    await expect(writeTar([{ ...textEntry("a", "text"), size: 9 }], file)).rejects.toThrow(
      /a has 4 bytes, but 9 were expected/,
    );
    expect(readFileSync(file, "utf8")).toBe("earlier");
    expect((await runProcess("ls", [directory])).stdout).toBe("x.tar\n");
  });

  it("is not started without enough disk space", async () => {
    await expect(writeTar([{ ...textEntry("a", ""), size: 8e15 }], join(directory, "x.tar"))).rejects.toThrow(
      /the disk is full: .* needs \d+ MiB, but \d+ MiB are free; free some space/,
    );
  });
});

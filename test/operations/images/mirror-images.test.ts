import { createHash } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { tarOf } from "../../../src/cli/bundle/tar.ts";
import { copyToMirror, type RegistryContext, type ImageToPull } from "../../../src/oci/mirror.ts";
import { LocalImageSources } from "../../../src/local/image-sources.ts";
import { FakeRegistry, user } from "../../support/fake-registry.ts";
import { fakeProgram } from "../../support/fake-program.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";

const registry = async (settings?: Parameters<typeof FakeRegistry.start>[0]) => {
  const started = await FakeRegistry.start(settings);
  onTestFinished(() => started.stop());
  return started;
};

/** A registry that has stopped. */
const gone = async () => {
  const { host, stop } = await registry().then((one) => ({ host: one.host, stop: () => one.stop() }));
  stop();
  return host;
};

/** No Docker daemon responds, unless a test fakes one. */
const noDocker = () => fakeProgram("docker", "exit 1");

const expected = (mirror: { host: string }, from: string, path: string): ImageToPull => ({
  written: path,
  upstream: `${from}/${path}`,
  reference: `${mirror.host}/${path}`,
});

const bring = async (mirror: FakeRegistry, images: readonly ImageToPull[], more: Partial<RegistryContext> = {}) => {
  const lines: string[] = [];
  const problems = await copyToMirror(images, {
    ours: [mirror.host],
    here: new LocalImageSources(),
    credentials: () => undefined,
    log: (line) => lines.push(line),
    ...more,
  });
  return { problems, lines };
};

const list = "application/vnd.oci.image.index.v1+json";
const otherwise = "load it into Docker on this machine, or add an archive of it to quorum:images.archives";

describe("images that the cluster will pull", () => {
  it("are copied from their registry layer by layer, and only once", async () => {
    noDocker();
    const [hub, mirror] = [await registry(), await registry()];
    const digest = hub.image("library/postgres", "18", ["a", "b"]);
    const images = [expected(mirror, hub.host, "library/postgres:18")];
    const { problems, lines } = await bring(mirror, images);
    expect(problems).toEqual([]);
    expect(lines).toEqual([
      expect.stringMatching(/^ {2}image library\/postgres:18 copied from its registry in \d+ s$/),
    ]);
    for (const name of ["18", digest]) expect(mirror.manifests.has(`library/postgres ${name}`)).toBe(true);
    const before = hub.asked.length;
    expect(await bring(mirror, images)).toEqual({ problems: [], lines: [] });
    expect(hub.asked).toHaveLength(before);
  });

  it.each([true, false])(
    "are copied only for the nodes' platform if the mirror allows it (%s)",
    async (partialLists) => {
      noDocker();
      const [hub, mirror] = [await registry(), await registry({ partialLists })];
      const manifests = ["amd64", "arm64"].map((architecture) => ({
        mediaType: "application/vnd.oci.image.manifest.v1+json",
        digest: hub.image("q/tool", architecture, [architecture]),
        size: 1,
        platform: { os: "linux", architecture },
      }));
      const digest = hub.manifest("q/tool", "1", list, { schemaVersion: 2, mediaType: list, manifests });
      const image = expected(mirror, hub.host, `q/tool:1@${digest}`);
      expect((await bring(mirror, [image], { platforms: ["linux/amd64"] })).problems).toEqual([]);
      const has = ({ digest: one }: { digest: string }) => mirror.manifests.has(`q/tool ${one}`);
      expect([...manifests.map(has), has({ digest })]).toEqual([true, !partialLists, true]);

      const other = expected(mirror, hub.host, "q/tool:1");
      mirror.manifests.clear();
      expect((await bring(mirror, [other], { platforms: ["linux/s390x"] })).problems).toEqual([
        `image q/tool:1 cannot be pulled: 1 is for linux/amd64, linux/arm64, not for linux/s390x; ${otherwise}`,
      ]);
    },
  );

  it("that are unavailable do not block others, and are reported in one line per reason", async () => {
    noDocker();
    const [hub, mirror, closed] = [await registry(), await registry(), await registry({ signIn: "basic" })];
    const absent = await gone();
    hub.image("q/good", "1", ["a"]);
    closed.image("q/own", "1", ["a"]);
    const { problems } = await bring(mirror, [
      expected(mirror, absent, "q/a:1"),
      expected(mirror, absent, "q/b:1"),
      expected(mirror, hub.host, "q/typo:1"),
      expected(mirror, closed.host, "q/own:1"),
      expected(mirror, hub.host, "q/good:1"),
    ]);
    expect(problems.sort()).toEqual([
      `image q/own:1 cannot be pulled: registry ${closed.host} answered 401 for q/own:1; sign in with docker login ${closed.host} or quorum:images.pull, or ${otherwise}`,
      `image q/typo:1 cannot be pulled: registry ${hub.host} does not have it; correct its name, or ${otherwise}`,
      `images q/a:1 and q/b:1 cannot be pulled: registry ${absent} cannot be reached (ECONNREFUSED); ${otherwise}`,
    ]);
    expect(mirror.manifests.has("q/good 1")).toBe(true);
    const signedIn = { credentials: (host: string) => (host === closed.host ? user : undefined) };
    expect((await bring(mirror, [expected(mirror, closed.host, "q/own:1")], signedIn)).problems).toEqual([]);
  });

  it("are not confused with other images that have the same path in the mirror", async () => {
    noDocker();
    const [hub, other, mirror] = [await registry(), await registry(), await registry()];
    const images = [hub, other].map((from) => ({
      ...expected(mirror, from.host, "q/app:1"),
      written: `${from.host}/q/app:1`,
    }));
    expect((await bring(mirror, images)).problems).toEqual([
      `image ${other.host}/q/app:1 cannot be pulled: ${hub.host}/q/app:1 has the same path in the mirror, ${mirror.host}/q/app:1; copy one of them to another path, and use that`,
    ]);
  });

  it.each([401, 403] as const)("are copied to a mirror that answers %i for a new repository", async (newRepository) => {
    noDocker();
    const [hub, mirror] = [await registry(), await registry({ newRepository, signIn: "token" })];
    const digest = hub.image("q/web", "1", ["a"]);
    const images = [expected(mirror, hub.host, "q/web:1")];
    expect((await bring(mirror, images)).problems).toEqual([
      `image q/web:1 cannot be pulled: registry ${mirror.host} answered 401 for q/web; sign in with docker login ${mirror.host} or quorum:images.pull, as a user who can push there`,
    ]);
    expect((await bring(mirror, images, { credentials: () => user })).problems).toEqual([]);
    expect(mirror.manifests.has(`q/web ${digest}`)).toBe(true);
  });

  it("are named if the stack's own registry cannot be asked for them", async () => {
    noDocker();
    const [closed, away] = [await registry({ signIn: "basic" }), { host: await gone() }];
    const images = [expected(closed, closed.host, "q/own:1"), expected(away, closed.host, "q/web:1")];
    const { problems, lines } = await bring(closed, images, { ours: [closed.host, away.host] });
    expect([problems, ...lines.sort()]).toEqual([
      [],
      `  image q/own:1 was neither checked nor copied: registry ${closed.host} answered 401`,
      `  image q/web:1 was neither checked nor copied: registry ${away.host} cannot be reached (ECONNREFUSED)`,
    ]);
  });

  it("are only checked in a read-only registry, and left to the nodes if this machine cannot check", async () => {
    noDocker();
    const [hub, closed] = [await registry(), await registry({ signIn: "basic" })];
    hub.image("q/good", "1", ["a"]);
    const images = [hub, { host: await gone() }, closed].flatMap((at) =>
      ["q/good:1", "q/typo:1"].map((path) => expected(at, at.host, path)),
    );
    expect((await bring(hub, images, { ours: [] })).problems).toEqual([
      `image q/typo:1 cannot be pulled: registry ${hub.host} does not have it; correct its name`,
    ]);
  });
});

describe("a local image", () => {
  const sha = (text: string) => `sha256:${createHash("sha256").update(text).digest("hex")}`;
  const archive = async (files: Record<string, string>) => {
    const entries = Object.entries(files).map(([name, text]) => ({
      name,
      size: Buffer.byteLength(text),
      content: () => [Buffer.from(text)],
    }));
    const chunks: Uint8Array[] = [];
    for await (const chunk of tarOf(entries)) chunks.push(chunk);
    const file = join(temporaryDirectory(), "image.tar");
    writeFileSync(file, Buffer.concat(chunks));
    return file;
  };
  const config = JSON.stringify({ rootfs: { type: "layers", diff_ids: [sha("layer")] } });
  /** The format of `docker save` before Docker 25. */
  const saved = () =>
    archive({
      "abc.json": config,
      "def/layer.tar": "layer",
      "manifest.json": JSON.stringify([{ Config: "abc.json", RepoTags: ["q/own:1"], Layers: ["def/layer.tar"] }]),
    });
  const layout = async () => {
    const part = (mediaType: string, text: string) => ({ mediaType, digest: sha(text), size: text.length });
    const manifest = JSON.stringify({ schemaVersion: 2, config: part("c", config), layers: [part("l", "layer")] });
    const annotations = { "org.opencontainers.image.ref.name": "docker.io/q/own:1" };
    const manifests = [{ ...part("application/vnd.oci.image.manifest.v1+json", manifest), annotations }];
    return archive({
      "index.json": JSON.stringify({ schemaVersion: 2, manifests }),
      ...Object.fromEntries([config, "layer", manifest].map((text) => [`blobs/${sha(text).replace(":", "/")}`, text])),
    });
  };
  const arrived = (mirror: FakeRegistry) => mirror.blobs.get(`q/own ${sha("layer")}`)?.toString();
  const image = (mirror: FakeRegistry) => expected(mirror, "docker.io", "q/own:1");

  it.each([
    ["an archive that Docker saved", saved],
    ["an archive of the OCI layout", layout],
  ])("in %s is copied from there", async (_, make) => {
    noDocker();
    const mirror = await registry();
    const { problems, lines } = await bring(mirror, [image(mirror)], { here: new LocalImageSources([await make()]) });
    expect(problems).toEqual([]);
    expect(lines[0]).toMatch(/image q\/own:1 copied from this machine/);
    expect(arrived(mirror)).toBe("layer");
  });

  it("in Docker is copied from there", async () => {
    const file = await saved();
    const mirror = await registry();
    fakeProgram("docker", `case "$1 $2" in "image ls") echo q/own:1;; "save --output") cp ${file} "$3";; esac`);
    expect((await bring(mirror, [image(mirror)])).problems).toEqual([]);
    expect(arrived(mirror)).toBe("layer");
  });

  it("in a missing archive fails with its key", async () => {
    noDocker();
    const mirror = await registry();
    const { problems } = await bring(mirror, [image(mirror)], { here: new LocalImageSources(["/nowhere/a.tar"]) });
    expect(problems).toEqual([
      "image q/own:1 cannot be pulled: quorum:images.archives contains /nowhere/a.tar, which does not exist; copy it there or remove it",
    ]);
  });

  it("in a damaged archive fails with the file name", async () => {
    noDocker();
    const file = join(temporaryDirectory(), "x.tar");
    const mirror = await registry();
    writeFileSync(file, "x".repeat(2000));
    const { problems } = await bring(mirror, [image(mirror)], { here: new LocalImageSources([file]) });
    expect(problems).toEqual([
      `image q/own:1 cannot be pulled: ${file} is not a tar archive; use one of docker save or skopeo`,
    ]);
  });
});

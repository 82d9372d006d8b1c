import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { imageFacts, userNumber } from "../../src/import/images/image-facts.ts";
import { readImages } from "../../src/import/images/read-images.ts";
import { Repository } from "../../src/oci/repository.ts";
import { FakeRegistry } from "../support/fake-registry.ts";
import { temporaryDirectory } from "../support/temporary-files.ts";
import { publicImages, putImage } from "./public-images.ts";

let registry: FakeRegistry;
beforeAll(async () => void (registry = await FakeRegistry.start()));
afterAll(() => registry.stop());

const open = (_registry: string, path: string) => Promise.resolve(new Repository(registry.host, path));
const read = (image: string, more: Parameters<typeof readImages>[1] = {}) =>
  readImages([{ image, users: [] }], { open, cache: temporaryDirectory(), ...more });

it("finds the user and the ports of every public image", async () => {
  const all = publicImages();
  for (const [image, configured] of all) await putImage(registry, image, configured);
  const { facts, problems } = await readImages(
    [...all.keys()].map((image) => ({ image, users: [] })),
    { open, cache: temporaryDirectory() },
  );
  expect(problems).toEqual([]);
  expect([...facts.values()].filter(({ user }) => user === undefined)).toEqual([]);
  expect(facts.get("odoo:18")).toMatchObject({ user: "100:101", volumes: ["/mnt/extra-addons", "/var/lib/odoo"] });
  expect(facts.get("jc21/nginx-proxy-manager:2")?.ports[0]).toEqual({ number: 80, protocol: "TCP" });
  expect(facts.get("jenkins/jenkins:lts")?.ports[0]?.number).toBe(8080);
});

it("requests only the digest on a second read", async () => {
  await putImage(registry, "example/again:1", { User: "5" });
  const cache = temporaryDirectory();
  await read("example/again:1", { cache });
  const before = registry.asked.length;
  const { facts, digests } = await read("example/again:1", { cache });
  expect(registry.asked.slice(before)).toEqual([expect.stringMatching(/^HEAD /)]);
  expect([facts.get("example/again:1")?.user, digests.size]).toEqual(["5", 1]);
});

it("selects the platform of the nodes, and reports one that is missing", async () => {
  const one = async (architecture: string, user: string) => ({
    digest: await registry.configuredImage("example/two", architecture, { config: { User: user } }),
    size: 1,
    mediaType: "application/vnd.oci.image.manifest.v1+json",
    platform: { os: architecture === "unknown" ? "unknown" : "linux", architecture },
  });
  const manifests = [await one("unknown", "1:1"), await one("amd64", "2:2"), await one("arm64", "3:3")];
  registry.manifest("example/two", "1", "application/vnd.oci.image.index.v1+json", { schemaVersion: 2, manifests });
  const users = async (platform: string) => {
    const { facts, problems } = await read("example/two:1", { platforms: [platform] });
    return [facts.get("example/two:1")?.user, ...problems];
  };
  expect(await users("linux/arm64")).toEqual(["3"]);
  expect(await users("linux/riscv64")).toEqual([
    "2",
    "example/two:1 supports linux/amd64, linux/arm64, but the cluster's nodes are linux/riscv64; choose another image",
  ]);
});

describe("an image that cannot be read", () => {
  const expected = ["ghcr.io/x/a:1", "ghcr.io/x/b:1"].map((image) => ({ image, users: [] }));

  it("is reported once per registry, with how to sign in", async () => {
    const closed = await FakeRegistry.start({ signIn: "basic" });
    const opened = (_registry: string, path: string) => Promise.resolve(new Repository(closed.host, path));
    const { facts, problems } = await readImages(expected, { open: opened, cache: temporaryDirectory() });
    closed.stop();
    expect(facts.size).toBe(0);
    expect(problems).toEqual([
      "ghcr.io answered 401 for 2 images: their users and ports are unknown; docker login ghcr.io, delete the stack file and run new again",
    ]);
  });

  it("does not wait for a rate-limited registry", async () => {
    const busy = await FakeRegistry.start({ busy: 100 });
    const opened = (_registry: string, path: string) =>
      Promise.resolve(new Repository(busy.host, path, undefined, { tries: 1 }));
    const { problems } = await readImages(expected, { open: opened, cache: temporaryDirectory() });
    busy.stop();
    expect(problems).toEqual([expect.stringMatching(/^ghcr.io answered 429 for 2 images/)]);
    expect(busy.asked).toHaveLength(2);
  });

  it("is read from the mirror, or from Docker", async () => {
    await putImage(registry, "x/a:1", { User: "7" });
    const onMirror = (host: string, path: string) =>
      host === "localhost:5000" ? open(host, path) : Promise.reject(new Error("(ENOTFOUND)"));
    const here = (image: string) =>
      Promise.resolve(
        image === "ghcr.io/x/b:1" ? { config: { User: "8" }, history: [], layers: [], platforms: [] } : undefined,
      );
    const { facts, digests, problems } = await readImages(expected, {
      open: onMirror,
      mirror: "localhost:5000",
      here,
      cache: temporaryDirectory(),
    });
    expect([...facts].map(([, { user }]) => user)).toEqual(["7", "8"]);
    expect([digests.size, problems]).toEqual([0, []]);
  });

  it("takes an image for one of this machine only if its registry says that it has none", async () => {
    const here = () => Promise.resolve({ config: {}, history: [], layers: [], platforms: [] });
    const localOf = async (from: typeof open) =>
      (await readImages([{ image: "only-here:1", users: [] }], { open: from, here, cache: temporaryDirectory() }))
        .local;
    expect(await localOf(open)).toEqual(new Set(["only-here:1"]));
    expect(await localOf(() => Promise.reject(new Error("(ENOTFOUND)")))).toEqual(new Set());
  });
});

describe("the user of an image", () => {
  const files = {
    passwd: "root:x:0:0::/root:/bin/sh\napp:x:1234:1234::/app:/bin/sh\nweb:x:33:34::/:\n",
    group: "root:x:0:\nstaff:x:50:\n",
  };

  it.each([
    ["", "root"],
    ["0", "root"],
    ["root:root", "root"],
    ["app", "1234"],
    ["web", "33:34"],
    ["web:staff", "33:50"],
    ["app:0", "1234:0"],
    ["1000:1000", "1000"],
    ["1234", "1234"],
    // As in Docker, the group is root where the user is not listed.
    ["1001", "1001:0"],
    ["nobody", "65534"],
    ["someone", undefined],
  ])("%s is %s", (user, number) => expect(userNumber(user, files)).toBe(number));

  it("uses its UID as the group if the image lists no users", () => expect(userNumber("65532", {})).toBe("65532"));
});

it("values that a stack file does not support count as unknown", () => {
  const config = { ExposedPorts: { "0/tcp": {}, "8080/tcp": {}, "53/udp": {} }, Volumes: { data: {}, "/data/": {} } };
  const { ports, volumes } = imageFacts({ config, history: [] });
  expect(ports).toEqual([
    { number: 8080, protocol: "TCP" },
    { number: 53, protocol: "UDP" },
  ]);
  expect(volumes).toEqual(["/data"]);
});

it("file capabilities are found in the history", () => {
  const history = [{ created_by: "RUN /bin/sh -c setcap cap_net_raw+ep /bin/ping # buildkit" }];
  expect(imageFacts({ config: {}, history }).capabilities).toEqual(["cap_net_raw"]);
});

it.each([
  ["COPY ./nginx.conf /tmp/nginx.conf # buildkit", true],
  ["/bin/sh -c #(nop) ADD file:abc in /tmp/ ", true],
  ["COPY /tmp/build /app # buildkit", false],
  ["RUN /bin/sh -c rm -rf /tmp", false],
])("files in /tmp are found in the history: %s", (by, expected) => {
  expect(imageFacts({ config: {}, history: [{ created_by: by }] }).hasFilesInTmp).toBe(expected);
});

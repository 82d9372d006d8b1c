import { writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { describe, expect, it, onTestFinished, test } from "vitest";
import { type RegistryCredentials, dockerCredentials, identityUser } from "../../src/oci/credentials.ts";
import { parseReference, registryUrl } from "../../src/oci/reference.ts";
import { describeBlob, manifestType, Repository } from "../../src/oci/repository.ts";
import { attach } from "../../src/operations/supply-chain/attach.ts";
import { FakeRegistry, identityToken, user } from "../support/fake-registry.ts";
import { failureOf } from "../support/failure.ts";
import { fakeProgram } from "../support/fake-program.ts";
import { temporaryDirectory } from "../support/temporary-files.ts";

describe("an image's name", () => {
  test.each([
    ["localhost:5000/quorum/app:dev", "localhost:5000", "quorum/app", "dev"],
    ["registry.example.com/app", "registry.example.com", "app", "latest"],
    ["library/node:24", "docker.io", "library/node", "24"],
    ["node", "docker.io", "library/node", "latest"],
  ])("%s", (name, host, repository, tag) => expect(parseReference(name)).toEqual({ registry: host, repository, tag }));

  test("that is invalid is rejected with the correct format", () =>
    expect(() => parseReference("localhost:5000/Quorum/app:dev")).toThrow(
      "imageName is localhost:5000/Quorum/app:dev, but it must be a registry, a path in lower case and a tag; write it like registry.example.com/team/app:1",
    ));

  test.each([
    ["localhost:5000", "http://localhost:5000"],
    ["127.0.0.1:1", "http://127.0.0.1:1"],
    ["registry.example.com", "https://registry.example.com"],
    ["localhost.example.com", "https://localhost.example.com"],
    ["docker.io", "https://registry-1.docker.io"],
  ])("at %s is requested from %s", (host, url) => expect(registryUrl(host)).toBe(url));
});

describe("a registry that requires authentication", () => {
  const identity: RegistryCredentials = { username: identityUser, password: identityToken };
  const started = async (signIn: "basic" | "token") => {
    const registry = await FakeRegistry.start({ signIn });
    onTestFinished(() => registry.stop());
    registry.image("q/app", "1", ["layer"]);
    return registry;
  };

  it.each([
    ["a password", "basic", user],
    ["a token", "token", user],
    ["a token obtained with an identity token", "token", identity],
  ] as const)("%s can read, and then write", async (_, signIn, credentials) => {
    const registry = await started(signIn);
    const at = new Repository(registry.host, "q/app", credentials);
    expect(await at.find("1")).toMatchObject({ state: "found" });
    const image = await at.manifest("1");
    expect((await at.blob(image?.manifest.layers?.[0]?.digest ?? "")).toString()).toBe("layer");
    const config = await at.putBlob("text/plain", Buffer.from("new"));
    await at.putManifest({ schemaVersion: 2, mediaType: manifestType, config, layers: [config] }, "2");
    expect((await at.manifest("2"))?.manifest.layers).toEqual([config]);
  });

  it("issues a token per scope, which is requested only once", async () => {
    const registry = await started("token");
    const at = new Repository(registry.host, "q/app", user);
    for (const tag of ["1", "2"]) await at.find(tag);
    const basic = `Basic ${Buffer.from("me:a:b").toString("base64")}`;
    expect(registry.asked).toEqual([
      `HEAD /v2/q/app/manifests/1 ${basic}`,
      `GET /token ${basic}`,
      "HEAD /v2/q/app/manifests/1 Bearer repository:q/app:pull",
      "HEAD /v2/q/app/manifests/2 Bearer repository:q/app:pull",
    ]);
  });

  it.each(["basic", "token"] as const)(
    "with %s authentication rejects other users, and explains how to sign in",
    async (signIn) => {
      const { host } = await started(signIn);
      for (const credentials of [undefined, { ...user, password: "wrong" }]) {
        const at = new Repository(host, "q/app", credentials);
        expect(await at.find("1")).toEqual({ state: "refused", status: 401 });
        await expect(at.manifest("1")).rejects.toThrow(
          `registry ${host} answered 401 for q/app:1; sign in with docker login ${host}, or set quorum:images.builds.<name>.credentials`,
        );
      }
    },
  );
});

describe("a registry that responds with status", () => {
  const at = async (status: number, body = "") => {
    const server = createServer((_request, response) => void response.writeHead(status).end(body));
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    onTestFinished(() => new Promise<void>((resolve) => void server.close(() => resolve())));
    const host = `localhost:${(server.address() as AddressInfo).port}`;
    return { host, repository: new Repository(host, "a") };
  };

  test.each([
    [404, { state: "absent" }],
    [403, { state: "refused", status: 403 }],
  ])("%i", async (status, expected) => {
    expect(await (await at(status)).repository.find("1")).toEqual(expected);
  });

  const bytes = Buffer.from("{}");
  const manifest = { bytes, descriptor: describeBlob(manifestType, bytes) };

  test("400 is reported with its reason, by which a build recognizes an immutable tag", async () => {
    const errors = [{ code: "TAG_INVALID", message: "the tag is immutable" }];
    const { host, repository } = await at(400, JSON.stringify({ errors }));
    expect(await failureOf(() => repository.putFound(manifest, "1"))).toBe(
      `registry ${host} answered 400 for a:1; it says "the tag is immutable"`,
    );
  });

  test("405 declines an offered manifest", async () => {
    expect(await (await at(405)).repository.offerManifest(manifest, "1")).toBe(false);
  });

  test("500 is reported", async () => {
    const { host, repository } = await at(500);
    expect(await failureOf(() => repository.find("1"))).toBe(
      `registry ${host} answered 500 for a:1; check the registry's log`,
    );
  });
});

it.each([false, true, "in pages", "not acceptable", "page for people"] as const)(
  "lists all referrers of an image (referrers API: %s)",
  async (referrers) => {
    const registry = await FakeRegistry.start({ referrers });
    onTestFinished(() => registry.stop());
    registry.image("q/app", "1", ["layer"]);
    const at = new Repository(registry.host, "q/app");
    const subject = (await at.manifest("1"))?.descriptor;
    if (subject === undefined) throw new Error("the image is not there");
    const attached: string[] = [];
    for (const text of ["a", "b", "c"]) attached.push((await attach(at, subject, "text/x", Buffer.from(text))).digest);
    expect((await at.referrers(subject.digest)).map(({ digest }) => digest).sort()).toEqual(attached.sort());
  },
);

describe("a rate-limited registry", () => {
  const started = async (busy: number) => {
    const registry = await FakeRegistry.start({ busy });
    onTestFinished(() => registry.stop());
    return new Repository(registry.host, "q/app");
  };

  it("is retried after the requested delay, with the full request body", async () => {
    const at = await started(2);
    const blob = await at.putBlob("text/plain", Buffer.from("a layer"));
    expect((await at.blob(blob.digest)).toString()).toBe("a layer");
  });

  it("eventually fails, with a fix", async () =>
    expect(await failureOf(async () => (await started(99)).find("1"))).toMatch(
      /answered 429 for q\/app:1; rate limit exceeded; wait, or sign in with docker login/,
    ));
});

it("a manifest that does not match its digest is rejected", async () => {
  const registry = await FakeRegistry.start();
  onTestFinished(() => registry.stop());
  const digest = registry.image("q/app", "1", ["layer"]);
  registry.manifests.set(`q/app ${digest}`, { type: manifestType, content: Buffer.from("{}") });
  await expect(new Repository(registry.host, "q/app").manifest(digest)).rejects.toThrow(
    /returned a manifest of sha256:\w+ for q\/app@sha256:\w+; do not trust it/,
  );
});

describe("the credentials of docker login", () => {
  const keep = (config: object) => {
    const directory = temporaryDirectory();
    writeFileSync(join(directory, "config.json"), JSON.stringify(config));
    return directory;
  };

  it("are read from Docker's config file, even with a colon in the password", () => {
    const directory = keep({ auths: { "r.example.com": { auth: Buffer.from("me:a:b").toString("base64") } } });
    expect(dockerCredentials("r.example.com", directory)).toEqual({ username: "me", password: "a:b" });
    expect(dockerCredentials("other.example.com", directory)).toBeUndefined();
  });

  it("are absent without a Docker config file", () => {
    expect(dockerCredentials("r.example.com", temporaryDirectory())).toBeUndefined();
  });

  it("can be a token", () => {
    const auth = Buffer.from("0000:").toString("base64");
    const directory = keep({ auths: { "x.azurecr.io": { auth, identitytoken: "t" } } });
    expect(dockerCredentials("x.azurecr.io", directory)).toEqual({ username: identityUser, password: "t" });
  });

  it("come from Docker's credential helper, for one registry or for all", () => {
    const output = '{\\"ServerURL\\":\\"$server\\",\\"Username\\":\\"$server\\",\\"Secret\\":\\"s\\"}';
    fakeProgram("docker-credential-one", `read server; echo "${output}"`);
    const one = keep({ credHelpers: { "r.example.com": "one" }, credsStore: "missing" });
    expect(dockerCredentials("r.example.com", one)).toEqual({ username: "r.example.com", password: "s" });
    expect(dockerCredentials("other.example.com", one)).toBeUndefined();
    const all = keep({ credsStore: "one" });
    expect(dockerCredentials("docker.io", all)).toEqual({ username: "https://index.docker.io/v1/", password: "s" });
  });

  it("are absent if the credential helper has none", () => {
    fakeProgram("docker-credential-none", "echo credentials not found in native keychain; exit 1");
    expect(dockerCredentials("r.example.com", keep({ credsStore: "none" }))).toBeUndefined();
  });
});

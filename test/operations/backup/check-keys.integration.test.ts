import { createHash } from "node:crypto";
import { once } from "node:events";
import { readdirSync, readFileSync } from "node:fs";
import { createServer, type RequestListener, type Server } from "node:http";
import { createServer as createTlsServer } from "node:https";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { parseConfig } from "../../../src/config/parse.ts";
import { checkArchiveKey, checkVolumeKey } from "../../../src/operations/backup/check-keys.ts";
import type { VolumeBackupPlan } from "../../../src/plan/platform/index.ts";
import { mapValues } from "../../../src/plan/util/index.ts";
import { run } from "../../../src/system/run.ts";
import { fakeClient } from "../../support/fake-api/client.ts";
import { ok } from "../../support/fake-api/requests.ts";
import { isMissing } from "../../support/missing-program.ts";
import { stackSections } from "../../support/stack-sections.ts";
import { guidePolicy, serveBucket, serveRest, versitygw, withoutDeletion } from "../../support/stores.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";

const config = parseConfig(stackSections("dev"));
const destroys = /^warning: the key of quorum:backup can destroy the backups/;
const refused = "the key of quorum:backup could not destroy a test file beside the backups";

function clusterWith(values: Record<string, string>) {
  const secret = {
    apiVersion: "v1",
    kind: "Secret",
    metadata: { name: "a" },
    data: mapValues(values, (text) => btoa(text)),
  };
  const kubectl = fakeClient(() => ok(secret));
  return { config, kubectl, options: { stack: "prod" } };
}

/** What quorum says about a repository, with the variables of an account. */
async function check(repository: string, variables: Record<string, string> = {}, more: object = {}): Promise<string> {
  const environment = Object.fromEntries(Object.entries(variables).map(([name, value]) => [`env.${name}`, value]));
  const cluster = clusterWith({ "repository.db-data": `${repository}/prod.db-data`, ...environment, ...more });
  const lines: string[] = [];
  await checkVolumeKey(cluster, { claim: "db-data", place: "apps" } as VolumeBackupPlan, (line) => lines.push(line));
  return lines.join("\n");
}

const versioning = (status: string): string =>
  `<VersioningConfiguration><Status>${status}</Status></VersioningConfiguration>`;

describe.skipIf(isMissing(versitygw))("a key of a bucket", () => {
  async function bucketWith(status?: string, policy = guidePolicy()) {
    const bucket = await serveBucket(policy);
    if (status !== undefined) await bucket.request("owner", "PUT", "quorum-prod?versioning=", versioning(status));
    await bucket.request("owner", "PUT", "quorum-prod/volumes/prod.db-data/config", "a backup");
    return {
      ...bucket,
      check: (account: "owner" | "server", more: Record<string, string> = {}, path: string = "quorum-prod/volumes") =>
        check(`s3:${bucket.url}/${path}`, { ...bucket.variablesOf(account), ...more }),
      /** A name for each version and delete marker. */
      files: async () => (await bucket.request("owner", "GET", "quorum-prod?versions=")).match(/(?<=<Key>)[^<]+/g),
    };
  }

  it("with all rights deletes versions, and leaves nothing", async () => {
    const bucket = await bucketWith("Enabled");
    expect(await bucket.check("owner")).toMatch(/^warning: .* can destroy .* deny it s3:DeleteObjectVersion/);
    expect(await bucket.files()).toEqual(["volumes/prod.db-data/config"]);
  });

  it("with the guide's policy is refused, until versioning is suspended", async () => {
    const bucket = await bucketWith("Enabled");
    expect([await bucket.check("server"), await bucket.check("server")]).toEqual([refused, refused]);
    expect(new Set(await bucket.files())).toEqual(new Set(["volumes/prod.db-data/config", "volumes/quorum-key-test"]));
    await bucket.request("owner", "PUT", "quorum-prod?versioning=", versioning("Suspended"));
    expect(await bucket.check("server")).toMatch(/^warning: .* turn on versioning/);
    expect(await bucket.request("owner", "GET", "quorum-prod/volumes/prod.db-data/config")).toBe("a backup");
  });

  it.each([
    ["deletes", guidePolicy()],
    ["only overwrites", withoutDeletion()],
  ])("without versions destroys files if it %s", async (_, policy) => {
    const bucket = await bucketWith(undefined, policy);
    expect(await bucket.check("server")).toMatch(/^warning: .* can destroy .* turn on versioning/);
  });

  it.each([
    ["COMPLIANCE", refused],
    ["GOVERNANCE", expect.stringMatching(destroys)],
  ])("with all rights, under an object lock for %s", async (mode, expected) => {
    const bucket = await bucketWith();
    await bucket.request("owner", "PUT", "locked", "", ["x-amz-bucket-object-lock-enabled: true"]);
    const rule = `<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled><Rule><DefaultRetention><Mode>${mode}</Mode><Days>1</Days></DefaultRetention></Rule></ObjectLockConfiguration>`;
    const checksum = `content-md5: ${createHash("md5").update(rule).digest("base64")}`;
    await bucket.request("owner", "PUT", "locked?object-lock=", rule, [checksum]);
    const Statement = [
      { Effect: "Allow", Principal: "*", Action: "s3:*", Resource: ["arn:aws:s3:::locked", "arn:aws:s3:::locked/*"] },
    ];
    await bucket.request("owner", "PUT", "locked?policy=", JSON.stringify({ Version: "2012-10-17", Statement }));
    expect([await bucket.check("server", {}, "locked"), await bucket.check("server", {}, "locked")]).toEqual([
      expected,
      expected,
    ]);
  });

  it("is tried in a directory with any name, and in the bucket's own region", async () => {
    const bucket = await bucketWith("Enabled");
    expect(await bucket.check("server", { AWS_DEFAULT_REGION: "eu-west-1" }, "quorum-prod/a+b(é)")).toBe(refused);
  });

  it("that the store rejects from this machine has an unknown result, which does not show it", async () => {
    const bucket = await bucketWith("Enabled");
    const said = await bucket.check("server", { AWS_SECRET_ACCESS_KEY: "wrong-secret" });
    expect(said).toMatch(
      /^warning: it is unknown .*\(PUT was answered with 403\); run npx quorum backup check --stack prod/,
    );
    expect(said).not.toContain("wrong-secret");
  });

  it("of etcd's archives is tried too", async () => {
    const bucket = await bucketWith("Enabled");
    const s3 = { endpoint: bucket.url, bucket: "quorum-prod", prefix: "etcd", region: "us-east-1" };
    const { controlPlane } = config;
    if (controlPlane.mode !== "kubeadm") expect.fail();
    const etcd = { ...controlPlane.etcd, backup: { ...controlPlane.etcd.backup, store: { s3 } } };
    const own = { ...config, controlPlane: { ...controlPlane, etcd } } as typeof config;
    const lines: string[] = [];
    for (const key of ["owner", "server"])
      await checkArchiveKey({ ...clusterWith({ accessKeyId: key, secretAccessKey: key }), config: own }, (line) =>
        lines.push(line),
      );
    expect(lines).toEqual([
      expect.stringMatching(/^warning: the key of quorum:controlPlane.etcd.backup can destroy/),
      expect.stringContaining("could not destroy"),
    ]);
    expect(await bucket.files()).toContain("etcd/quorum-key-test");
  });
});

it.skipIf(isMissing("rclone"))("a REST server must be append-only", async () => {
  const [open, appendOnly] = [temporaryDirectory(), temporaryDirectory()];
  const login = ["--user", "shop", "--pass", "p@ss"];
  expect(await check((await serveRest(open, ...login)).replace("//", "//shop:p%40ss@"))).toMatch(destroys);
  const repository = await serveRest(appendOnly, "--append-only", ...login);
  const variables = { RESTIC_REST_USERNAME: "shop", RESTIC_REST_PASSWORD: "p@ss" };
  expect([await check(repository, variables), await check(repository, variables)]).toEqual([refused, refused]);
  expect([open, appendOnly].map((path) => readdirSync(join(path, "quorum-key-test/keys")).length)).toEqual([0, 1]);
  expect(await check(repository)).toMatch(/^warning: it is unknown .*401/);
});

describe("a store that is simulated", () => {
  const key = { AWS_ACCESS_KEY_ID: "a", AWS_SECRET_ACCESS_KEY: "b" };

  async function addressOf(server: Server): Promise<string> {
    await once(server.listen(0, "127.0.0.1"), "listening");
    onTestFinished(() => void server.close().closeAllConnections());
    return `127.0.0.1:${(server.address() as AddressInfo).port}`;
  }

  /** It names versions, but keeps none. */
  const withoutVersions = (isLocked: boolean): RequestListener => {
    let exists = false;
    return ({ method, url = "" }, response) => {
      const status = url.includes("versionId") ? 501 : isLocked && exists && method !== "HEAD" ? 409 : 200;
      exists = true;
      response.writeHead(status, { "x-amz-version-id": "7e" }).end();
    };
  };

  it("with a lock instead of versions refuses, also the second time", async () => {
    const repository = `s3:http://${await addressOf(createServer(withoutVersions(true)))}/shop`;
    expect([await check(repository, key), await check(repository, key)]).toEqual([refused, refused]);
  });

  it("is trusted by the stack's CA, at a location without a scheme", async () => {
    const [keyFile, certificate] = [join(temporaryDirectory(), "key"), join(temporaryDirectory(), "crt")];
    const request = "req -x509 -newkey ed25519 -nodes -subj /CN=store -addext subjectAltName=IP:127.0.0.1";
    await run("openssl", [...request.split(" "), "-keyout", keyFile, "-out", certificate]);
    const tls = { key: readFileSync(keyFile), cert: readFileSync(certificate, "utf8") };
    const repository = `s3:${await addressOf(createTlsServer(tls, withoutVersions(false)))}/shop`;
    expect(await check(repository, key, { "ca.crt": tls.cert })).toMatch(destroys);
  });

  it("and does not answer holds a command up for one timeout", async () => {
    expect(await check(`s3:http://${await addressOf(createServer())}/shop`, key)).toContain("(no answer within 20 s)");
  });

  it("is not asked without a key or a bucket, or with another protocol", async () => {
    const address = await addressOf(createServer(() => expect.fail()));
    for (const said of [
      await check(`s3:http://${address}/shop`),
      await check(`s3:http://${address}`, key),
      await check("azure:shop:"),
    ])
      expect(said).toMatch(/^it is unknown whether the key of quorum:backup can destroy the backups, as /);
  });
});

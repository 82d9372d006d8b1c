import { existsSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";
import { expect, test, vi } from "vitest";
import { type ApiHandler, forbidden } from "../../support/fake-api/requests.ts";
import { fakeProgram } from "../../support/fake-program.ts";
import { installedCopy, sourceCopy } from "../../support/installed-copy.ts";
import { fakeKubectl } from "../../support/fake-api/cluster.ts";
import { fakeSsh } from "../../support/served-programs.ts";
import type { StoredObject } from "../../support/stored-cluster.ts";

vi.setConfig({ testTimeout: 120_000 });
const runInClone = installedCopy();
const runSources = sourceCopy();
const image = `busybox@sha256:${"a".repeat(64)}`;
const existing = "{ mode: existing, context: test, kubeconfig: own.kubeconfig }";
const file = `config:
  quorum:edition: 3
  quorum:platform: shared
  quorum:services:
    web:
      image: ${image}
      port: 8080
      replicas: 1
      env: { VERSION: two, STORE_URL: "http://store:8200/private-path" }
    store: { image: "${image}", port: 8200 }
  quorum:controlPlane: ${existing}
  quorum:monitoring: { prometheus: { enabled: false } }
`;
const misspelt = file.replace("replicas:", "replica:");
const halfEdited = file.replace("replicas: 1", 'args: ["--port');

const run = (line: string, text: string, env = {}, runner = runInClone) =>
  runner(line, { "Pulumi.live.yaml": text, "cluster.live.yaml": "format: 1\n", "own.kubeconfig": "{}" }, env);

/** The cluster after two releases, which are deployed only once. */
let objects: readonly StoredObject[] | undefined;

/** @param intercept answers the requests after those releases */
async function deployed(intercept?: ApiHandler) {
  const { cluster, writes } = await fakeKubectl((request) => objects && intercept?.(request));
  for (const text of objects === undefined ? [file.replace("two", "one"), file] : [])
    expect((await run("up", text)).text).toMatch(/release \d is deployed/);
  cluster.put(...(objects ??= cluster.objects));
  writes.length = 0;
  const release = objects.find(({ metadata }) => /^quorum-release-.*\.2$/.test(metadata.name)) as StoredObject;
  const parts = release["binaryData"] as Record<string, string>;
  const read = (key: string) => gunzipSync(Buffer.from(parts[key] ?? "", "base64")).toString();
  const write = (key: string, text: string | undefined) =>
    cluster.put({ ...release, binaryData: { ...parts, [key]: text && gzipSync(text).toString("base64") } });
  return { cluster, writes, read, write };
}

const hook = `import { registerHooks } from "node:module";
registerHooks({ load(url, context, next) {
  if (/@pulumi|\\/zod\\/|config\\/parse/.test(url)) throw new Error("loads " + url);
  return next(url, context);
} });`;

test.each([
  ["status", /release 2: deployed[^]*web +1\/1[^]*STORE_URL refers to store/],
  ["logs web", /no pod has log lines/],
  ["history", /^ *2 .*services.web.env.VERSION/m],
  ["exec web ls", /web has no running pod/],
  ["open stor", /did you mean store\?/],
])("%s loads neither the schema nor Pulumi", async (line, expected) => {
  await deployed();
  const env = { NODE_OPTIONS: `--import=data:text/javascript;base64,${btoa(hook)}` };
  expect((await run(line, file, env, runSources)).text).toMatch(expected);
});

test("the outline has no value of a variable", async () => {
  const outline = (await deployed()).read("outline.json.gz");
  expect(outline).toContain("STORE_URL");
  expect(outline).not.toContain("private-path");
});

test.each([
  ["status", "a misspelt key", misspelt, /Pulumi.live.yaml:8: .*replica [^]*/],
  ["history", "a wrong value", file.replace("8080", "http"), /services.web.port/],
  ["status", "half-edited YAML", halfEdited, /web +1\/1[^]*YAML/],
  ["output", "a misspelt key", misspelt, /portForward/],
])("%s warns of %s", async (line, _title, edited, expected) => {
  await deployed();
  const { code, text } = await run(line, edited);
  expect(text).toContain("warning: using the settings of release 2, as ");
  expect(text).toMatch(expected);
  expect(code).toBe(0);
});

test("rollback deploys nothing of a half-edited file", async () => {
  const { cluster } = await deployed();
  const { code, text } = await run("rollback", halfEdited.replace("enabled: false", "enabled: true"));
  expect(code, text).toBe(0);
  const workloads = cluster.objects.filter(({ kind }) => /Deployment|StatefulSet/.test(kind));
  expect(workloads.map(({ metadata }) => metadata.name).sort()).toEqual(["store", "web"]);
  expect(JSON.stringify(workloads)).toContain('{"name":"VERSION","value":"one"}');
});

test.each([
  ["exec web ls", file.replace("kubeconfig:", "kubeconfg:"), /^quorum: .*\n.*kubeconfg/m],
  ["rollback", file.replace("own.kubeconfig }", "own.kubeconfig"), /^quorum: .*YAML/m],
  ["rollback", `${file}  app:regions: [eu\n`, /^quorum: .*YAML/m],
])("%s stops at a mistake that no release can replace (%#)", async (line, edited, expected) => {
  const { writes } = await deployed();
  expect((await run(line, edited)).text).toMatch(expected);
  expect(writes).toEqual([]);
});

test("status lists a service that only the release has, and one that only the file has if it runs", async () => {
  const { cluster } = await deployed();
  const store = cluster.objects.find(({ kind, metadata }) => kind === "Deployment" && metadata.name === "store");
  cluster.put(JSON.parse(JSON.stringify(store).replaceAll("store", "tried")) as StoredObject);
  const { code, text } = await run("status", file.replace(/ {4}store(:.*\n)/, "    tried$1    planned$1"));
  expect(text.match(/(?<=^  )\w+(?= +\S+ +0 )/gm)).toEqual(["web", "store", "tried"]);
  expect(code).toBe(0);
});

test.each([
  ["an earlier quorum", undefined],
  ["a later quorum", '{"format": 99}'],
])("with the release of %s, status reads the file", async (_title, outline) => {
  (await deployed()).write("outline.json.gz", outline);
  expect((await run("status", file)).text).toMatch(/release 2: deployed[^]*web +1\/1/);
});

test("a viewer who may not read releases has status", async () => {
  await deployed((request) => (request.path.includes("quorum-system") ? forbidden(request) : undefined));
  expect(await run("status", file)).toMatchObject({
    code: 0,
    text: expect.stringMatching(/^ *name .*\n *web +1\/1/) as string,
  });
});

test("a new clone with a mistake fetches the kubeconfig of its hosts", async () => {
  const { read, write } = await deployed();
  await fakeSsh();
  fakeProgram("ssh-keygen", "");
  const hosts = { a: { address: "192.0.2.11" } };
  const own = { mode: "kubeadm", kubernetesVersion: "1.37.2", clusterName: "shop", ssh: { agent: true }, hosts };
  write("config.json.gz", JSON.stringify({ ...JSON.parse(read("config.json.gz")), "quorum:controlPlane": own }));
  const { root, text } = await run(
    "status",
    misspelt.replace(existing, JSON.stringify(own)).replace("shared", "owned"),
  );
  expect(text).toMatch(/web +1\/1[^]*warning: using the settings of release 2/);
  expect(existsSync(join(root, ".quorum/live.kubeconfig"))).toBe(true);
});

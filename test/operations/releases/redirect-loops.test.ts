import { once } from "node:events";
import { createServer, type RequestListener, type Server } from "node:http";
import { createServer as createTlsServer } from "node:https";
import type { AddressInfo } from "node:net";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { valueAt } from "../../../src/plan/util/index.ts";
import { FakeRegistry } from "../../support/fake-registry.ts";
import { installedCopy } from "../../support/installed-copy.ts";
import { ownCertificate } from "../../support/own-certificate.ts";
import { isReady, processOf } from "../../support/running-cluster/kubelet.ts";
import { RunningCluster } from "../../support/running-cluster/running-cluster.ts";

const runInClone = installedCopy();
const registry = await FakeRegistry.start();
afterAll(() => registry.stop());
const image = `${registry.host}/app:1@${registry.image("app", "1", ["a layer"])}`;
const hostname = "shop.example.com";
const redirect = "nginx.ingress.kubernetes.io/permanent-redirect";
const certificate = ownCertificate(hostname);
const web = (env: object = {}, annotations: object = {}) => ({
  web: { image, port: 8080, probes: "/healthz", env, ingress: { hostname, tls: {}, annotations } },
});
const loop = { LOCATION: `https://${hostname}/` };
const redirectOf = (object: unknown) => valueAt(object, ["metadata", "annotations", redirect]) as string | undefined;

/** A cluster whose Traefik redirects `/` to the variable LOCATION of the newest pod, which itself answers 200, as to localhost. */
async function start() {
  const cluster = await RunningCluster.start();
  const answer: RequestListener = ({ url }, response) => {
    const pod = cluster.store
      .list("Pod")
      .findLast((item) => item.metadata.labels?.["app"] === "web" && isReady(item) && !item.metadata.deletionTimestamp);
    const { LOCATION, COOKIE } = (pod && processOf(pod)?.env) ?? {};
    const location = redirectOf(cluster.store.get("Ingress", "apps", "web")) ?? LOCATION;
    if (url !== "/" || location === undefined) response.end();
    else response.writeHead(308, { location, ...(COOKIE && { "set-cookie": COOKIE }) }).end();
  };
  const listen = async (server: Server): Promise<number> => {
    await once(server.listen(0, "127.0.0.1"), "listening");
    onTestFinished(() => void server.close());
    return (server.address() as AddressInfo).port;
  };
  cluster.traefikPorts = {
    443: await listen(createTlsServer(certificate, answer)),
    80: await listen(createServer(answer)),
  };
  const run = async (line: string, code: number, services: object, more: object = {}): Promise<string> => {
    const stack = {
      ...{ edition: 5, controlPlane: { mode: "existing", context: "fake" }, services },
      ...{ ingress: { controller: "traefik" }, monitoring: { prometheus: { enabled: false } }, ...more },
    };
    const result = await runInClone(`${line} --stack qa`, { "Pulumi.qa.yaml": stack });
    expect(result.code, result.text).toBe(code);
    cluster.settle();
    return result.text;
  };
  const specs = () =>
    ["Deployment", "Ingress"].map((kind) => {
      const object = cluster.store.get(kind, "apps", "web");
      return [valueAt(object, ["spec"]), redirectOf(object)];
    });
  return { cluster, run, specs };
}

test.each([
  ["its pods", web(loop)],
  ["its Ingress", web({}, { [redirect]: loop.LOCATION })],
])("a release that makes a page redirect to itself by %s fails, and is rolled back", async (_, bad) => {
  const { run, specs } = await start();
  await run("up", 0, web());
  const before = specs();
  for (const release of [2, 3]) {
    const text = await run("up", 1, bad);
    expect(text).toContain(`https://${hostname}/ redirects to itself, so no browser can open it`);
    expect(text).toMatch(new RegExp(`^release ${release} failed; release 1 serves$`, "m"));
    expect(text).not.toContain("already down");
    expect(specs()).toEqual(before);
  }
});

test("a service that such a release removes returns too, and stays the stack's", async () => {
  const { cluster, run } = await start();
  const worker = () => cluster.store.get("Deployment", "apps", "worker");
  await run("up", 0, { ...web(), worker: { image, port: 8080 } });
  expect(await run("up", 1, web(loop))).toMatch(/release 1 serves$/m);
  expect(worker()).toBeDefined();
  await run("up", 0, web());
  expect(worker()).toBeUndefined();
});

test("a first release with a loop fails each time, until it is fixed", async () => {
  const { run } = await start();
  await run("up", 1, web(loop));
  await run("up", 1, web(loop));
  expect(await run("up", 0, web({ LOCATION: "/login" }))).not.toContain("redirects");
});

test("a loop that sets a cookie is a warning", async () => {
  const { run } = await start();
  await run("up", 0, web());
  expect(await run("up", 0, web({ ...loop, COOKIE: "seen=1" }))).toMatch(/warning: .* redirects to itself.*cookie/);
});

test("a loop is a warning before edition 4, if the release before had it, and in a rollback", async () => {
  const { run } = await start();
  const warning = /warning: .* redirects to itself/;
  expect(await run("up", 0, web(loop), { edition: 3 })).toMatch(warning);
  expect(await run("up", 0, web({ ...loop, V: "2" }))).toMatch(warning);
  await run("up", 0, web());
  expect(await run("rollback", 0, web())).toMatch(warning);
});

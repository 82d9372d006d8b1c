import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { toolPath } from "../../src/local/tools.ts";
import { KubectlClient } from "../../src/system/kubectl.ts";
import { shareReads } from "../../src/system/read-proxy.ts";
import { fakeProgram } from "../support/fake-program.ts";
import { temporaryDirectory } from "../support/temporary-files.ts";

const pod = "/api/v1/namespaces/apps/pods/web-1";
const documents: Readonly<Record<string, object>> = {
  "/api": { versions: ["v1"] },
  "/apis": { groups: [] },
  "/api/v1": { groupVersion: "v1", resources: [{ name: "pods", singularName: "pod", kind: "Pod", namespaced: true }] },
  [pod]: {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: "web-1", namespace: "apps" },
    spec: { containers: [{ name: "web" }] },
  },
};

test.each([
  ["without a login plugin, one proxy reads", {}, "proxy\n"],
  ["with one, kubectl itself reads", { exec: { command: "login" } }, "logs\n"],
])("%s the same lines of a log", async (_title, user, started) => {
  const server = createServer(({ url = "" }, response) => {
    const { pathname, searchParams } = new URL(url, "http://api");
    searchParams.delete("timeout");
    const body = documents[pathname] ?? `${pathname} ${searchParams.toString()}`;
    response.setHeader("content-type", "application/json").end(JSON.stringify(body));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  const cacheDir = temporaryDirectory();
  const [kubeconfig, verbs] = [join(cacheDir, "kubeconfig"), join(cacheDir, "verbs")];
  const clusters = [{ name: "a", cluster: { server: `http://127.0.0.1:${(server.address() as AddressInfo).port}` } }];
  const contexts = [{ name: "a", context: { cluster: "a" } }];
  writeFileSync(kubeconfig, JSON.stringify({ clusters, contexts, users: [{ name: "a", user }] }));
  const path = fakeProgram("logged", `echo $7 >>${verbs}; exec ${await toolPath("kubectl")} "$@"`);
  const kubectl = new KubectlClient({ path, access: { kubeconfig, context: "a" }, cacheDir });

  using _reads = shareReads();
  await kubectl.preferProxy();
  expect(await kubectl.call("logs web-1 -n apps -c web --tail=200 --since=5m --timestamps --previous".split(" "))).toBe(
    `"${pod}/log container=web&previous=true&sinceSeconds=300&tailLines=200&timestamps=true"`,
  );
  expect(readFileSync(verbs, "utf8")).toBe(started);
});

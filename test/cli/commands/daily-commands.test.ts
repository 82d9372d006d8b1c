import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, onTestFinished, test, vi } from "vitest";
import { installedCopy } from "../../support/installed-copy.ts";
import { fakeKubectl } from "../../support/fake-api/cluster.ts";
import { type ApiAnswer, type ApiRequest, ok } from "../../support/fake-api/requests.ts";
import type { StoredCluster, StoredObject } from "../../support/stored-cluster.ts";

vi.setConfig({ testTimeout: 120_000 });
const runInClone = installedCopy();
const image = `busybox@sha256:${"a".repeat(64)}`;
const paymentKey = "key-of-no-bank";
const volumes = { data: { mountPath: "/data", storageGiB: 1, backup: false } };
const files = {
  "Pulumi.live.yaml": {
    ...{ edition: 3, controlPlane: { mode: "existing", context: "fake" } },
    monitoring: { alertmanager: { receivers: { author: { webhook: { url: { secure: "unset" } } } } } },
    services: {
      web: { image, port: 8080, secrets: { env: { PAYMENT_KEY: { secure: "unset" } } } },
      store: { image, volumes },
      archive: { image, volumes, replicas: 0 },
    },
  },
  "cluster.live.yaml": "format: 1\n",
};
const secrets = {
  QUORUM_SECRET_SERVICES_WEB_SECRETS_ENV_PAYMENT_KEY: paymentKey,
  QUORUM_SECRET_MONITORING_ALERTMANAGER_RECEIVERS_AUTHOR_WEBHOOK_URL: "https://hooks.example.com/author",
};

async function run(line: string, code = 0): Promise<string> {
  const result = await runInClone(line, files, secrets);
  expect(result.code, result.text).toBe(code);
  return result.text;
}

/** The cluster after `up`, which runs only once. */
let objects: readonly StoredObject[] | undefined;

/** @param answers to the verbs that reach a pod */
async function deployed(answers: Partial<Record<ApiRequest["verb"], ApiAnswer>> = {}): Promise<StoredCluster> {
  let isDeployed = false;
  const { cluster } = await fakeKubectl(({ verb }) => (isDeployed ? answers[verb] : undefined));
  if (objects === undefined) await run("up");
  cluster.put(...(objects ??= cluster.objects));
  isDeployed = true;
  return cluster;
}

const webOf = (cluster: StoredCluster) =>
  cluster.objects.find(({ kind, metadata }) => kind === "Deployment" && metadata.name === "web") as StoredObject;

test("run leads to exec for a service whose volume is in use", async () => {
  await deployed();
  expect(await run("run store true", 1)).toContain(
    "store has a volume for one pod at a time; use npx quorum exec store",
  );
});

test("status shows a service without replicas as paused", async () => {
  await deployed();
  expect(await run("status archive")).toMatch(/archive +0\/0 .* paused$/m);
});

test("status names what kubectl has added, without its value", async () => {
  const cluster = await deployed();
  const added = '{"name":"DEBUG","value":"typed-by-hand"},';
  const web = JSON.parse(JSON.stringify(webOf(cluster)).replace('"env":[', `$&${added}`)) as StoredObject;
  const setting = (variable: string) => {
    const container = { "f:env": { [`k:{"name":"${variable}"}`]: { ".": {}, "f:name": {}, "f:value": {} } } };
    return { "f:spec": { "f:template": { "f:spec": { "f:containers": { 'k:{"name":"web"}': container } } } } };
  };
  const managedFields = [
    { manager: "quorum", operation: "Apply", fieldsV1: setting("PAYMENT_KEY") },
    { manager: "kubectl-set", operation: "Update", fieldsV1: setting("DEBUG") },
  ];
  cluster.put({ ...web, metadata: { ...web.metadata, managedFields } });
  const text = await run("status web");
  expect(text).toContain("web has env[DEBUG] from kubectl, not from the stack file");
  expect(text).not.toContain("typed-by-hand");
});

test("restart says how long the new pods took", async () => {
  await deployed();
  expect(await run("restart store")).toMatch(/^restarting store\nready after \d+ s$/m);
});

test("logs prints each line behind its source, and masks secrets", async () => {
  const cluster = await deployed({ log: ok(`${new Date().toISOString()} GET /${paymentKey}\n`) });
  const { metadata, spec } = webOf(cluster).spec?.["template"] as Required<Pick<StoredObject, "metadata" | "spec">>;
  const status = { containerStatuses: [{ name: "web", containerID: "1", state: { running: {} } }] };
  const start = (name: string) =>
    cluster.put({ kind: "Pod", metadata: { ...metadata, name, namespace: "apps" }, spec, status });
  start("web-5d8f-aaaaa");
  expect(await run("logs web")).toMatch(/^web \| GET \/\[secret\]$/m);
  start("web-5d8f-bbbbb");
  expect(await run("logs web")).toMatch(/^web-bbbbb \| GET \/\[secret\]$/m);
});

test("alert test says that the receiver has accepted its notification", async () => {
  let sent = 0;
  const alertmanager = createServer(({ method }, response) => {
    if (method === "POST") sent = 1;
    response.end(`alertmanager_notification_requests_total{receiver_name="author"} ${sent}\n`);
  });
  await once(alertmanager.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void alertmanager.close());
  await deployed({ portforward: { port: (alertmanager.address() as AddressInfo).port } });
  expect(await run("alert test author")).toContain("author has accepted a test notification");
});

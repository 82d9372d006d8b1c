import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, expect, test } from "vitest";
import { ensureImages } from "../../../src/local/local-images.ts";
import { OwnStack } from "../../e2e/support/own-stack.ts";
import { eventually, kubectl, list, pods } from "../../e2e/support/quorum.ts";
import { beginWait } from "../support/begin-wait.ts";

/** Typical apps that follow none of the sample app's conventions. */
const stack = new OwnStack("foreign");
const quietMinutes = 10;
const node = (script: string) => ["node", "-e", script];
const server = (answer: string) =>
  `require("node:http").createServer(async (request, response) => { ${answer} }).listen(3000)`;
const ownHealth = server(`response.statusCode = request.url === "/-/ready" ? 200 : 404; response.end()`);
const told = server(`response.end(require("node:fs").readFileSync("/shared/told", "utf8"))`);
/** Lists its namespace's ConfigMaps, with the token and the CA that a pod with permissions gets. */
const asker = server(`
  const folder = "/var/run/secrets/kubernetes.io/serviceaccount/";
  const read = (name) => require("node:fs").readFileSync(folder + name, "utf8");
  const path = "/api/v1/namespaces/" + read("namespace") + "/configmaps";
  const headers = { authorization: "Bearer " + read("token") };
  require("node:https").get({ host: "kubernetes.default.svc", path, headers, ca: read("ca.crt") }, (answer) => {
    response.end(String(answer.statusCode));
    answer.resume();
  }).on("error", (error) => response.end(error.message));`);

/** Stack dev has requested most of two cores. */
const small = { image: "node", resources: { cpuMillis: 10 } };

const services = {
  worker: { ...small, command: node("setInterval(() => undefined, 1000)") },
  health: { ...small, port: 3000, command: node(ownHealth), probes: "/-/ready" },
  migrated: {
    ...small,
    port: 3000,
    command: node(told),
    volumes: { shared: { mountPath: "/shared", emptyDir: {} } },
    pod: {
      initContainers: [
        { name: "migrate", command: node(`require("node:fs").writeFileSync("/shared/told", "migrated")`) },
        { name: "beside", command: node("setInterval(() => undefined, 1000)"), restartPolicy: "Always" },
      ],
    },
  },
  asker: { ...small, port: 3000, command: node(asker), access: { configmaps: ["get", "list"] } },
};
const jobs = {
  secretive: {
    ...small,
    command: ["sh", "-c", '[ "$(cat /run/keys/token)" = "0042 letters" ]'],
    secrets: { files: { "/run/keys/token": "0042 letters" } },
  },
};
const proxy = (service: string, path = "") =>
  kubectl(["get", "--raw", `/api/v1/namespaces/${stack.apps}/services/${service}:3000/proxy/${path}`]);

beforeAll(async () => {
  await ensureImages(["node", "prometheus", "alertmanager"], console.log);
  await stack.up({
    services,
    jobs,
    monitoring: {
      prometheus: { enabled: true, scrapeIntervalSeconds: 15, retentionDays: 1, cpuMillis: 20 },
      alertmanager: { enabled: true, unattended: true },
      metricsServer: { enabled: false },
    },
  });
}, 1_200_000);
afterAll(() => stack.down(), 600_000);

test("each runs: a worker, a custom health path, a migration and a sidecar, API permissions, a mounted Secret", async () => {
  expect(await proxy("migrated")).toBe("migrated");
  expect(await eventually("the API's answer", 60, () => proxy("asker"))).toBe("200");
  expect(await proxy("health", "-/ready")).toBe("");
  const [job] = await list("jobs", stack.apps, "quorum.dev/job=secretive");
  expect(job?.status["succeeded"]).toBe(1);
});

test(`after ${quietMinutes} minutes no alert fires for them, and none has restarted`, async () => {
  beginWait();
  await sleep(quietMinutes * 60_000);
  const path = `/api/v1/namespaces/${stack.monitoring}/services/prometheus:9090/proxy/api/v1/alerts`;
  const { data } = JSON.parse(await kubectl(["get", "--raw", path])) as {
    data: { alerts: { labels: Record<string, string> }[] };
  };
  const names = data.alerts.map(({ labels }) => labels["alertname"]);
  expect(names).toContain("Watchdog");
  const ours = data.alerts.filter(({ labels }) =>
    Object.values(labels).some((value) => Object.hasOwn(services, value)),
  );
  expect(ours).toEqual([]);
  for (const name of Object.keys(services))
    expect(
      (await pods(name, stack.apps)).map(({ restarts }) => restarts),
      name,
    ).toEqual([0]);
}, 900_000);

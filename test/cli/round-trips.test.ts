import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { type ApiHandler, lineOf } from "../support/fake-api/requests.ts";
import { tlsApi } from "../support/fake-api/tls-api.ts";
import { fakeProgram } from "../support/fake-program.ts";
import { installedCopy } from "../support/installed-copy.ts";
import { RunningCluster } from "../support/running-cluster/running-cluster.ts";
import { temporaryDirectory } from "../support/temporary-files.ts";

const runInClone = installedCopy();
const image = `127.0.0.1:1/app@sha256:${"a".repeat(64)}`;
const apiVersion = "client.authentication.k8s.io/v1";

/**
 * A far cluster with a login plugin. Its answers take 100 ms of a simulated clock, which only moves when the command can do nothing but
 * wait. So the requests of one moment are one round trip, however fast this machine is. Handshakes do not count.
 */
async function farCluster() {
  const log = join(temporaryDirectory(), "started");
  const credential = JSON.stringify({ apiVersion, kind: "ExecCredential", status: { token: "token-of-the-login" } });
  const command = fakeProgram("login", `echo login >>${log}; echo '${credential}'`);
  fakeProgram("kubectl", `[[ $* = *" config view "* ]] || echo "kubectl $*" >>${log}; exit 1`);
  const trips = new Map<number, string[]>();
  const api = Promise.withResolvers<Awaited<ReturnType<typeof tlsApi>>>();
  const cluster = await RunningCluster.start(async (respond) => {
    const delayed: ApiHandler = async (request) => {
      if (request.verb !== "watch") trips.set(Date.now(), [...(trips.get(Date.now()) ?? []), lineOf(request)]);
      await new Promise((resolve) => setTimeout(resolve, 100));
      // The cluster of the tests runs no commands, and kubectl would try a refused one again.
      return request.verb === "exec" ? { exitCode: 1 } : respond(request);
    };
    api.resolve(await tlsApi("HTTP/2", delayed, { user: { exec: { apiVersion, command, interactiveMode: "Never" } } }));
  });
  const { settings, seen } = await api.promise;
  const run = async (line: string, services: number, V = "1", more = {}) => {
    const service = { image, port: 8080, replicas: 1, env: { PORT: "8080", V }, ...more };
    const stack = {
      ...{ edition: 5, platform: "shared", controlPlane: { mode: "existing", ...settings.access } },
      services: Object.fromEntries(Array.from({ length: services }, (_, index) => [`web-${index}`, service])),
      monitoring: { prometheus: { enabled: false } },
    };
    trips.clear();
    writeFileSync(log, "");
    const before = seen.requests.length;
    const { code, text } = await runInClone(`${line} --stack live`, {
      "Pulumi.live.yaml": stack,
      ".env": `KEY=key-${V}\n`,
    });
    expect(code, text).toBe(0);
    const sessions = new Set(seen.requests.slice(before).map(({ socket }) => socket.remotePort));
    return { text, started: readFileSync(log, "utf8"), connections: sessions.size, trips: [...trips.values()] };
  };
  return { cluster, run };
}

test.each([1, 10])(
  "with %i services, a command in a new clone logs in once, and has few round trips",
  async (services) => {
    const { cluster, run } = await farCluster();
    const first = await run("up", services);
    cluster.settle();
    const [unchanged, status] = [await run("up", services), await run("status", services)];
    expect(unchanged.text).toContain("nothing to change");
    for (const each of [first, unchanged, status]) expect(each).toMatchObject({ started: "login\n", connections: 1 });
    expect(unchanged.trips, unchanged.trips.join("\n")).toHaveLength(9);
    expect(status.trips, status.trips.join("\n")).toHaveLength(4);
  },
);

test("a changed variable and its rollback have few round trips", async () => {
  const { cluster, run } = await farCluster();
  await run("up", 1);
  for (const [line, count] of [
    ["up", 26],
    ["rollback", 27],
  ] as const) {
    cluster.settle();
    const { trips } = await run(line, 1, "2");
    expect(trips, trips.map((trip) => trip.slice(0, 4).join()).join("\n")).toHaveLength(count);
  }
});

test("a new secret has few round trips", async () => {
  const { cluster, run } = await farCluster();
  const more = { secrets: { env: { KEY: { secure: "unset" } } } };
  await run("secret set --env-file .env", 1, "1", more);
  await run("up", 1, "1", more);
  cluster.settle();
  const { trips, text } = await run("secret set --env-file .env", 1, "2", more);
  expect(text).toContain("the pods run with the new value");
  expect(trips, trips.map((trip) => trip.slice(0, 4).join()).join("\n")).toHaveLength(30);
});

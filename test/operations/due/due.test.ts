import { once } from "node:events";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, it, onTestFinished, vi } from "vitest";
import { imageCatalog } from "../../../src/config/parse.ts";
import type { KubeObject } from "../../../src/engine/runtime/objects.ts";
import { dueAlerts } from "../../../src/operations/due/due-alerts.ts";
import { dueOnNodes } from "../../../src/operations/due/due-nodes.ts";
import { parts } from "../../../src/plan/catalog/index.ts";
import { outdatedKubernetes, reportAnnotation } from "../../../src/plan/due/index.ts";
import { fakeClient } from "../../support/fake-api/client.ts";
import { type ApiHandler, forbidden, readFrom } from "../../support/fake-api/requests.ts";
import { fakeProgram } from "../../support/fake-program.ts";
import { type CommandRun, installedCopy } from "../../support/installed-copy.ts";
import { fakeKubectl } from "../../support/fake-api/cluster.ts";
import { fakeSsh } from "../../support/served-programs.ts";
import { servedPart } from "../../cli/served-part.ts";

const shipped = imageCatalog()["kube-apiserver"]?.tag ?? "";
const disk = { mount: "/", sizeMiB: 40_960, percent: 98, volumes: [{ claim: "apps/db-data", usedMiB: 30_720 }] };
const usage = "disk / of a (40.0 GiB) is 98 % full; largest volumes: apps/db-data (30.0 GiB)";
const cure = "pods are evicted, so run npx quorum control-plane free-disk a --stack shop";

const node = (
  report: object | undefined,
  pressure: string = "False",
  kubeletVersion: string = shipped,
): KubeObject => ({
  apiVersion: "v1",
  kind: "Node",
  metadata: { name: "a", annotations: report ? { [reportAnnotation]: JSON.stringify({ format: 1, ...report }) } : {} },
  status: { nodeInfo: { bootID: "boot-2", kubeletVersion }, conditions: [{ type: "DiskPressure", status: pressure }] },
});

it.each([
  ["a healthy server", node({}), []],
  ["a filling disk", node({ disk }), [`${usage}; delete data, or enlarge the disk`]],
  ["pressure without a report", node(undefined, "True"), [`a has disk pressure; ${cure}`]],
  [
    "a new kernel",
    node({ outdatedBoot: "boot-2" }),
    [expect.stringMatching(/need a reboot; .*restart --needed --stack shop/)],
  ],
  ["a server that has just rebooted", node({ outdatedBoot: "boot-1" }), []],
  ["an old server", node({}, "False", "v1.34.3"), [expect.stringContaining(`quorum's ${shipped.slice(1)};`)]],
  [
    "a runc with escapes",
    node({ vulnerableRunc: { version: "1.1.5", needsPackage: false } }),
    [
      `a hostile image can escape from runc 1.1.5 on a; run npx quorum control-plane upgrade ${shipped.slice(1)} --stack shop`,
    ],
  ],
  [
    "such a runc on Ubuntu",
    node({ vulnerableRunc: { version: "1.3.0", needsPackage: true } }),
    [expect.stringContaining("apt-get install runc there")],
  ],
  ["an old local host", node(undefined, "False", "v1.34.3"), []],
  ["a report of a later quorum", node({ format: 2, disk: 1 }), []],
])("what is due for %s", (_, given, expected) => {
  expect(dueOnNodes([given], "shop", 0)).toEqual(expected);
});

it.each([
  [["1.37.10"], "2027-10-31", /^$/],
  [["1.37.2", "1.37.1"], "2027-01-01", /1.37.1 is older .* upgrade 1.37.2 /],
  [["1.36.9"], "2027-01-01", /upgrade 1.37.2 /],
  [["1.34.3"], "2027-01-01", /security fixes; run .* upgrade 1.35.N /],
  [["1.37.2"], "2027-11-01", /install a newer quorum, .* upgrade 1.38.N /],
])("Kubernetes %j on %s", (versions, day, expected) => {
  expect(outdatedKubernetes(versions, "1.37.2", "shop", Date.parse(day)).join()).toMatch(expected);
});

const forwardTo =
  (server: Server): ApiHandler =>
  (request) =>
    readFrom(servedPart("prometheus", parts.prometheus.port), request) ?? {
      port: (server.address() as AddressInfo).port,
    };

const readAlerts = (handler: ApiHandler, seconds: number = 600): Promise<string[]> =>
  dueAlerts(fakeClient(handler), { namespace: "monitoring" }, "shop", seconds);

it.each([
  ["", /^$/],
  ["GFEDCBA", /^critical alerts are firing: A, B, C, D, E and 2 more; see npx quorum open prometheus --stack shop$/],
])("the alerts '%s' take at most one line", async (names, expected) => {
  const result = names.split("").map((alertname) => ({ metric: { alertname } }));
  const server = createServer((_, response) => response.end(JSON.stringify({ data: { result } })));
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  expect((await readAlerts(forwardTo(server))).join("\n")).toMatch(expected);
});

it("the time for Prometheus counts from the request, as a forward takes seconds from far away", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  const delays = [2500, 3500];
  const server = createServer((_, response) => {
    vi.advanceTimersByTime(delays.shift() ?? 0);
    response.end(JSON.stringify({ data: { result: [{ metric: { alertname: "A" } }] } }));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  for (const expected of ["alerts are firing: A", "alerts are unknown"]) {
    const reading = readAlerts(forwardTo(server), 3);
    vi.advanceTimersByTime(5000);
    expect(await reading).toEqual([expect.stringContaining(expected)]);
  }
});

it("is silent for a role that may not connect to Prometheus, but not if that hangs", async () => {
  expect(await readAlerts(forbidden)).toEqual([]);
  expect(await readAlerts(() => new Promise(() => undefined), 0.05)).toEqual([
    expect.stringContaining("alerts are unknown"),
  ]);
});

const runInClone = installedCopy();

it("up and status name a full disk, and lead to a command that works without the API", async () => {
  const { cluster } = await fakeKubectl();
  let report = `quorum-operation\ndisk ${JSON.stringify(disk)}\nfile 2048 /srv/old dump\nresult full 0\n`;
  await fakeSsh((_, script) => (script.includes("end_with") ? { code: 0, text: report } : undefined));
  fakeProgram("ssh-keygen", "");
  const hosts = { a: { address: "192.0.2.11" } };
  const stack = {
    controlPlane: { mode: "kubeadm", kubernetesVersion: "1.37.2", clusterName: "shop", ssh: { agent: true }, hosts },
    services: { web: { image: `nginx:1.29@sha256:${"a".repeat(64)}` } },
    monitoring: { prometheus: { enabled: false }, metricsServer: { enabled: false } },
  };
  const run = (line: string): Promise<CommandRun> =>
    runInClone(`${line} --stack shop`, { "Pulumi.shop.yaml": stack }, { SSH_AUTH_SOCK: "/dev/null" });
  cluster.put(node({ disk }, "True"));
  const line = `due: ${usage}; ${cure}\n`;
  expect(await run("up --timeout 60")).toMatchObject({ code: 0, text: expect.stringContaining(line) });
  expect((await run("status")).text.split("release 1")[0]).toContain(line);

  fakeProgram("kubectl", "echo 'connection refused' >&2; exit 1");
  expect((await run("status")).text).toContain("free-disk --show --stack shop");
  for (const [args, expected] of [
    ["", /2.0 GiB {2}'\/srv\/old dump'\n.*too little to start pods; delete a file/s],
    [" b", /"b" is not a node of the stack; name a/],
    [" --delete dump", /must be an absolute path on a/],
    [" --delete /srv/dump", /deleted permanently: confirm it with --yes/],
  ] as const)
    expect(await run(`control-plane free-disk${args}`)).toMatchObject({
      code: 1,
      text: expect.stringMatching(expected),
    });

  report = report.replace("full 0", "freed 2048");
  expect(await run("control-plane free-disk --delete /srv/dump --yes")).toMatchObject({
    code: 0,
    text: expect.stringMatching(/^deleted \/srv\/dump$[^]*^a has 2.0 GiB free, and starts pods again; /m),
  });
});

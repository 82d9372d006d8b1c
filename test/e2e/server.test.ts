import { readFileSync } from "node:fs";
import { afterAll, beforeAll, beforeEach, expect, test, vi } from "vitest";
import { existingHosts, stopHost } from "../../src/local/hosts.ts";
import { runcVersion } from "../../src/plan/control-plane/steps/index.ts";
import { stopAtFirstFailure } from "./support/story.ts";
import { readStart, succeed } from "./support/quorum.ts";
import { failedVisits } from "./support/rented/from-router.ts";
import { file, Internet } from "./support/rented/internet.ts";
import { fromGuide, SmallShop, smallServer } from "./support/rented/small-shop.ts";
import { fromSharing } from "./support/rented/sharing-guide.ts";
import { warningsIn } from "./support/rented/warnings.ts";

/** The guide to rented servers, with the installed package. The journeys in `test/soak/journeys` follow the rest of it. */
const [internet, server, shop] = [new Internet(), smallServer(1), new SmallShop()];
const up = fromGuide("quorum up");
const visit = (path = "/") => shop.curl(`--fail-early 'https://shop.example.com${path}'`);
/** A command ends while the old pod drains, and Traefik needs a moment to drop that pod. */
const expectRelease = (text: string) => expect.poll(() => visit("/?[1-5]"), { timeout: 20_000 }).toBe(text.repeat(5));
const expectOrders = (count: number) =>
  expect.poll(() => visit("/orders"), { timeout: 120_000, interval: 1000 }).toBe(`${count} ordered, ${count} shipped`);
/** The cluster's DNS caches the absence of a record for half a minute, and cert-manager asks every ten seconds. */
const certificateWait = { timeout: 180_000, interval: 2000 };

const noBackup = expect.stringContaining("quorum:services.db.volumes contain data, but there is no backup of data");
const noRecord = expect.stringContaining(`shop.example.com A ${server.address}`);

// Stack dev is only kept if it ran before the tests, and two cores cannot run both.
const stopped = readStart().wasRunning ? existingHosts() : [];

vi.setConfig({ testTimeout: 900_000, hookTimeout: 900_000 });
stopAtFirstFailure();
beforeEach(({ onTestFailed }) =>
  onTestFailed(async () => {
    console.error(await shop.kubectl("get pods -A --request-timeout=5s 2>&1 || true"));
    console.error((await server.trySsh("journalctl --lines=30 --unit=kubelet --unit=containerd")).stdout);
  }),
);

beforeAll(async () => {
  for (const name of stopped) await stopHost(name);
  await shop.create();
  await internet.start();
  await internet.startAccounts();
  await server.create();
});

afterAll(async () => {
  await shop.discard();
  await server.remove();
  await internet.stop();
  if (stopped.length > 0) await succeed(["start"]);
});

test("init and up take a Compose app to a new server, and HTTPS follows its DNS record", async () => {
  const written = await shop.shown(`${fromGuide("quorum init")} --env-file .env`);
  expect(written).toContain(`shop.example.com A ${server.address}`);
  expect.soft(warningsIn(written)).toEqual([]);
  await shop.adaptStack();
  const output = await shop.shown(up);
  expect(output).toContain("https://shop.example.com");
  expect(output).not.toMatch(/^skipped/m);
  const status = await shop.shown("npx quorum status --stack prod");
  expect(status).toContain(`shop.example.com A ${server.address}`);
  expect.soft(warningsIn(output)).toEqual([noBackup, noRecord]);
  expect.soft(warningsIn(status)).toEqual([noRecord]);
  internet.setRecords({ "shop.example.com": [server.address] });
  await expect.poll(() => visit(), certificateWait).toBe("first");
  await expectOrders(0);
  await visit("/order?[1-50]");
  await expectOrders(50);
  expect(await shop.kubectl("get nodes -o wide")).toContain("containerd://2.");
  expect((await server.trySsh("runc --version")).stdout).toContain(`runc version ${runcVersion}\n`);
  // Debian's runc lacks this feature, so it shows which one containerd uses.
  expect(await shop.kubectl("get nodes -o 'jsonpath={..runtimeHandlers..userNamespaces}'")).toContain("true");
  expect(output).not.toContain("runc");
});

test("the kubelet has the users' thresholds and reservations, and watches the server's own disk", async () => {
  const ask = async (path: string) => JSON.parse(await shop.kubectl(`get --raw /api/v1/nodes/server-1/proxy/${path}`));
  expect((await ask("configz")).kubeletconfig).toMatchObject({
    evictionHard: { "nodefs.available": "1Gi", "imagefs.available": "1Gi", "memory.available": "100Mi" },
    imageGCHighThresholdPercent: 70,
    kubeReserved: { memory: expect.any(String) },
    systemReserved: { memory: expect.any(String) },
  });
  expect(Math.ceil((await ask("stats/summary")).node.fs.capacityBytes / 2 ** 30)).toBe(40);
});

test("no request fails during a change and its rollback", async () => {
  const failed = await failedVisits([server], async () => {
    await shop.release("second");
    const output = await shop.shown(up);
    expect(output).toMatch(/sent 1 of \d+ layers/);
    expect.soft(warningsIn(output)).toEqual([noBackup]);
    await expectRelease("second");
    expect.soft(warningsIn(await shop.shown("npx quorum rollback --stack prod"))).toEqual([noBackup]);
    await expectRelease("first");
  });
  expect(failed).toEqual([]);
});

test("staging shares the server, with its own database, and production fails no request", async () => {
  shop.write({ "../staging.env": shop.read(".env").replaceAll("=", "=staging-") });
  await shop.shown(fromSharing("new staging"));
  expect(await failedVisits([server], () => shop.shown(fromSharing("staging.env")))).toEqual([]);
  internet.setRecords({ "shop.example.com": [server.address], "staging.example.com": [server.address] });
  await expect
    .poll(() => shop.curl("https://staging.example.com/orders"), certificateWait)
    .toBe("0 ordered, 0 shipped");
  expect(readFileSync(file("internet.log"), "utf8").match(/set (IN)?VALID/g)).toEqual(["set VALID", "set VALID"]);
  expect(await shop.shown("! npx quorum down --stack prod")).toContain("stack staging of shop-");
  await shop.shown("npx quorum down --stack staging --yes");
});

test("with backups and a receiver, someone is notified, and a dropped table comes back", async () => {
  await shop.release("first");
  await shop.addBackups();
  await shop.addDeadMansSwitch();
  // The test's bucket lacks the guide's versioning, so this is deserved.
  expect.soft(warningsIn(await shop.shown(up))).toEqual([expect.stringContaining("can destroy the backups")]);
  for (const command of [fromGuide("alert test"), up, fromGuide("quorum status")])
    expect.soft(warningsIn(await shop.shown(command)), command).toEqual([]);
  await expect.poll(() => internet.notifications.join("\n"), certificateWait).toMatch(/^\/heartbeat /m);
  expect(internet.notifications.join("\n")).toMatch(/^\/slack .*test/im);
  expect(await shop.shown(fromGuide("CREATE TABLE trial"))).toMatch(/count \n-+\n +1000\n/);
  await expectOrders(50);
  expect(await shop.kubectl("get pods,events -A -o yaml")).not.toMatch(/OOMKilled|Evicted|Preempted|Insufficient/);
});

test("with the lines that init has suggested, the dashboards open at the output's URL, and only with their password", async () => {
  const suggested = /# (?=ingress:$| {2}(hostname|tls|basicAuth):)/gm;
  shop.write({ "Pulumi.prod.yaml": shop.read("Pulumi.prod.yaml").replaceAll(suggested, "") });
  internet.setRecords({ "shop.example.com": [server.address], "dashboards.shop.example.com": [server.address] });
  const [, setPassword] = /then run (npx quorum secret set .*)/.exec(shop.read("Pulumi.prod.yaml")) ?? [];
  await shop.shown(`echo password-of-the-test | ${setPassword} --stack prod\n${up}`);
  const url = new URL((await shop.typed("npx quorum output urls.dashboards --stack prod")).trim());
  const get = (path: string, login: string) => shop.curl(`--location ${login} '${new URL(path, url).href}'`);
  const [admin, query] = ["-u admin:password-of-the-test", "/dashboards/prometheus/api/v1/query?query=up"];
  await expect.poll(() => get(url.pathname, admin), certificateWait).toContain("<html");
  expect(await get(query, admin)).toContain('"__name__":"up"');
  for (const path of [url.pathname, query, "/dashboards/data/", "/metrics", "/select/logsql/query?query=*"])
    for (const login of ["", "-u admin:wrong"]) await expect(get(path, login), path).rejects.toThrow("error: 401");
});

import { randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import { afterAll, beforeAll, beforeEach, expect, test, vi } from "vitest";
import { runcVersion } from "../../src/plan/control-plane/steps/index.ts";
import { shellQuote } from "../../src/plan/util/index.ts";
import { proof, withFileBackend } from "./support/proof.ts";
import { file } from "./support/rented/internet.ts";
import { fromSharing } from "./support/rented/sharing-guide.ts";
import { givenSite, TestSite } from "./support/rented/shop-site.ts";
import { fromGuide } from "./support/rented/small-shop.ts";
import { warningsIn } from "./support/rented/warnings.ts";
import { stopAtFirstFailure } from "./support/story.ts";
import { expectTargetsUp } from "./support/targets-up.ts";

/**
 * The guide to rented servers, with the installed package. The journeys in `test/soak/journeys` follow the rest of it.
 * `npm run prove -- --host` runs it too, without what only a test server can show: changing DNS records, notifications, and the exact warnings.
 */
const site = proof === undefined ? new TestSite() : givenSite(proof);
const simulated = site instanceof TestSite ? site : undefined;
const { shop, domain } = site;
const up = fromGuide("quorum up");
const visit = (path = "/") => shop.curl(`--fail-early 'https://${domain}${path}'`);
/** A command ends while the old pod drains, and Traefik needs a moment to drop that pod. */
const expectRelease = (text: string) => expect.poll(() => visit("/?[1-5]"), { timeout: 20_000 }).toBe(text.repeat(5));
const expectOrders = (count: number) =>
  expect.poll(() => visit("/orders"), { timeout: 120_000, interval: 1000 }).toBe(`${count} ordered, ${count} shipped`);
/** The cluster's DNS caches the absence of a record for half a minute, and cert-manager asks every ten seconds. */
const certificateWait = { timeout: 180_000, interval: 2000 };

function expectWarnings(output: string, warnings: unknown[], command?: string): void {
  if (simulated) expect.soft(warningsIn(output), command).toEqual(warnings);
}

const noBackup = expect.stringContaining("quorum:services.db.volumes contain data, but there is no backup of data");
const record = `${domain} A ${simulated?.server.address ?? ""}`;
const noRecord = expect.stringContaining(record);

vi.setConfig({ testTimeout: 900_000, hookTimeout: 900_000 });
stopAtFirstFailure();
beforeEach(({ onTestFailed }) =>
  onTestFailed(async () => {
    console.error(await shop.kubectl("get pods -A --request-timeout=5s 2>&1 || true"));
    console.error((await simulated?.server.trySsh("journalctl --lines=30 --unit=kubelet --unit=containerd"))?.stdout);
  }),
);

beforeAll(() => site.start());
afterAll(() => site.stop());

test("init and up take a Compose app to a new server, and the printed URL answers", async () => {
  const init = fromGuide("quorum init")
    .replace("shop.example.com", () => shellQuote(domain))
    .replace(/debian@\S+/, () => shellQuote(site.login));
  const written = await shop.shown(`${init} --env-file .env`);
  expect(written).toContain(record);
  expectWarnings(written, []);
  await shop.adaptStack();
  const output = await shop.shown(up);
  expect(output).toContain(`https://${domain}`);
  expect(output).not.toMatch(/^skipped/m);
  const status = await shop.shown("npx quorum status --stack prod");
  if (proof?.domain === undefined) expect(status).toContain(record);
  expectWarnings(output, [noBackup, noRecord]);
  expectWarnings(status, [noRecord]);
  // HTTPS must follow the record without another command.
  simulated?.point(domain);
  await expect.poll(() => visit(), certificateWait).toBe("first");
  await expectOrders(0);
  await visit("/order?[1-50]");
  await expectOrders(50);
  expect(await shop.kubectl("get nodes -o wide")).toContain("containerd://2.");
  // Debian's runc lacks this feature, so it shows which one containerd uses.
  expect(await shop.kubectl("get nodes -o 'jsonpath={..runtimeHandlers..userNamespaces}'")).toContain("true");
  expect(output).not.toContain("runc");
  if (simulated)
    expect((await simulated.server.trySsh("runc --version")).stdout).toContain(`runc version ${runcVersion}\n`);
});

if (proof?.domain !== undefined)
  test("the domain leads to the shop, with a certificate from the ACME server", async () => {
    const answer = await shop.typed(`curl -sS --insecure --verbose --max-time 20 https://${domain} 2>&1`);
    expect(answer).toContain("first");
    expect(/issuer: .*/.exec(answer)?.[0]).toMatch(/STAGING|Pebble/);
  });

test("the kubelet has the users' thresholds and reservations, and watches the server's own disk", async () => {
  const ask = async (path: string) => JSON.parse(await shop.kubectl(`get --raw /api/v1/nodes/server-1/proxy/${path}`));
  expect((await ask("configz")).kubeletconfig).toMatchObject({
    evictionHard: { "nodefs.available": "1Gi", "imagefs.available": "1Gi", "memory.available": "100Mi" },
    imageGCHighThresholdPercent: 70,
    kubeReserved: { memory: expect.any(String) },
    systemReserved: { memory: expect.any(String) },
  });
  const diskGiB = (await ask("stats/summary")).node.fs.capacityBytes / 2 ** 30;
  if (simulated) expect(Math.ceil(diskGiB)).toBe(40);
  expect(Math.abs(diskGiB - Number(/diskGiB: (\d+)/.exec(shop.read("Pulumi.prod.yaml"))?.[1]))).toBeLessThan(2);
});

test("no request fails during a change and its rollback", async () => {
  const failed = await site.failedVisits(async () => {
    await shop.release("second");
    const output = await shop.shown(up);
    expect(output).toMatch(/sent 1 of \d+ layers/);
    expectWarnings(output, [noBackup]);
    await expectRelease("second");
    expectWarnings(await shop.shown("npx quorum rollback --stack prod"), [noBackup]);
    await expectRelease("first");
  });
  expect(failed).toEqual([]);
});

test("staging shares the server, with its own database, and production fails no request", async () => {
  shop.write({ "../staging.env": shop.read(".env").replaceAll("=", "=staging-") });
  await shop.shown(fromSharing("new staging"));
  expect(await site.failedVisits(() => shop.shown(fromSharing("staging.env")))).toEqual([]);
  simulated?.point(domain, "staging.example.com");
  await expect
    .poll(() => shop.curl("https://staging.example.com/orders"), certificateWait)
    .toBe("0 ordered, 0 shipped");
  if (simulated)
    expect(readFileSync(file("internet.log"), "utf8").match(/set (IN)?VALID/g)).toEqual(["set VALID", "set VALID"]);
  expect(await shop.shown("! npx quorum down --stack prod")).toContain("stack staging of shop-");
  await shop.shown("npx quorum down --stack staging --yes");
  await shop.release("first");
});

if (simulated || proof?.bucket !== undefined)
  test("with backups, a dropped table comes back", async () => {
    await shop.addBackups();
    if (simulated) await shop.addDeadMansSwitch();
    // The test's bucket lacks the guide's versioning, so this is deserved.
    expectWarnings(await shop.shown(up), [expect.stringContaining("can destroy the backups")]);
    expect(await shop.shown(fromGuide("CREATE TABLE trial"))).toMatch(/count \n-+\n +1000\n/);
    await expectOrders(50);
    expect(await shop.kubectl("get pods,events -A -o yaml")).not.toMatch(/OOMKilled|Evicted|Preempted|Insufficient/);
  });

if (simulated)
  test("with a receiver, someone is notified, and no warning is left", async () => {
    const { notifications } = simulated.internet;
    for (const command of [fromGuide("alert test"), up, fromGuide("quorum status")])
      expectWarnings(await shop.shown(command), [], command);
    await expect.poll(() => notifications.join("\n"), certificateWait).toMatch(/^\/heartbeat /m);
    expect(notifications.join("\n")).toMatch(/^\/slack .*test/im);
  });

test("with the lines that init has suggested, the dashboards open at the output's URL, and only with their password", async () => {
  const suggested = /# (?=ingress:$| {2}(hostname|tls|basicAuth):)/gm;
  shop.write({ "Pulumi.prod.yaml": shop.read("Pulumi.prod.yaml").replaceAll(suggested, "") });
  simulated?.point(domain, `dashboards.${domain}`);
  const [, setPassword] = /then run (npx quorum secret set .*)/.exec(shop.read("Pulumi.prod.yaml")) ?? [];
  // The server of a proof is public, and so may be its log.
  shop.env = { ...shop.env, PASSWORD: randomUUID() };
  await shop.shown(`printenv PASSWORD | ${setPassword} --stack prod\n${up}`);
  const url = new URL((await shop.typed("npx quorum output urls.dashboards --stack prod")).trim());
  const get = (path: string, login: string) => shop.curl(`--location ${login} '${new URL(path, url).href}'`);
  const [admin, query] = ['-u "admin:$PASSWORD"', "/dashboards/prometheus/api/v1/query?query=up"];
  await expect.poll(() => get(url.pathname, admin), certificateWait).toContain("<html");
  expect(await get(query, admin)).toContain('"__name__":"up"');
  for (const path of [url.pathname, query, "/dashboards/data/", "/metrics", "/select/logsql/query?query=*"])
    for (const login of ["", "-u admin:wrong"]) await expect(get(path, login), path).rejects.toThrow("error: 401");
});

test("every target of Prometheus is up", () => expectTargetsUp((expression) => shop.query(expression)));

// CI has only a stand-in for the provider that runs host steps.
if (proof !== undefined) {
  const variables = withFileBackend(proof);
  test("Pulumi's next preview is empty, after the move to its backend and after a changed host step", async () => {
    const preview = "pulumi preview --stack prod --expect-no-changes";
    shop.env = { ...shop.env, ...variables };
    // Pulumi keeps its secrets in the stack file, and the refusal has a command for each.
    const refusal = await shop.shown(`pulumi stack init prod\n! ${up} --engine cli`);
    const sources: Record<string, string> = {
      POSTGRES_PASSWORD: "DB_PASSWORD",
      admin: "PASSWORD",
      password: "BACKUP_PASSWORD",
    };
    const commands = [...refusal.matchAll(/pulumi config set .*\.(\w+)' .*/g)].map(
      ([command, name = ""]) => `printenv ${sources[name] ?? name} | ${command}`,
    );
    await shop.shown(["set -a; . ./.env", ...commands].join("\n"));
    await shop.shown(`${up} --engine cli\n${preview}`);
    shop.edit({ "controlPlane/kubelet/containerLogMaxFiles": 4 });
    await shop.shown(`pulumi up --stack prod --yes --skip-preview\n${preview}`);
    expect(await shop.kubectl("get --raw /api/v1/nodes/server-1/proxy/configz")).toContain('"containerLogMaxFiles":4');
    await expectOrders(50);
  });
}

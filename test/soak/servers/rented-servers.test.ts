import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, onTestFailed, test } from "vitest";
import { seriesOf } from "../../data/rules/other-programs.ts";
import { eventually } from "../../e2e/support/quorum.ts";
import { Internet, internet as routerAddress } from "../../e2e/support/rented/internet.ts";
import { RentedServer } from "../../e2e/support/rented/servers.ts";
import { packageArchive } from "../../support/package-archive.ts";
import { failedVisits, openPorts, openRequest, packetsBetween } from "../../e2e/support/rented/from-router.ts";
import { provideImages } from "../../e2e/support/rented/prod-stack.ts";
import { commands, guideBlock, ServerOwner } from "../../e2e/support/rented/server-owner.ts";

const { plan, up, replace } = commands;
const internet = new Internet();
const hosts = ["cp-a", "cp-b", "cp-c"];
const servers = [1, 2, 3].map((number) => new RentedServer(number));
const serverOf = (host: string) => servers[hosts.indexOf(host)] ?? expect.fail(`there is no host ${host}`);
const without = (server: RentedServer) => servers.filter((other) => other !== server);
let shop: ServerOwner;
let urls: string[] = [];

const typed = (lines: string) => shop.typed(lines);
const kubectl = (args: string) => shop.kubectl(args);
const curl = (args: string) => shop.curl(args);
const query = (expression: string) => shop.query(expression);
const hostOf = (app: string) => kubectl(`get pods -n apps -l app=${app} -o jsonpath={.items[0].spec.nodeName}`);
const publicPorts = { ipv4: [22, 80, 443, 6443], ipv6: [22, 6443] };

async function expectFailover(): Promise<void> {
  await eventually("a failed node", 180, async () => (await kubectl("get nodes")).includes("NotReady") || undefined);
  // Less than the five minutes after which its pods are replaced.
  await eventually("ten answers in a row", 150, async () => {
    for (const url of urls) await curl(`--fail-early '${url}?[1-10]'`);
    return true;
  });
}

async function expectServing(server: RentedServer): Promise<void> {
  await eventually("its pods", 600, async () => {
    for (const url of urls) await curl(`--connect-to ::${server.address}: ${url}`);
    const pods = await kubectl(
      "get pods -A -l '!job-name' --field-selector status.phase!=Failed,status.phase!=Succeeded -o jsonpath='{.items[*].status.conditions[?(@.type==\"Ready\")].status}'",
    );
    return !pods.includes("False") || undefined;
  });
}

async function whileOff(server: RentedServer, work?: () => Promise<void>): Promise<void> {
  await server.powerOff();
  try {
    await expectFailover();
    await work?.();
  } finally {
    await server.powerOn();
  }
  await expectServing(server);
}

/** The shop has two pods, so the requests of at least one server cross to another. */
async function expectEncryption(): Promise<void> {
  const inPlainText = (text: string) => serverOf("cp-a").trySsh(`echo ${text} >/dev/udp/${serverOf("cp-b").address}/9`);
  const packets = await packetsBetween(servers, async () => {
    await inPlainText("before-the-visits");
    for (const { address } of [...servers, ...servers]) {
      const cookie = `session=private-cookie-${"x".repeat(9000)}`;
      expect(
        await curl(`--connect-to ::${address}: -H 'Cookie: ${cookie}' https://shop.example.com/large`),
      ).toHaveLength(100_000);
    }
    await inPlainText("after-the-visits");
    await sleep(2000);
  });
  expect([...new Set(packets.match(/(before|after)-the-visits|private-cookie/g))]).toEqual([
    "before-the-visits",
    "after-the-visits",
  ]);
}

describe("Pulumi.prod.yaml on three new servers", () => {
  beforeAll(async () => {
    shop = new ServerOwner();
    const unavailable = await provideImages();
    await shop.shell(`git init --quiet && npm install -D ${await packageArchive()}`);
    await internet.start();
    await internet.startAccounts();
    for (const server of servers) await server.create();
    await shop.writeStack(servers, unavailable);
  }, 3_600_000);

  afterAll(async () => {
    for (const server of servers) await server.remove();
    await internet.stop();
    shop.remove();
  });

  test("without the DNS records, up stops before it changes a server", async () => {
    await expect(typed(up)).rejects.toThrow("cp-c cannot resolve that name");
    for (const server of servers)
      expect((await server.trySsh("command -v containerd kubelet; ls /etc/kubernetes")).stdout).toBe("");
  });

  test("with the plan's records, one up serves every URL over HTTPS at every server", async () => {
    onTestFailed(async () => console.error(await kubectl("get pods -A -o wide")));
    internet.setRecords(await shop.records());
    const output = await typed(up);
    console.log(output);
    urls = [...output.matchAll(/^urls\.\S+ +(\S+)$/gm)].map(([, url = ""]) => url);
    expect(urls).toEqual(expect.arrayContaining(["https://metricsdemo.example.com", "https://pay.example.com/pay"]));
    for (const url of urls) for (const { address } of servers) await curl(`--connect-to ::${address}: ${url}`);
    // Through both services of the mesh, to the external one.
    expect(await curl("--location http://pay.example.com/pay")).toMatch(/svca[^]*svcb[^]*msgd/);
  });

  test("a second up changes nothing", async () => {
    expect(await typed(`${up} --verbose`)).toMatch(/nothing to change: \d+ objects, \d+ host steps/);
  });

  test("the database comes back from its backup, and the plan names its host", async () => {
    expect(await typed(guideBlock("CREATE TABLE trial"))).toMatch(/count \n-+\n +1000\n/);
    await typed("npx quorum backup run etcd --stack prod");
    const host = await hostOf("db");
    expect(await typed(plan)).toMatch(new RegExp(`^ +${host} .* apps/\\S*db`, "m"));
  });

  test("Prometheus scrapes every target and the certificates, and the dead man's switch is notified", async () => {
    await expect.poll(async () => (await query("up == 0")).trim(), { timeout: 180_000, interval: 5000 }).toBe("");
    await expect
      .poll(() => query('certmanager_certificate_ready_status{condition="True"} == 1'), {
        timeout: 180_000,
        interval: 5000,
      })
      .toContain("svca-tls");
    await expect
      .poll(() => query("database:up:max == 1"), { timeout: 180_000, interval: 5000 })
      .toContain('service="db"');
    // The exporter does not trust Pebble, so only the checks of the Services pass.
    await expect.poll(() => query("count(site:up:bool == 1)"), { timeout: 180_000, interval: 5000 }).toContain("=> 3 ");
    for (const { selector } of seriesOf("cert-manager")) expect(await query(selector), selector).toContain("svca-tls");
    await expect
      .poll(() => internet.notifications.join("\n"), { timeout: 180_000 })
      .toMatch(/^\/heartbeat .*Watchdog/m);
  });

  test("strangers reach only SSH, the sites and the API, and the app sees their address", async () => {
    for (const server of servers) {
      expect(await openPorts(server)).toEqual(publicPorts);
      const forged = `--connect-to ::${server.address}: -H 'X-Forwarded-For: 192.0.2.1'`;
      expect(await curl(`${forged} https://shop.example.com`)).toBe(`first ${routerAddress}`);
    }
  });

  test("no cookie is readable between the servers, and large requests and answers arrive", expectEncryption);

  test("a pod reaches no pod that it does not call, on any server", async () => {
    const addresses = await kubectl("get pods -n monitoring -l app=alertmanager -o jsonpath={.items[*].status.podIP}");
    const tries = `for pod in ${addresses}; do timeout 4 bash -c "</dev/tcp/$pod/9093" && echo open || echo $?; done`;
    expect(await typed(`npx quorum exec shop --stack prod -- bash -c '${tries}'`)).toBe("124\n124\n");
  });

  test("an update of Traefik fails no request while streams are open, and needs no SSH", async ({ onTestFinished }) => {
    for (const server of servers) onTestFinished((await openRequest(server, "/stream")).stop);
    shop.edit({ "ingress/trustedProxies": [`${routerAddress}/32`] });
    const failed = await failedVisits(servers, async () => {
      console.log(await typed(`SSH_AUTH_SOCK= ${up} 2>&1`));
      await expect
        .poll(() => kubectl("get pods -n ingress"), { timeout: 180_000, interval: 5000 })
        .not.toContain("Terminating");
    });
    expect(failed).toEqual([]);
    for (const { address } of servers)
      expect(
        await curl(`--connect-to ::${address}: -H 'X-Forwarded-For: 192.0.2.1' https://shop.example.com`),
      ).toContain("192.0.2.1");
  });

  test("with the first server off, a release is deployed and rolled back; it returns by itself", () =>
    whileOff(serverOf("cp-a"), async () => {
      const failed = await failedVisits(without(serverOf("cp-a")), async () => {
        shop.edit({ "services/shop/env/RELEASE": "second" });
        console.log(await typed(`${up} 2>&1`));
        expect(await curl("https://shop.example.com")).toMatch(/^second /);
        console.log(await typed("npx quorum rollback --stack prod --timeout 900 2>&1"));
        expect(await curl("https://shop.example.com")).toMatch(/^first /);
      });
      expect(failed).toEqual([]);
    }));

  test("the database's server is destroyed, and every row returns on one with another address", async () => {
    await shop.sql(
      "DROP TABLE IF EXISTS orders; CREATE TABLE orders AS SELECT id, md5(id::text) FROM generate_series(1, 5000) id",
    );
    const orders = () => shop.sql("SELECT count(*), md5(string_agg(md5, '' ORDER BY id)) FROM orders");
    const before = await orders();
    expect(before).toMatch(/^5000\|/);
    await typed("npx quorum backup run db/data --stack prod");
    const host = await hostOf("db");
    const server = new RentedServer(4);
    await serverOf(host).remove();
    servers[hosts.indexOf(host)] = server;
    await server.create();
    await expectFailover();
    shop.edit({ [`controlPlane/hosts/${host}/address`]: server.address });
    internet.setRecords(await shop.records());
    const began = performance.now();
    const failed = await failedVisits(without(server), async () => {
      console.log(await typed(`${replace(host)} --yes 2>&1`));
    });
    console.log(`${host} was replaced in ${((performance.now() - began) / 1000).toFixed(0)} s`);
    expect(await orders()).toBe(before);
    await expectServing(server);
    expect(await openPorts(server)).toEqual(publicPorts);
    await expectEncryption();
    expect(failed).toEqual([]);
  });

  test("a reboot lets requests end, and the same ports answer after it", async () => {
    const server = serverOf(await hostOf("shop"));
    // Traefik sends them to the shop's pods in turn.
    const requests = await Promise.all([1, 2, 3, 4].map(() => openRequest(server, "/slow")));
    await server.reboot();
    await expectServing(server);
    for (const { ended } of requests) expect(await ended).toBe(`slow first ${routerAddress}`);
    expect(await openPorts(server)).toEqual(publicPorts);
    await expectEncryption();
  });

  test.each(["cp-b", "cp-c"])("with %s off, the app and the API answer; it returns by itself", (host) =>
    whileOff(serverOf(host)),
  );
});

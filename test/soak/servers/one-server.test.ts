import { readFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { eventually } from "../../e2e/support/quorum.ts";
import { file, Internet } from "../../e2e/support/rented/internet.ts";
import type { RentedServer } from "../../e2e/support/rented/servers.ts";
import { failedVisits, openPorts } from "../../e2e/support/rented/from-router.ts";
import { describeUse, platformUse, podUse } from "../support/pod-use.ts";
import { fromGuide, SmallShop, smallServer } from "../../e2e/support/rented/small-shop.ts";

const [init, up] = [`${fromGuide("quorum init").trim()} --env-file .env`, fromGuide("quorum up")];
const internet = new Internet();
const [first, second, third] = [smallServer(1), smallServer(2), smallServer(3)];
const [replacement, lastReplacement] = [smallServer(4), smallServer(5)];
const clones: SmallShop[] = [];
let shop: SmallShop;
let ordered = 0;

const type = (lines: string, clone = shop) => clone.shown(lines);

async function newClone(): Promise<SmallShop> {
  await shop.commit();
  const clone = await shop.clone();
  clones.push(clone);
  return clone;
}

const visit = (path = "/", server?: RentedServer) =>
  shop.curl(`--fail-early --connect-to ::${server?.address ?? ""}: 'https://shop.example.com${path}'`);
const pointAt = (...servers: RentedServer[]) =>
  internet.setRecords({ "shop.example.com": servers.map(({ address }) => address) });
const acmeOrders = () => readFileSync(file("internet.log"), "utf8").match(/Added order/g)?.length ?? 0;

const expectOrders = (server?: RentedServer) =>
  expect
    .poll(() => visit("/orders", server), { timeout: 300_000, interval: 2000 })
    .toBe(`${ordered} ordered, ${ordered} shipped`);

async function order(count: number): Promise<void> {
  await expectOrders();
  await visit(`/order?[1-${count}]`);
  ordered += count;
  await expectOrders();
}

async function moveFirstHost({ address }: RentedServer): Promise<void> {
  const hostKey = /ssh-ed25519 \S+/.exec(await shop.typed(`ssh-keyscan -t ed25519 ${address}`))?.[0];
  shop.edit({ "controlPlane/hosts/server-1/address": address, "controlPlane/hosts/server-1/hostKey": hostKey });
  await shop.commit();
}

describe("a Compose app on a server of 4 GiB, by the guide", () => {
  beforeAll(async () => {
    clones.push((shop = new SmallShop()));
    await shop.create();
    await internet.start();
    await internet.startAccounts();
    await first.create();
  }, 3_600_000);

  afterAll(async () => {
    for (const clone of clones) await clone.discard();
    for (const server of [first, second, third, replacement, lastReplacement]) await server.remove();
    await internet.stop();
  });

  test("init writes the server's sizes, and names one DNS record", async () => {
    expect(await type(init)).toContain(`shop.example.com A ${first.address}`);
    expect(await type("cat Pulumi.prod.yaml")).toContain("memoryMiB: 3820");
    await shop.adaptStack();
    pointAt(first);
  });

  test.each([
    ["a refused key", "mv /home/debian/.ssh /root/kept", "mv /root/kept /home/debian/.ssh", "ssh-add"],
    ["a password for sudo", "sed -i s/NOPASS/PASS/ $sudoers", "sed -i s/PASS/NOPASS/ $sudoers", "without a password"],
    [
      "a program at port 80",
      "systemd-run -u other systemd-socket-activate -l 80 true",
      "systemctl stop other",
      /\b80\b/,
    ],
  ])("%s stops up before the server changes", async (_, cause, undo, message) => {
    const asRoot = (script: string) => first.trySsh(`sudoers=/etc/sudoers.d/debian; ${script}`);
    await asRoot(cause);
    expect(await type(`! ${up}`).finally(() => asRoot(undo))).toMatch(message);
    expect((await asRoot("command -v containerd kubelet; ls /etc/kubernetes")).stdout).toBe("");
  });

  test("after up, the app answers over HTTPS, and strangers reach no registry", async () => {
    expect(await type(up)).toContain("https://shop.example.com");
    expect(await visit()).toBe("first");
    await order(200);
    expect(await openPorts(first)).toEqual({ ipv4: [22, 80, 443, 6443], ipv6: [22, 6443] });
    const ask = "timeout 4 bash -c '</dev/tcp/10.96.0.5/5000'; echo $?";
    expect((await first.trySsh(ask)).stdout).toBe("0\n");
    expect(await shop.typed(`set +e; ip route add 10.96.0.5 via ${first.address}; ${ask}`)).toBe("124\n");
    expect(await shop.typed(`set +e; npx quorum exec web --stack prod -- ${ask}`)).toBe("124\n");
  });

  test("a changed line sends one layer, and no request fails during it or the rollback", async () => {
    const failed = await failedVisits([first], async () => {
      await shop.release("second");
      expect(await type(up)).toMatch(/sent 1 of \d+ layers/);
      expect(await visit()).toBe("second");
      await type("npx quorum rollback --stack prod");
      expect(await visit()).toBe("first");
    });
    expect(failed).toEqual([]);
  });

  test("a colleague reads and deploys from a new clone", async () => {
    const clone = await newClone();
    expect(await type(fromGuide("quorum status"), clone)).toContain("the shop is open");
    await type(up, clone);
    expect(await visit()).toBe("second");
    expect(await type(up)).toMatch(/^warning: quorum:services\.db\.volumes .*backup[^]*^nothing to change/m);
  });

  test("the image of releases that are no longer kept is deleted", async () => {
    const names = await shop.kubectl("get configmaps -n quorum-system -o name");
    await shop.kubectl(`delete -n quorum-system ${names.match(/\S+-release-\S+\.[13]$/gm)?.join(" ") ?? ""}`);
    const blobs = async () =>
      Number((await first.trySsh("find /var/lib/quorum/volumes -path '*/v2/blobs/*' -type f | wc -l")).stdout);
    const before = await blobs();
    expect(await type(up)).toContain("deleted 1 image");
    // Its manifest, its configuration, and the layer with the code.
    expect(before - (await blobs())).toBe(3);
  });

  test("with backups and a receiver, someone is notified, and a table comes back", async () => {
    await shop.addBackups();
    await type(up);
    await type(fromGuide("alert test"));
    expect(internet.notifications.join("\n")).toMatch(/^\/slack .*test/im);
    expect(await type(fromGuide("CREATE TABLE trial"))).toMatch(/count \n-+\n +1000\n/);
    await expectOrders();
  });

  test("the platform requests at most one core and 1.5 GiB, and nothing has run out of memory", async () => {
    const pods = await podUse(shop, 45);
    const platform = platformUse(pods);
    console.log(
      [...pods, { name: "platform", ...platform }].map((pod) => `${pod.name}: ${describeUse(pod)}`).join("\n"),
    );
    expect(platform.requestedMillis).toBeLessThanOrEqual(1000);
    expect(platform.requestedMiB).toBeLessThanOrEqual(1536);
    expect(await shop.kubectl("get pods,events -A -o yaml")).not.toMatch(/OOMKilled|Evicted|Preempted|Insufficient/);
    expect((await shop.query("up == 0")).trim()).toBe("");
  });

  test("after a reboot, the pods pull their images from the server's registry, and have every row", async () => {
    const images = "ctr -n k8s.io images";
    const built = `${images} ls | awk '/^registry.quorum.internal/ { print $3 }'`;
    await first.trySsh(`${images} rm $(${images} ls | grep -F "$(${built})" | cut -d' ' -f1)`);
    expect(await first.trySsh(built)).toMatchObject({ stdout: "", stderr: "" });
    await first.reboot();
    await order(100);
    expect((await first.trySsh(built)).stdout).toContain("sha256:");
  });

  test("the server is destroyed, and every row returns on a new one; the certificate comes once DNS follows", async () => {
    await type("npx quorum backup run db/data --stack prod");
    await first.remove();
    await replacement.create();
    shop = await newClone();
    await moveFirstHost(replacement);
    await shop.setSecrets();
    const orders = acmeOrders();
    const recovery = await type(fromGuide("restore all"));
    expect(recovery).toMatch(/apiUrl.*: from the backup of/);
    expect(recovery).toContain(`shop.example.com A ${replacement.address}`);
    expect(await shop.typed("npx quorum exec web --stack prod -- printenv PAYMENT_KEY")).toBe("key-of-no-bank\n");
    pointAt(replacement);
    await eventually("the certificate", 240, () => visit("/"));
    expect(acmeOrders()).toBe(orders + 1);
    await order(100);
  });

  test("it grows to three servers, each of which serves every row", async () => {
    for (const server of [second, third]) await server.create();
    shop.addKeys("server-2");
    const failed = await failedVisits([replacement], () => type(up));
    pointAt(replacement, second, third);
    for (const server of [replacement, second, third]) await expectOrders(server);
    await order(100);
    expect(failed).toEqual([]);
  });

  test("the first of them is lost: the others answer, and its replacement gets the rows and the images", async () => {
    await type("npx quorum backup run db/data --stack prod");
    await replacement.remove();
    await lastReplacement.create();
    pointAt(lastReplacement, second, third);
    await eventually("ten answers in a row", 240, () => visit("/?[1-10]", second));
    expect(await type("npx quorum status --stack prod || true")).toMatch(/^\W*web /m);
    await moveFirstHost(lastReplacement);
    await type(`${fromGuide("control-plane replace")} --yes`);
    await expectOrders(lastReplacement);
  });
});

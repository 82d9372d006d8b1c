import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFailed, test } from "vitest";
import { seriesOf } from "../data/rules/other-programs.ts";
import { existingHosts, stopHost } from "../../src/local/hosts.ts";
import { binaryPath, runsPackaged } from "../../src/local/toolchain/index.ts";
import { shellQuote } from "../../src/plan/util/index.ts";
import { packageRoot } from "../../src/system/paths.ts";
import { eventually, succeed } from "../e2e/support/quorum.ts";
import { file, Internet, withRouter } from "../e2e/support/rented/internet.ts";
import { RentedServer } from "../e2e/support/rented/servers.ts";
import { packageArchive } from "../support/package-archive.ts";
import { smallApp, UserRepository } from "../support/user-repository.ts";
import { prodSecrets, prodStack, provideImages } from "./support/prod-stack.ts";

const page = readFileSync(join(packageRoot, "docs/guides/rented-servers.md"), "utf8");
const [keygen = "", pin = "", plan = "", up = "", restore = ""] = [...page.matchAll(/```sh\n([^`]*)\n```/g)].map(
  ([, block]) => block,
);

const internet = new Internet();
const servers = [1, 2, 3].map((number) => new RentedServer(number));
let shop: UserRepository;
let urls: string[] = [];

/** Runs commands in the user's repository, on a machine that reaches the servers. */
const typed = (lines: string) => {
  const settings = [`SSH_AUTH_SOCK=${file("agent.sock")}`, `NODE_EXTRA_CA_CERTS=${file("site.crt")}`];
  return shop.shell(["nsenter", ...withRouter("env", ...settings, "bash", "-ec", lines)].map(shellQuote).join(" "));
};
const kubectl = (args: string) =>
  typed(`${binaryPath("kubernetes", "kubectl")} --kubeconfig .quorum/prod.kubeconfig ${args}`);
/** A client that trusts only Pebble. */
const curl = (args: string) =>
  typed(
    `curl -sS --fail-with-body --connect-timeout 8 --max-time 20 --cacert ${file("pebble.crt")} --capath /nonexistent ${args}`,
  );
const query = (expression: string) =>
  kubectl(`exec -n monitoring prometheus-0 -- promtool query instant http://localhost:9090 '${expression}'`);

// The stack file names the shipped Kubernetes, which conda-forge does not have: run it with QUORUM_COMPILE=1.
describe.skipIf(runsPackaged())("Pulumi.prod.yaml on three new servers, by the guide", () => {
  const stopped = existingHosts();

  beforeAll(async () => {
    shop = new UserRepository("shop", smallApp("hello", 8080));
    // Two cores cannot run both clusters.
    for (const name of stopped) await stopHost(name);
    const unavailable = await provideImages();
    await shop.shell(`git init --quiet && npm install -D ${await packageArchive()}`);
    await internet.start();
    await internet.startAccounts();
    for (const server of servers) await server.create();
    await typed("npx --no quorum init --local");
    const recipient = /age1\w+/.exec(await typed(keygen))?.[0] ?? "";
    shop.write({
      "Pulumi.prod.yaml": prodStack(servers, recipient, unavailable),
      ".quorum/secrets.prod.yaml": prodSecrets,
    });
    await typed(pin);
  }, 3_600_000);

  afterAll(async () => {
    for (const server of servers) await server.remove();
    await internet.stop();
    shop.remove();
    if (stopped.length > 0) await succeed(["start"]);
  });

  test("without the DNS records, up stops before it changes a server", async () => {
    await expect(typed(up)).rejects.toThrow("cp-c cannot resolve that name");
    for (const server of servers)
      expect((await server.trySsh("command -v containerd kubelet; ls /etc/kubernetes")).stdout).toBe("");
  });

  test("with the plan's records, one up serves every URL over HTTPS at every server", async () => {
    onTestFailed(async () => console.error(await kubectl("get pods -A -o wide")));
    const records = [...(await typed(plan)).matchAll(/^ +(\S+\.example\.com) +([\d., ]+)/gm)];
    internet.setRecords(
      Object.fromEntries(records.map(([, name = "", addresses = ""]) => [name, addresses.split(", ")])),
    );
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
    expect(await typed(restore)).toMatch(/count \n-+\n +1000\n/);
    const host = await kubectl("get pods -n apps -l app=db -o jsonpath={.items[0].spec.nodeName}");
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
    for (const { selector } of seriesOf("cert-manager")) expect(await query(selector), selector).toContain("svca-tls");
    await expect
      .poll(() => internet.notifications.join("\n"), { timeout: 180_000 })
      .toMatch(/^\/heartbeat .*Watchdog/m);
  });

  test.each(servers)("with $name off, the app and the API answer; it returns by itself", async (server) => {
    await server.powerOff();
    try {
      await eventually(
        "a failed node",
        180,
        async () => (await kubectl("get nodes")).includes("NotReady") || undefined,
      );
      // Less than the five minutes after which its pods are replaced.
      await eventually("ten answers in a row", 150, async () => {
        for (const url of urls) await curl(`--fail-early '${url}?[1-10]'`);
        return true;
      });
    } finally {
      await server.powerOn();
    }
    await eventually("its pods", 600, async () => {
      for (const url of urls) await curl(`--connect-to ::${server.address}: ${url}`);
      const pods = await kubectl(
        "get pods -A -l '!job-name' -o jsonpath='{.items[*].status.conditions[?(@.type==\"Ready\")].status}'",
      );
      return !pods.includes("False") || undefined;
    });
  });
});

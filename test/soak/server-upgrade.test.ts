import { expect, test } from "vitest";
import { existingHosts, stopHost } from "../../src/local/hosts.ts";
import { runsPackaged } from "../../src/local/toolchain/index.ts";
import { shellQuote } from "../../src/plan/util/index.ts";
import { packageRoot } from "../../src/system/paths.ts";
import { succeed } from "../e2e/support/quorum.ts";
import { Internet } from "../e2e/support/rented/internet.ts";
import { RentedServer } from "../e2e/support/rented/servers.ts";
import { packageArchive } from "../support/package-archive.ts";
import { failedVisits, openPorts } from "./support/from-router.ts";
import { provideImages } from "./support/prod-stack.ts";
import { guide, ServerOwner } from "./support/server-owner.ts";

/** A control-plane host and a worker, with only the shop, its database, and metrics. */
const smaller = {
  ...Object.fromEntries(
    [
      "mesh",
      "jobs",
      "services/metricsdemo",
      "services/svca",
      "services/svcb",
      "services/shop/mesh",
      "controlPlane/hosts/cp-c",
    ].map((key) => [key, undefined]),
  ),
  "controlPlane/hosts/cp-a/schedulable": true,
  "controlPlane/hosts/cp-b/role": "worker",
  "monitoring/prometheus/replicas": 1,
  "monitoring/alertmanager/replicas": 1,
  "monitoring/zipkin/enabled": false,
  "monitoring/collector/gateway": { enabled: false },
};

// The stack file names the shipped Kubernetes, which conda-forge does not have: run it with QUORUM_COMPILE=1.
test.skipIf(runsPackaged())(
  "servers that 7f5be20a has set up move to edition 4 with their data",
  async ({ onTestFinished }) => {
    const [internet, shop, stopped] = [new Internet(), new ServerOwner(), existingHosts()];
    const servers = [1, 2].map((number) => new RentedServer(number));
    onTestFinished(async () => {
      for (const server of servers) await server.remove();
      await internet.stop();
      shop.remove();
      if (stopped.length > 0) await succeed(["start"]);
    }, 900_000);
    for (const name of stopped) await stopHost(name);
    const unavailable = await provideImages("flannel");
    await shop.shell(`git init --quiet
    git clone --quiet --no-checkout ${shellQuote(packageRoot)} ../old
    (cd ../old && git checkout --quiet 7f5be20a && npm run build && npm pack ./dist)
    npm install -D ../old/quorum-*.tgz`);
    await internet.start();
    await internet.startAccounts();
    for (const server of servers) await server.create();
    await shop.writeStack(servers, unavailable, smaller);
    internet.setRecords(await shop.records());
    await shop.typed(guide.up);
    await shop.sql("CREATE TABLE orders AS SELECT generate_series(1, 5000) id");
    for (const server of servers) expect((await openPorts(server)).ipv4).toContain(10_249);
    const pods = async () => {
      const columns = "NAME:.metadata.name,CONTAINER:.status.containerStatuses[0].containerID";
      return (await shop.kubectl(`get pods -A -l '!job-name' -o custom-columns=${columns} | tr -s ' '`)).split("\n");
    };
    const before = await pods();

    await shop.shell(`npm install -D ${await packageArchive()}`);
    shop.edit({ edition: 4 });
    const failed = await failedVisits(servers, async () => console.log(await shop.typed(`${guide.up} 2>&1`)));

    const after = await pods();
    const restarted = before.filter((line) => !after.includes(line)).map((line) => line.replace(/ .*/, ""));
    console.log(`restarted: ${restarted.join(", ")}`);
    expect(restarted.filter((name) => /^(etcd|kube-apiserver|db|shop)-/.test(name))).toEqual([]);
    expect(await shop.sql("SELECT count(*) FROM orders")).toBe("5000");
    expect((await Promise.all(servers.map(openPorts))).map(({ ipv4 }) => ipv4)).toEqual([
      [22, 80, 443, 6443],
      [22, 80, 443],
    ]);
    expect(await shop.typed(`${guide.up} --verbose`)).toContain("nothing to change");
    expect(failed).toEqual([]);
  },
);

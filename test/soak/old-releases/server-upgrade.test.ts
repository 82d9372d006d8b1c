import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { existingHosts, stopHost } from "../../../src/local/hosts.ts";
import { succeed } from "../../e2e/support/quorum.ts";
import { Internet } from "../../e2e/support/rented/internet.ts";
import { RentedServer } from "../../e2e/support/rented/servers.ts";
import { earlierArchive, packageArchive } from "../../support/package-archive.ts";
import { failedVisits, openPorts } from "../../e2e/support/rented/from-router.ts";
import { provideImages } from "../../e2e/support/rented/prod-stack.ts";
import { commands, ServerOwner } from "../../e2e/support/rented/server-owner.ts";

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
  "services/db/volumes/data/storageGiB": 1,
  "services/db/pod/affinity/nodeAffinity/preferredDuringSchedulingIgnoredDuringExecution": [
    {
      weight: 100,
      preference: { matchExpressions: [{ key: "kubernetes.io/hostname", operator: "In", values: ["cp-b"] }] },
    },
  ],
  "monitoring/prometheus/replicas": 1,
  "monitoring/alertmanager/replicas": 1,
  "monitoring/zipkin/enabled": false,
  "monitoring/collector/gateway": { enabled: false },
};

describe("servers that 7f5be20a has set up", () => {
  const [internet, stopped] = [new Internet(), existingHosts()];
  const [first, worker] = [new RentedServer(1), new RentedServer(2)];
  const servers = [first, worker];
  let shop: ServerOwner;

  afterAll(async () => {
    for (const server of servers) await server.remove();
    await internet.stop();
    shop.remove();
    if (stopped.length > 0) await succeed(["start"]);
  });

  beforeAll(async () => {
    shop = new ServerOwner();
    for (const name of stopped) await stopHost(name);
    const unavailable = await provideImages("flannel");
    await shop.shell(`git init --quiet && npm install -D ${await earlierArchive("7f5be20a")}`);
    await internet.start();
    await internet.startAccounts();
    for (const server of servers) await server.create();
    await shop.writeStack(servers, unavailable, smaller);
    internet.setRecords(await shop.records());
    await shop.typed(commands.up);
    await shop.sql("CREATE TABLE orders AS SELECT generate_series(1, 5000) id");
  }, 3_600_000);

  test("move to edition 4 with their data, and fail no request", async () => {
    for (const server of servers) expect((await openPorts(server)).ipv4).toContain(10_249);
    const pods = async () => {
      const columns = "NAME:.metadata.name,CONTAINER:.status.containerStatuses[0].containerID";
      return (await shop.kubectl(`get pods -A -l '!job-name' -o custom-columns=${columns} | tr -s ' '`)).split("\n");
    };
    const before = await pods();

    await shop.shell(`npm install -D ${await packageArchive()}`);
    shop.edit({ edition: 4 });
    const failed = await failedVisits(servers, async () => console.log(await shop.typed(`${commands.up} 2>&1`)));

    const after = await pods();
    const restarted = before.filter((line) => !after.includes(line)).map((line) => line.replace(/ .*/, ""));
    console.log(`restarted: ${restarted.join(", ")}`);
    expect(restarted.filter((name) => /^(etcd|kube-apiserver|db|shop)-/.test(name))).toEqual([]);
    expect(await shop.sql("SELECT count(*) FROM orders")).toBe("5000");
    expect((await Promise.all(servers.map(openPorts))).map(({ ipv4 }) => ipv4)).toEqual([
      [22, 80, 443, 6443],
      [22, 80, 443],
    ]);
    expect(await shop.typed(`${commands.up} --verbose`)).toContain("nothing to change");
    expect(failed).toEqual([]);
  });

  test("CI deploys from a new clone, without SSH or an administrator's kubeconfig", async () => {
    await shop.typed("npx quorum credentials create deploy --stack prod --out .quorum/deploy.kubeconfig");
    shop.edit({ "services/shop/env/RELEASE": "second" });
    await shop.typed(`git add . && git commit --quiet --message Second && git clone --quiet . ../ci
    export SSH_AUTH_SOCK= KUBECONFIG=$PWD/.quorum/deploy.kubeconfig
    cd ../ci && npm ci && ${commands.up}`);
    expect(await shop.curl("https://shop.example.com")).toMatch(/^second /);
  });

  test("a volume that outgrows its claim is named", async () => {
    await shop.typed("npx quorum exec db --stack prod -- fallocate --length 1200M /var/lib/postgresql/filler");
    // Volumes are otherwise measured once an hour, or when a percent of this machine's disk has filled.
    await shop.kubectl("delete pods -n local-path-storage -l app=volume-usage");
    const alerts = () => shop.query('ALERTS{alertname="PersistentVolumeExceedsClaim"}');
    await expect
      .poll(alerts, { timeout: 240_000, interval: 5000 })
      .toMatch(/^.*node="cp-b", persistentvolumeclaim="db-data".*\n$/);
  });

  test("without a new server, the lost worker's database returns on the other one", async () => {
    await shop.sql("INSERT INTO orders VALUES (5001)");
    await shop.typed("npx quorum backup run db/data --stack prod");
    await worker.remove();
    await expect.poll(() => shop.kubectl("get nodes"), { timeout: 180_000, interval: 3000 }).toContain("NotReady");
    shop.edit({ "controlPlane/hosts/cp-b": undefined });
    const resize = "npx quorum control-plane resize --dead cp-b --stack prod --timeout 900";
    await expect(shop.typed(resize)).rejects.toThrow(/db-data +is restored from the backup[^]*confirm it with --yes/);
    console.log(await shop.typed(`${resize} --yes 2>&1`));
    expect(await shop.sql("SELECT count(*) FROM orders")).toBe("5001");
    expect((await first.trySsh("nft list set inet quorum hosts")).stdout).toContain(`elements = { ${first.address} }`);
  });
});

import { existsSync } from "node:fs";
import { join } from "node:path";
import { expect, vi } from "vitest";
import { partVersion } from "../../../../src/local/toolchain/index.ts";
import { type Step, stepTimeout } from "../journey/journey.ts";
import { onServer } from "../journey/on-servers.ts";
import { addArchives, archives, fetchNewArchive, keyFile } from "./archives.ts";
import { type Cluster, type Host, hosts, patiently } from "./cluster.ts";

const up = "npx quorum up";
const operate = "npx quorum control-plane";
const unchanged = { summary: { created: 0, changed: 0, deleted: 0 } };

/** Every client of Kubernetes tolerates a pause of this many seconds. */
const failoverSeconds = 30;

/** What no operation on hosts may change: the pod templates, and the migration's Job. */
const appOf = (cluster: Cluster): Promise<string[]> =>
  Promise.all([
    cluster.kubectl("get deployments web worker -n apps -o 'jsonpath={..template} {..generation}'"),
    cluster.kubectl("get jobs -n apps -l quorum.dev/job=migrate -o 'jsonpath={.items[*].metadata.uid}'"),
  ]);

/** Part 3 of the guide to rented servers. */
export function growthStep(step: Step, cluster: Cluster): void {
  const { fixture } = cluster;
  const { shop } = fixture;
  step("one server grows to three, each of which serves, and up makes etcd's first archive once", async () => {
    expect(shop.read("Pulumi.prod.yaml"), "the size that init has read").toContain("memoryMiB: 3820");
    await cluster.prepareWrites();
    shop.addKeys("server-2");
    const missing = ([2, 3] as const).filter((number) => !cluster.hasRented(`server-${number}`, number));
    await Promise.all(missing.map((number) => cluster.rent(`server-${number}`, number)));
    shop.edit({ "images/registry": "registry.example.com/shop" });
    await addArchives(shop);
    await shop.commit();
    // The only API server restarts, so there is a pause without a failover.
    await cluster.underWrites(() => shop.shown(up));
    await shop.commit();
    await cluster.expectWhole();
    fixture.pointAt(...cluster.servers);
    const first = archives();
    expect(first).not.toEqual([]);
    expect(await shop.json("up")).toMatchObject(unchanged);
    expect(archives()).toEqual(first);
  });
}

export function lossSteps(step: Step, cluster: Cluster): void {
  const { fixture } = cluster;
  const { shop, site } = fixture;
  const awaitFailure = () => expect.poll(() => cluster.kubectl("get nodes"), patiently).toContain("NotReady");

  step(
    "the leader's server loses power during an up that uses it: that and other writes go on, a release is deployed and rolled back, and it returns",
    async () => {
      await cluster.ensureOn("server-2");
      // The database is on the first server.
      const [lost, { id }] = [cluster.serverOf("server-2"), await cluster.member("server-2")];
      for (const host of hosts)
        if ((await cluster.member(host)).isLeader) await cluster.etcdctl(host, `move-leader ${id}`);
      expect(await cluster.member("server-2")).toMatchObject({ isLeader: true });
      const pause = await cluster.underWrites(async () => {
        await site.withOutage("site", async () => {
          const generation = () => cluster.kubectl("get deployment web -n apps -o 'jsonpath={.metadata.generation}'");
          const before = await generation();
          shop.edit({ "services/web/env/DEPLOYED_AT": String(Date.now()) });
          await shop.commit();
          const running = shop.start(up);
          await running.until(async () => (await generation()) !== before);
          // As after a login through that host. The command's own login would undo an earlier edit, and it reads the file for each request.
          const kubeconfig = ".quorum/prod.kubeconfig";
          shop.write({ [kubeconfig]: shop.read(kubeconfig).replace(/(?<=server: https:\/\/)[^:]+/, lost.address) });
          const connections = () => shop.typed(`ss -Htnp state established dst ${lost.address}:6443`);
          await running.until(async () => /"(node|MainThread)/.test(await connections()));
          await lost.powerOff();
          fixture.pointAt(...cluster.servers.filter((server) => server !== lost));
          expect(await running.ended).toBe(0);
          await awaitFailure();
        });
        await shop.release("second");
        await shop.shown(up);
        await expect.poll(() => site.page(), patiently).toBe("second");
        await shop.shown("npx quorum rollback");
        await lost.powerOn();
        await cluster.expectWhole();
      });
      fixture.pointAt(...cluster.servers);
      expect(pause).toBeLessThan(failoverSeconds);
    },
  );

  step("the first server is destroyed, and replace brings back its data, but not the checkout's code", async () => {
    const [before, began] = [await appOf(cluster), Date.now()];
    const isRepeated = cluster.hasRented("server-1", 4);
    const destroy = async () => {
      await site.withOutage("pages", async () => {
        await cluster.serverOf("server-1").remove();
        fixture.pointAt(...cluster.servers.slice(1));
        await Promise.all([awaitFailure(), cluster.rent("server-1", 4)]);
      });
      const database = (await shop.status()).workloads.find(({ name }) => name === "db");
      expect(database?.problems.length).toBeGreaterThan(0);
      await shop.commit();
      await shop.exits(1, `${operate} replace server-1`);
    };
    if (!isRepeated) await shop.shown("npx quorum backup run db/data");
    const pause = await cluster.underWrites(() =>
      site.withRestore("database", began, async () => {
        if (!isRepeated) await destroy();
        await shop.shown(`${operate} replace server-1 --yes`);
        await shop.commit();
      }),
    );
    await cluster.expectWhole();
    fixture.pointAt(...cluster.servers);
    expect(await appOf(cluster)).toEqual(before);
    // Only a kubelet with a certificate of the cluster can serve this.
    await shop.kubectl("logs -n kube-system etcd-server-1 --tail 1");
    expect(pause).toBeLessThan(failoverSeconds);
  });
}

export function operationSteps(step: Step, cluster: Cluster): void {
  const { shop, site } = cluster.fixture;
  const version = partVersion("kubernetes");

  step("Kubernetes and etcd are upgraded by a minor version, although the command is killed once", async () => {
    const before = await appOf(cluster);
    const upgrade = `${operate} upgrade ${version.slice(1)}`;
    shop.edit({ "controlPlane/kubernetesVersion": version.slice(1) });
    await shop.commit();
    const seed = Number(process.env["QUORUM_SEED"] ?? Date.now() % 1000);
    const hasNewEtcd = async (host: Host) => `v${(await cluster.member(host)).version}` === partVersion("etcd");
    // A failed run may have upgraded some.
    const done = await Promise.all(hosts.map(hasNewEtcd));
    const left = hosts.filter((_, index) => !done[index]);
    const killAt = async (host: Host) => {
      console.log(`QUORUM_SEED=${seed} kills it as it upgrades ${host}`);
      const killed = shop.start(upgrade);
      const hasBegun = async () =>
        (await cluster.serverOf(host).trySsh("pgrep -f '[k]ubeadm upgrade (apply|node)'")).code === 0;
      let hasEnded = false;
      void killed.ended.finally(() => (hasEnded = true));
      // The other hosts may come first, which takes longer than `until` waits.
      await vi.waitUntil(async () => hasEnded || (await hasBegun()), { timeout: stepTimeout, interval: 3000 });
      expect(await killed.signal("KILL"), killed.output()).toBe(137);
    };
    const host = left[seed % left.length];
    // A drain stops the database, whose volume cannot move.
    const pause = await cluster.underWrites(() =>
      site.withOutage("database", async () => {
        if (host !== undefined) await killAt(host);
        await shop.shown(upgrade);
      }),
    );
    await cluster.expectWhole();
    expect(await shop.kubectl("get nodes -o 'jsonpath={..kubeletVersion}'")).toBe(hosts.map(() => version).join(" "));
    expect(JSON.parse(await shop.kubectl("get --raw /version"))).toMatchObject({ gitVersion: version });
    for (const each of hosts) expect(`v${(await cluster.member(each)).version}`).toBe(partVersion("etcd"));
    expect(await appOf(cluster)).toEqual(before);
    expect(pause).toBeLessThan(failoverSeconds);
  });

  step("renew replaces the certificates of every host, and leaves no host step", async () => {
    const serial = "openssl s_client -connect localhost:6443 </dev/null 2>/dev/null | openssl x509 -noout -serial";
    const serials = () => Promise.all(cluster.servers.map((server) => onServer(server, serial)));
    const processes = (name: string) => Promise.all(cluster.servers.map((server) => onServer(server, `pidof ${name}`)));
    const readers = async () =>
      (await Promise.all(["kube-apiserver", "kube-controller-manager", "kube-scheduler"].map(processes))).flat();
    const readySince = () =>
      cluster.kubectl(`get nodes -o 'jsonpath={..conditions[?(@.type=="Ready")].lastTransitionTime}'`);
    const kept = () => Promise.all([appOf(cluster), processes("etcd"), readySince()]);
    const [before, oldReaders, keptBefore] = [await serials(), await readers(), await kept()];
    expect(await cluster.underWrites(() => shop.shown(`${operate} renew`))).toBeLessThan(failoverSeconds);
    expect((await serials()).filter((each) => before.includes(each))).toEqual([]);
    expect((await readers()).filter((pid, index) => pid === oldReaders[index])).toEqual([]);
    expect(await kept()).toEqual(keptBefore);
    await cluster.expectWhole();
    const { steps } = await shop.json<{ steps: { action: string }[] }>("preview");
    expect(steps).not.toEqual([]);
    expect(steps.filter(({ action }) => action !== "same")).toEqual([]);
  });
}

export function recoveryStep(step: Step, cluster: Cluster): void {
  const { fixture } = cluster;
  const { shop, site } = fixture;
  const authority = () => onServer(cluster.serverOf("server-3"), "sha256sum </etc/kubernetes/pki/ca.crt");
  /** Has the result of `save`, as a repeated step may find no cluster. */
  const savedFile = "../saved.json";
  const save = async () => {
    const [before, app, began] = [await authority(), await appOf(cluster), Date.now()];
    await shop.kubectl("delete secret/opened configmap/later -n ledger --ignore-not-found");
    await shop.kubectl("create secret generic opened -n ledger --from-literal word=kept");
    await shop.shown("npx quorum backup run db/data");
    const archive = await fetchNewArchive(shop);
    await shop.kubectl("create configmap later -n ledger");
    return { before, app, began, archive };
  };

  step("all servers are lost, and an archive brings back the cluster with its CAs, Secrets and data", async () => {
    if (!existsSync(join(shop.directory, savedFile))) shop.write({ [savedFile]: JSON.stringify(await save()) });
    const { before, app, began, archive } = JSON.parse(shop.read(savedFile)) as Awaited<ReturnType<typeof save>>;
    const recover = `${operate} recover --dead ${hosts.join()} --from ${archive} --yes`;
    await site.withRestore("site", began, async () => {
      for (const server of cluster.servers) await server.remove();
      await Promise.all(hosts.map((host, index) => cluster.rent(host, index + 5)));
      await shop.commit();
      fixture.pointAt(...cluster.servers);
      await shop.exits(1, `${recover} --key ../other.key`);
      await shop.shown(`${recover} --key ${keyFile}`);
      await shop.commit();
      await cluster.expectWhole();
    });
    // The same command must not restore the archive over the healthy cluster.
    await shop.kubectl("create configmap recovered -n ledger");
    await shop.exits(1, `${recover} --key ${keyFile}`);
    await shop.kubectl("get configmap recovered -n ledger");
    await cluster.expectWrites();
    expect([await authority(), await appOf(cluster)]).toEqual([before, app]);
    expect(await shop.kubectl("get secret opened -n ledger -o 'jsonpath={.data.word}'")).toBe(btoa("kept"));
    expect(await shop.kubectl("get configmaps -n ledger -o name")).not.toContain("/later");
    // The store's credentials were restored with the data.
    await shop.shown("npx quorum backup run etcd");
  });
}

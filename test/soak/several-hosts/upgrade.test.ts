import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { killAtOutput } from "../../e2e/support/kill-command.ts";
import type { OwnHosts } from "../../e2e/support/own-hosts.ts";
import { currentVersion, hostsOfPrevious, ofRelease, previousVersion } from "../support/release-hosts.ts";

const kubelets = async (own: OwnHosts) =>
  (await own.kubectl(["get", "nodes", "--output", "jsonpath={.items[*].status.nodeInfo.kubeletVersion}"])).split(" ");
const serverVersion = async (own: OwnHosts) =>
  (JSON.parse(await own.kubectl(["get", "--raw", "/version"])) as { gitVersion: string }).gitVersion;
const etcdVersion = async (own: OwnHosts, host: string) =>
  /"version":"([^"]+)"/.exec(await own.etcdctl(host, "endpoint status -w json"))?.[1];

describe("one host", () => {
  const host = "up-8";
  let own: OwnHosts;
  beforeAll(async () => {
    own = await hostsOfPrevious({ name: "up-one", hosts: { [host]: "10.210.0.48" } }, console.log);
    await own.up();
  });
  afterAll(() => own.remove());

  test("rejects an upgrade to a version that is not in the file, and up rejects what it must not do", async () => {
    expect(await serverVersion(own)).toBe(`v${previousVersion}`);
    const other = await own.tryOperate("upgrade", currentVersion);
    expect(other.stderr).toMatch(/kubernetesVersion is 1\.36\.\d+, but the requested upgrade is to .*; set it to/);
    expect((await own.tryOperate("upgrade", "latest")).stderr).toMatch(
      /VERSION is "latest", but it must be a full version/,
    );
    own.change({ controlPlane: ofRelease("1.38.0") });
    expect((await own.tryOperate("upgrade", "1.38.0")).stderr).toMatch(/minor versions cannot be skipped/);
    own.change({ controlPlane: ofRelease("1.35.9") });
    expect((await own.tryOperate("upgrade", "1.35.9")).stderr).toMatch(/downgrades are not supported/);
    own.change({ controlPlane: ofRelease(currentVersion) });
  });

  test.each([
    "saves an etcd snapshot",
    "upgrades etcd, API server",
    "restarts its kubelet",
    "waits until up-8 is Ready",
    "records that the cluster runs",
  ])("killed by SIGKILL as it %s, and finally rerun: the same state, and nothing is lost", async (step) => {
    await killAtOutput(
      ["control-plane", "upgrade", currentVersion, ...own.flags()],
      new RegExp(`\\d/\\d ${host}: ${step}`),
      2000,
    );
  });

  test("and ends at the new version, including etcd's", async () => {
    const { stdout } = await own.operate("upgrade", currentVersion);
    expect(stdout).toContain("One member: the API is down while etcd");
    expect(await serverVersion(own)).toBe(`v${currentVersion}`);
    expect(await kubelets(own)).toEqual([`v${currentVersion}`]);
    expect(await etcdVersion(own, host)).toMatch(/^3\.7\./);
    const up = await own.up();
    expect(up.stdout).toContain("controlPlane.endpoint");
  });

  test("a rerun waits for an etcd that restarts, refuses one that stays down, and finishes once it is back", async () => {
    const [manifest, aside] = ["/etc/kubernetes/manifests/etcd.yaml", "/etc/kubernetes/etcd.aside"];
    const stopEtcd = () =>
      own.ssh(host, `mv ${manifest} ${aside}; while (: </dev/tcp/127.0.0.1/2379) 2>/dev/null; do sleep 1; done`);
    const upgradeWhileEtcdReturns = async () => {
      const [{ stdout }] = await Promise.all([
        own.operate("upgrade", currentVersion),
        own.ssh(host, `sleep 20; mv ${aside} ${manifest}`),
      ]);
      expect(stdout).toContain(`for etcd on ${host}, which may be restarting`);
      expect(await serverVersion(own)).toBe(`v${currentVersion}`);
    };
    await stopEtcd();
    await upgradeWhileEtcdReturns();
    await stopEtcd();
    expect((await own.tryOperate("upgrade", currentVersion)).stderr).toContain("has an etcd member that is down");
    // By now the API server fails its liveness probe, so it restarts during the next run.
    await upgradeWhileEtcdReturns();
  });
});

describe("three hosts", () => {
  const [a, b, c] = ["up-1", "up-2", "up-3"] as const;
  const balancer = { kind: "haproxy", address: "10.210.0.47" };
  let own: OwnHosts;
  beforeAll(async () => {
    own = await hostsOfPrevious(
      {
        name: "up-three",
        hosts: { [a]: "10.210.0.41", [b]: "10.210.0.42", [c]: "10.210.0.43" },
        controlPlane: { balancer },
        images: ["haproxy", "keepalived"],
      },
      console.log,
    );
    await own.up();
  });
  afterAll(() => own.remove());

  test("are upgraded by a minor version under writes, one member at a time, and no acknowledged write is lost", async () => {
    const writer = await own.write();
    own.change({ controlPlane: ofRelease(currentVersion, { balancer }) });
    const before = writer.now();
    const { stdout, seconds } = await own.operate("upgrade", currentVersion);
    expect(stdout).toMatch(/upgrade of cluster \S+ from Kubernetes 1\.36\.\d+ to .*, etcd from 3\.6\.\d+ to 3\.7\.\d+/);
    expect(stdout.match(/3 of 3 etcd members are healthy, quorum is 2: 1 can fail/g)?.length).toBeGreaterThanOrEqual(3);
    await writer.progress(20, 60);
    console.log(
      `upgrade of three hosts in ${Math.round(seconds)} s, ${writer.acknowledged.length} writes, longest gap ${Math.round(writer.longestGap(before).millis)} ms, ${writer.failed.length} calls failed`,
    );
    await writer.stop();
    expect(await writer.lost()).toEqual([]);
    expect(writer.backwards).toEqual([]);
    expect(await serverVersion(own)).toBe(`v${currentVersion}`);
    expect(await kubelets(own)).toEqual([1, 2, 3].map(() => `v${currentVersion}`));
    for (const host of [a, b, c]) expect(await etcdVersion(own, host)).toMatch(/^3\.7\./);
    await own.up();
  });
});

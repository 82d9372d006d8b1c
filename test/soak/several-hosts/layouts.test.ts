import { describe, expect, it } from "vitest";
import { planControlPlane } from "../../../src/plan/control-plane/control-plane.ts";
import { effectOf } from "../../../src/plan/control-plane/layout/failure-impact.ts";
import { loadStack } from "../../../src/engine/stack-file/load-stack.ts";
import { killAtOutput } from "../../e2e/support/kill-command.ts";
import { type OwnHosts, withOwnHosts } from "../../e2e/support/own-hosts.ts";
import { eventually } from "../../e2e/support/quorum.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";
import { saveSnapshot } from "../support/broken-etcd.ts";
import { createConfigMaps, missingObjects } from "../support/many-objects.ts";
import { lonePrometheus } from "../support/small-sections.ts";

/** Layouts that kubeadm alone does not support, on real hosts: each behaves as planned when a part of it fails. */

const minutes = 60_000;
const images = ["haproxy", "keepalived"];
const identity = ["--cacert ca.crt", "--cert server.crt", "--key server.key"];

/** etcdctl on a host, against one of its client ports. */
const etcdctl = (own: OwnHosts, host: string, port: number, args: string) =>
  own.ssh(
    host,
    `cd /etc/kubernetes/pki/etcd && etcdctl --endpoints https://127.0.0.1:${port} ${identity.join(" ")} ${args}`,
  );

/** Kills only the process that listens on a port of a host: hosts see each other's processes, but not their ports. */
const killAt = (own: OwnHosts, host: string, port: number) =>
  own.ssh(host, `kill -9 $(ss -ltnpH "sport = :${port}" | grep -o 'pid=[0-9]*' | head -n 1 | cut -d= -f2)`);

function planOf(own: OwnHosts) {
  const { controlPlane } = loadStack(own.name, { configFile: own.stackFile() });
  if (controlPlane.mode === "existing") throw new Error("the stack has no control plane of its own");
  return planControlPlane(controlPlane);
}

/** The effect of a failure of these hosts according to the plan. */
const planned = (own: OwnHosts, ...lost: string[]) => effectOf(planOf(own).placements, new Set(lost));

const voters = (list: string) =>
  list
    .trim()
    .split("\n")
    .filter((line) => / started, .* false$/.test(line)).length;

/** Whether a write succeeds within some seconds. */
async function writes(own: OwnHosts, seconds: number): Promise<boolean> {
  for (const until = Date.now() + seconds * 1000; Date.now() < until;) {
    const name = `probe-${Date.now()}`;
    const { code } = await own.tryKubectl(["create", "configmap", name, "--request-timeout=3s"]);
    if (code === 0) return true;
  }
  return false;
}

/** Waits until a host's API server is ready again; one that is unready when etcd fails does not start without it. */
const apiServerBack = (own: OwnHosts, host: string) =>
  own.ssh(
    host,
    `for i in $(seq 300); do [ "$(curl -ks https://$(hostname):6443/readyz)" = ok ] && exit 0; sleep 1; done; exit 1`,
  );

/** Prometheus, and no other monitoring. */
const watched = {
  storage: { provisioner: "local-path", retain: false },
  monitoring: lonePrometheus,
};

/**
 * Waits until the stack's Prometheus has scraped every etcd member and every control-plane component, each on its own
 * port.
 */
async function scraped(own: OwnHosts): Promise<void> {
  const { etcd, apiServers } = planOf(own);
  const expected = [
    ...etcd.map(({ cluster, address, ports }) => [cluster === "main" ? "etcd" : "etcd-events", address, ports.metrics]),
    ...apiServers.flatMap(({ address, ports }) => [
      ["apiserver", address, ports.api],
      ["kube-controller-manager", address, ports.controllerManager],
      ["kube-scheduler", address, ports.scheduler],
    ]),
  ].map(([job, address, port]) => `${job} ${address}:${port}`);
  let seen = "";
  await eventually(`up of ${expected.join(", ")}`, 120, async () => {
    const query = ["promtool", "query", "instant", "http://127.0.0.1:9090", "up == 1"];
    seen = await own.kubectl(["exec", "--namespace", "monitoring", "statefulset/prometheus", "--", ...query]);
    const up = seen
      .split("\n")
      .map((line) => `${/job="([^"]+)"/.exec(line)?.[1]} ${/instance="([^"]+)"/.exec(line)?.[1]}`);
    const missing = expected.filter((target) => !up.includes(target));
    if (missing.length > 0) throw new Error(`not up: ${missing.join(", ")}\n${seen}`);
    return true;
  });
  console.log(`scraped, up == 1: ${expected.join(", ")}`);
}

/** Whether an API server serves reads from its cache. */
async function readsFromMemory(own: OwnHosts, seconds: number): Promise<boolean> {
  for (const until = Date.now() + seconds * 1000; Date.now() < until;) {
    const path = "/api/v1/namespaces/kube-system/configmaps?resourceVersion=0";
    const { code, stdout } = await own.tryKubectl(["get", "--raw", path, "--request-timeout=3s"]);
    if (code === 0 && stdout.includes("kubeadm-config")) return true;
  }
  return false;
}

/** Corrupts the log of every member, and restores them from a snapshot, with a kill in the final `up`. */
async function recoversInPlace(own: OwnHosts, host: string): Promise<void> {
  await createConfigMaps(own, "keep", 20);
  const snapshot = await saveSnapshot(own, host, temporaryDirectory(), "keep.db");
  await own.kubectl(["create", "configmap", "after-snapshot"]);
  for (const member of planOf(own).etcd) {
    await own.ssh(
      member.host,
      "for wal in /var/lib/*etcd*/member/wal/*.wal; do dd if=/dev/urandom of=$wal bs=4k seek=1 count=4 conv=notrunc; done",
    );
    await killAt(own, member.host, member.ports.client);
  }
  expect(await writes(own, 10)).toBe(false);
  await killAtOutput(["control-plane", "recover", "--from", snapshot, ...own.flags()], /^step control-plane-/m, 0);
  expect((await own.operate("recover", "--from", snapshot)).stdout).toContain("this one restores nothing");
  expect(await missingObjects(own, "keep", 20)).toEqual([]);
  expect(await own.kubectl(["get", "configmaps"])).not.toContain("after-snapshot");
  expect(voters(await etcdctl(own, host, 2379, "member list"))).toBe(3);
  expect(await writes(own, 30)).toBe(true);
  expect((await own.tryOperate("recover")).stderr).toContain("nothing to recover");
}

describe("etcd on dedicated hosts", () => {
  it(
    "is created, changed, replaced, lost and recovered as planned, with a single control-plane host",
    async () => {
      const etcd = { role: "etcd" };
      const options = {
        name: "d-ext",
        hosts: { "d-41": "10.210.0.41", "d-43": "10.210.0.43", "d-44": "10.210.0.44", "d-45": "10.210.0.45" },
        each: { "d-43": etcd, "d-44": etcd, "d-45": etcd },
        controlPlane: { endpoint: "10.210.0.41:6443" },
      };
      await withOwnHosts(options, async (own) => {
        await own.up();
        expect(voters(await etcdctl(own, "d-43", 2379, "member list"))).toBe(3);
        // None of them is a node, and none has the cluster CA.
        expect((await own.kubectl(["get", "nodes", "-o", "name"])).trim()).toBe("node/d-41");
        expect((await own.ssh("d-43", "ls /etc/kubernetes/pki")).trim()).toBe("etcd");
        const writer = await own.write();
        await writer.progress(50, 60);
        // A changed flag is rolled out one member at a time.
        own.change({ controlPlane: { endpoint: "10.210.0.41:6443", etcd: { quotaMiB: 1024 } } });
        const changed = writer.now();
        await own.up();
        console.log(`quota changed; longest gap ${Math.round(writer.longestGap(changed).millis)} ms`);
        for (const host of ["d-43", "d-44", "d-45"])
          expect(
            await own.ssh(host, "grep -c quota-backend-bytes=1073741824 /etc/kubernetes/manifests/etcd.yaml"),
          ).toBe("1\n");
        own.change({ sections: watched });
        await own.up();
        await scraped(own);
        expect(planned(own, "d-44")).toMatchObject({ reads: "all", writes: true, data: "safe" });
        const killed = writer.now();
        await own.kill("d-44");
        await writer.progress(50, 60);
        console.log(`a host of etcd lost; longest gap ${Math.round(writer.longestGap(killed).millis)} ms`);
        await own.remake("d-44");
        await own.operate("replace", "d-44");
        await writer.progress(50, 60);
        expect(voters(await etcdctl(own, "d-43", 2379, "member list"))).toBe(3);
        await own.operate("renew");
        await writer.progress(50, 60);
        await writer.stop();
        expect(writer.backwards).toEqual([]);
        expect(await writer.lost()).toEqual([]);
        expect(planned(own, "d-43", "d-45")).toMatchObject({ reads: "cached", writes: false, data: "partial" });
        await own.kill("d-43");
        await own.kill("d-45");
        expect(await readsFromMemory(own, 120)).toBe(true);
        expect(await writes(own, 15)).toBe(false);
        await own.start("d-43");
        expect(await writes(own, 120)).toBe(true);
        expect(await writer.lost()).toEqual([]);
        await own.start("d-45");
        await eventually("three healthy members", 120, () => etcdctl(own, "d-43", 2379, "endpoint health --cluster"));
        await recoversInPlace(own, "d-43");
      });
    },
    20 * minutes,
  );
});

describe("one host with a redundant control plane", () => {
  it(
    "keeps accepting writes when a member, an API server or a leader's process is killed, and is recovered in place",
    async () => {
      const options = {
        name: "d-one",
        hosts: { "d-41": "10.210.0.41" },
        controlPlane: { goal: "control-plane-redundancy", balancer: { kind: "haproxy", address: "10.210.0.46" } },
        images,
      };
      await withOwnHosts(options, async (own) => {
        await own.up();
        expect(voters(await etcdctl(own, "d-41", 2379, "member list"))).toBe(3);
        const writer = await own.write();
        await writer.progress(50, 60);
        for (const port of [2379, 2389, 6443, 6453]) {
          const killed = writer.now();
          await killAt(own, "d-41", port);
          await writer.progress(100, 60);
          console.log(`killed :${port}; longest gap ${Math.round(writer.longestGap(killed).millis)} ms`);
          expect(writer.longestGap(killed).millis).toBeLessThan(15_000);
          // Kill the next one only once this one is back.
          await own.ssh(
            "d-41",
            `for i in $(seq 120); do ss -ltnH "sport = :${port}" | grep -q . && break; sleep 1; done; sleep 10`,
          );
        }
        // Pods also reach the API through HAProxy, not through a single API server.
        expect(await own.kubectl(["get", "endpointslice", "kubernetes", "-o", "jsonpath={.ports[0].port}"])).toBe(
          "8443",
        );
        await writer.stop();
        expect(writer.backwards).toEqual([]);
        expect(await writer.lost()).toEqual([]);
        expect((await own.up()).stdout).toMatch(/^nothing to change: /m);
        own.change({ sections: watched });
        await own.up();
        await scraped(own);
        await recoversInPlace(own, "d-41");
      });
    },
    15 * minutes,
  );
});

describe("two hosts with a redundant control plane", () => {
  it(
    "have every member on the reliable host; the failure of each has the planned impact",
    async () => {
      const options = {
        name: "d-two",
        hosts: { "d-41": "10.210.0.41", "d-42": "10.210.0.42" },
        each: { "d-41": { reliability: 20 }, "d-42": { reliability: 80 } },
        controlPlane: { goal: "control-plane-redundancy", balancer: { kind: "haproxy", address: "10.210.0.46" } },
        images,
      };
      await withOwnHosts(options, async (own) => {
        await own.up();
        expect(voters(await etcdctl(own, "d-42", 2379, "member list"))).toBe(3);
        expect(planned(own, "d-41")).toMatchObject({ reads: "all", writes: true, data: "safe" });
        const writer = await own.write();
        await writer.progress(50, 60);
        const killed = writer.now();
        await own.kill("d-41");
        await writer.progress(50, 60);
        console.log(`host without etcd lost; longest gap ${Math.round(writer.longestGap(killed).millis)} ms`);
        await writer.stop();
        expect(await writer.lost()).toEqual([]);
        await own.start("d-41");
        await apiServerBack(own, "d-41");
        expect(planned(own, "d-42")).toMatchObject({ reads: "cached", writes: false, data: "gone" });
        await own.kill("d-42");
        expect(await readsFromMemory(own, 120)).toBe(true);
        expect(await writes(own, 15)).toBe(false);
        await own.start("d-42");
        expect(await writes(own, 180)).toBe(true);
        // An API server that has just started denies all requests until it has read the roles.
        await apiServerBack(own, "d-42");
        expect(await writer.lost()).toEqual([]);
      });
    },
    15 * minutes,
  );
});

describe("events in a separate etcd", () => {
  it(
    "are stored only there, and without it everything except events keeps working",
    async () => {
      const options = {
        name: "d-events",
        hosts: { "d-48": "10.210.0.48" },
        controlPlane: { etcd: { events: "own", eventsQuotaMiB: 512 } },
        sections: watched,
      };
      await withOwnHosts(options, async (own) => {
        await own.up();
        await scraped(own);
        const keys = (port: number, prefix: string) =>
          etcdctl(own, "d-48", port, `get ${prefix} --prefix --keys-only --limit 2000`);
        await own.kubectl(["create", "secret", "generic", "kept", "--from-literal=a=b"]);
        const kinds = new Set((await keys(2479, '""')).split("\n").flatMap((key) => key.split("/")[2] ?? []));
        expect([...kinds]).toEqual(["events"]);
        expect((await keys(2379, "/registry/events/")).trim()).toBe("");
        expect(await keys(2379, "/registry/secrets/default/")).toContain("/registry/secrets/default/kept");
        expect(await keys(2379, "/registry/leases/kube-system/")).toContain("kube-scheduler");
        expect(
          await own.ssh("d-48", "curl -s http://10.210.0.48:2481/metrics | grep ^etcd_server_quota_backend_bytes"),
        ).toContain("5.36870912e+08");

        // Its pod stays down, as after a disk failure.
        await own.ssh(
          "d-48",
          "mv /etc/kubernetes/manifests/events-etcd.yaml ~/; for i in $(seq 90); do ss -ltnH 'sport = :2479' | grep -q . || break; sleep 1; done",
        );
        const event = JSON.stringify({
          apiVersion: "v1",
          kind: "Event",
          metadata: { name: `e${Date.now()}`, namespace: "default" },
          involvedObject: { namespace: "default" },
          reason: "Test",
        });
        const [health, told] = [
          await own.tryKubectl(["get", "--raw", "/readyz?verbose"]),
          await own.tryKubectl(["create", "-f", "-", "--request-timeout=5s"], event),
        ];
        console.log(
          `without the etcd of events: ${health.stdout
            .split("\n")
            .filter((line) => /etcd|readyz/.test(line))
            .join(" | ")} ${health.stderr}; an event: ${told.stderr}`,
        );
        expect(await writes(own, 30)).toBe(true);
        expect(told.code).not.toBe(0);
        await own.ssh("d-48", "mv ~/events-etcd.yaml /etc/kubernetes/manifests/");
        await own.ssh(
          "d-48",
          "for i in $(seq 90); do ss -ltnH 'sport = :2479' | grep -q . && break; sleep 1; done; sleep 5",
        );
        expect((await own.tryKubectl(["create", "-f", "-"], event)).code).toBe(0);
      });
    },
    10 * minutes,
  );
});

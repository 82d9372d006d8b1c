import { mkdtempSync, rmSync, statfsSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { makeIdentity } from "../../../components/programs/etcd-care/age.mjs";
import { stateDir } from "../../../src/system/paths.ts";
import { etcdContainer } from "../support/broken-etcd.ts";
import { maintainEtcd } from "../../e2e/support/etcd-jobs.ts";
import { type FiredAlert, Watcher } from "../support/fired-alerts.ts";
import { behindBalancer, failoverMillis, writeProblems, observedEffect } from "../../e2e/support/host-loss.ts";
import { firewallOf } from "../support/host-firewall.ts";
import type { OwnHosts } from "../../e2e/support/own-hosts.ts";
import { eventually, succeed } from "../../e2e/support/quorum.ts";
import { currentVersion, hostsOfPrevious, ofRelease } from "../support/release-hosts.ts";
import { lonePrometheus } from "../support/small-sections.ts";
import type { ConstantWriter } from "../../e2e/support/writer.ts";
import { stopAtFirstFailure } from "../../e2e/support/story.ts";

const say = (line: string) => process.stderr.write(`${line}\n`);

/** The minutes that represent a certificate's year here, on an idle machine. */
const leastMinutes = 12;
const { identity, recipient } = makeIdentity();
const three = behindBalancer("year");
const [first = "", second = "", third = ""] = Object.keys(three.hosts);
const members = [first, second, third];
/** A fourth host runs all monitoring, and survives the others. */
const watching = "year-4";
const monitoring = {
  ...lonePrometheus,
  prometheus: { ...lonePrometheus.prometheus, storageGiB: 2 },
  alertmanager: { enabled: false, unattended: true },
  nodeExporter: { cpuMillis: 5 },
  kubeStateMetrics: { cpuMillis: 5 },
};
const controlPlane = {
  ...three.controlPlane,
  etcd: { backup: { recipients: [recipient], store: { folder: "/var/lib/quorum/etcd-archives" } } },
};

/**
 * Gives a control-plane host short-lived certificates. Processes that read them only at startup have them after a power
 * cycle.
 */
const shortLived = (minutes: number) => `set -e
config=$(ls /etc/kubernetes/quorum/init.yaml /etc/kubernetes/quorum/member.yaml 2>/dev/null | head -n 1)
sed 's/^certificateValidityPeriod: .*/certificateValidityPeriod: ${minutes}m0s/' "$config" > ~/short.yaml
kubeadm certs renew all --config ~/short.yaml
kubeadm kubeconfig user --config ~/short.yaml --org system:nodes --client-name "system:node:$(hostname)" > ~/kubelet.conf
install -m 600 ~/kubelet.conf /etc/kubernetes/kubelet.conf
rm -f /var/lib/kubelet/pki/kubelet-client-* /var/lib/kubelet/pki/kubelet-server-*
manager=/etc/kubernetes/manifests/kube-controller-manager.yaml
sed 's/cluster-signing-duration=.*/cluster-signing-duration=${minutes}m0s/' $manager > ~/manager.yaml
mv ~/manager.yaml $manager`;

/** The expiry times of a host's certificates, in seconds: those on its disk, and its kubelet's serving certificate. */
const ends = `for file in /etc/kubernetes/pki/*.crt /etc/kubernetes/pki/etcd/*.crt /var/lib/kubelet/pki/kubelet-*-current.pem; do
  case $file in */*ca.crt) ;; *) date -d "$(openssl x509 -enddate -noout -in $file | cut -d= -f2)" +%s ;; esac
done | sort -n | head -n 1`;

/** Each control-plane process on a host exits once, one at a time. */
const restartServices = `set -e
for unit in containerd kubelet; do systemctl restart $unit; done
until ctr version >/dev/null 2>&1; do sleep 0.5; done
for name in etcd kube-apiserver kube-controller-manager kube-scheduler kube-proxy haproxy keepalived; do
  for id in $(ctr -n k8s.io containers ls -q "labels.\\"io.kubernetes.container.name\\"==$name"); do
    ctr -n k8s.io tasks kill -s SIGTERM $id 2>/dev/null && echo $name || true
  done
done`;

/**
 * Restarts a host's etcd on a full dedicated disk. A running etcd would survive there for hours, on pages that it has
 * already allocated.
 */
const fullDisk = `set -e
mv /etc/kubernetes/manifests/etcd.yaml ~/
for i in $(seq 60); do [ -n "${etcdContainer}" ] || break; sleep 1; done
mkdir ~/disk
mount -t tmpfs -o size=400m tmpfs ~/disk
cp -a --sparse=always /var/lib/etcd/. ~/disk/
mount --bind ~/disk /var/lib/etcd
dd if=/dev/zero of=/var/lib/etcd/somebodys-file bs=1M 2>/dev/null || df /var/lib/etcd | tail -n 1
mv ~/etcd.yaml /etc/kubernetes/manifests/`;

/** Waits until the host's own API server, and so its etcd, is ready. */
const ready = `sleep 3; for i in $(seq 240); do [ "$(curl -ks https://127.0.0.1:6443/readyz)" = ok ] && exit 0; sleep 1; done; exit 1`;

/** These tests run in order: each starts with the state that the previous one left. */
describe("a year of a three-host control plane behind a firewall", () => {
  const directory = mkdtempSync(join(tmpdir(), "quorum-year-"));
  const signing = new AbortController();
  let own: OwnHosts;
  let writer: ConstantWriter;
  let watcher: Watcher;
  let startedAt = 0;
  let lifeMinutes = leastMinutes;
  let lastEnd = 0;

  const up = async () => {
    const { seconds } = await own.up();
    say(`up: ${Math.round(seconds)} s`);
    return seconds;
  };
  /** The firewall allows only the connections in the plan's table. A freshly started host has none yet. */
  const behindFirewall = (name: string) => own.ssh(name, firewallOf(own, name));
  /** Replaces the timer of hosts with systemd. */
  const signKubelets = async () => {
    while (!signing.signal.aborted) {
      await own.trySsh(first, "/etc/kubernetes/quorum/sign-kubelets.sh");
      await sleep(15_000, undefined, { signal: signing.signal }).catch(() => undefined);
    }
  };

  beforeAll(async () => {
    own = await hostsOfPrevious(
      {
        ...three,
        hosts: { ...three.hosts, [watching]: "10.210.0.24" },
        each: { [watching]: { role: "worker" } },
        controlPlane,
        sections: {
          storage: { provisioner: "local-path", retain: false },
          monitoring,
        },
        images: [
          ...(three.images ?? []),
          ...["prometheus", "node-exporter", "kube-state-metrics", "local-path-provisioner", "busybox", "node"],
        ],
      },
      say,
    );
    for (const { name } of own.hosts) await behindFirewall(name);
    // Everything that must happen before the certificates expire takes this many times as long as an `up`.
    lifeMinutes = Math.max(leastMinutes, Math.ceil((4 * (await up())) / 60));
    watcher = await Watcher.on(own, watching);
    void signKubelets();
    writer = await own.write({ pauseMillis: 200 });
  });
  afterAll(async () => {
    signing.abort();
    await own.remove();
    rmSync(directory, { recursive: true, force: true });
  });

  stopAtFirstFailure();
  beforeEach(() => {
    startedAt = writer.now();
  });
  afterEach(({ task }) => {
    const [minutes, gap] = [(writer.now() - startedAt) / 60_000, writer.longestGap(startedAt)];
    say(`${task.name}: ${minutes.toFixed(1)} min, at most ${(gap.millis / 1000).toFixed(1)} s without a write`);
  });
  /** Checks that writes continued, except for a pause that every client tolerates. */
  const wroteOn = async () => {
    await writer.progress(10, 60);
    expect(writer.longestGap(startedAt).millis).toBeLessThan(failoverMillis);
  };

  test("every host loses power once, and comes back with short-lived certificates", async () => {
    for (const name of members) await own.ssh(name, shortLived(lifeMinutes));
    for (const name of members) {
      await own.kill(name);
      await own.start(name);
      await behindFirewall(name);
      await own.ssh(name, ready);
    }
    await wroteOn();
    lastEnd = Math.max(...(await Promise.all(members.map(async (name) => Number(await own.ssh(name, ends))))));
    expect(lastEnd - Date.now() / 1000).toBeLessThan(lifeMinutes * 60);
  });

  test("certificates are renewed before they expire", async () => {
    await own.operate("renew");
    expect(Date.now() / 1000, "the story is too slow for its certificates").toBeLessThan(lastEnd);
    await up();
    // It reports certificates to Prometheus hourly; here a third of their lifetime passes in four minutes.
    await maintainEtcd((args) => own.kubectl(args));
    await wroteOn();
  });

  test("every service on every host exits once", async () => {
    for (const name of members) {
      const ended = (await own.ssh(name, restartServices)).trim().split("\n");
      expect(ended).toHaveLength(7);
      await own.ssh(name, ready);
    }
    await wroteOn();
  });

  test("a disk is full: its host is down, the others keep writing, and freeing space is all that etcd needs", async () => {
    say(await own.ssh(third, fullDisk));
    await watcher.alerted("BalancerServerDown", 420);
    await wroteOn();
    // Skips the kubelet's restart backoff, which grows to five minutes.
    await own.ssh(third, "rm /var/lib/etcd/somebodys-file; systemctl restart kubelet");
    await own.ssh(third, ready);
    await wroteOn();
  });

  test("the previous certificates have expired, and are not needed", async () => {
    await sleep(Math.max(0, lastEnd * 1000 + 30_000 - Date.now()));
    for (const name of members) expect(Number(await own.ssh(name, ends))).toBeGreaterThan(Date.now() / 1000);
    expect(await observedEffect(own)).toEqual({ reads: "all", writes: true, scheduling: true });
    // Only kubelets can serve this, with a certificate that was issued since.
    for (const name of members)
      await own.kubectl(["logs", "--namespace", "kube-system", `haproxy-${name}`, "--tail", "1"]);
    await wroteOn();
  });

  test("Kubernetes and etcd are upgraded by a minor version", async () => {
    own.change({ controlPlane: ofRelease(currentVersion, controlPlane) });
    await own.operate("upgrade", currentVersion);
    await up();
    await wroteOn();
  });

  test("a host is permanently lost, and a new machine replaces it", async () => {
    await own.kill(third);
    await own.remake(third);
    await behindFirewall(third);
    await own.operate("replace", third, "--yes");
    await own.ssh(third, ready);
    await wroteOn();
  });

  test("two hosts are lost at once: an archive restores everything that it contains", async () => {
    const flags = ["--stack", own.name, "--config-file", own.stackFile()];
    const later = await own.write({ namespace: "later", pauseMillis: 200 });
    expect(await writeProblems(writer)).toEqual([]);
    await succeed(["backup", "run", "etcd", ...flags]);
    const { stdout } = await succeed(["backup", "fetch", "etcd", "--to", directory, ...flags]);
    const key = join(directory, "key");
    writeFileSync(key, `${identity}\n`, { mode: 0o600 });
    const archive = stdout.trim().split("\n").at(-1) ?? "";
    await Promise.all([own.kill(second), own.kill(third)]);
    await watcher.alerted("BalancerNoServer", 240);
    await watcher.alerted("EtcdNoLeader", 60);

    await own.operate("recover", "--from", archive, "--key", key);
    for (const name of [second, third]) {
      await own.remake(name);
      await behindFirewall(name);
    }
    const { stdout: joined } = await own.operate("recover", "--dead", `${second},${third}`, "--yes");
    expect(joined).toContain("3 of 3 etcd members are healthy");
    expect(await writer.lost()).toEqual([]);
    await later.progress(20, 120);
    await later.stop();
    expect(later.backwards).toEqual([]);
  });

  test("at the end it responds, and only expected alerts have fired", async () => {
    await eventually("all nodes are Ready", 120, async () => {
      const nodes = await own.kubectl(["get", "nodes", "--no-headers"]);
      return nodes.match(/ Ready /g)?.length === 4 ? true : undefined;
    });
    expect(await observedEffect(own)).toEqual({ reads: "all", writes: true, scheduling: true });
    const fired = await watcher.fired();
    for (const { name, of, minutes } of fired) say(`${name} ${of}: minutes ${minutes.join(" to ")}`);
    expect(fired.filter(hadNoReason)).toEqual([]);
  });
});

/** The alerts that this test's events justify. */
const called = new Set([
  ...["Watchdog", "BalancerServerDown", "BalancerNoServer"],
  ...["EtcdMemberDown", "EtcdNoLeader", "EtcdQuorumLost", "EtcdLeaderChanges"],
  // If the renewal comes a few minutes after the short-lived certificates.
  "ClientCertificateExpires",
  // A true alert when four hosts share one machine's CPUs.
  "EtcdPeersSlow",
]);

function hadNoReason({ name }: FiredAlert): boolean {
  if (name !== "NodeFilesystemAlmostFull") return !called.has(name);
  // The hosts share this machine's disk, so the alert is true if less than a quarter of it is available.
  const { bavail, blocks } = statfsSync(stateDir);
  return bavail / blocks >= 0.25;
}

import { writeFileSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { imageCatalog } from "../../../src/config/catalog.ts";
import { imageReference } from "../../../src/plan/images/index.ts";
import { behindBalancer, virtualAddress } from "../../e2e/support/host-loss.ts";
import { killAtOutput } from "../../e2e/support/kill-command.ts";
import { OwnHosts } from "../../e2e/support/own-hosts.ts";
import { eventually, refusal, succeed } from "../../e2e/support/quorum.ts";
import { type ResticServer, startResticServer } from "../../e2e/support/restic-server.ts";
import { lonePrometheus } from "../support/small-sections.ts";
import { expectMembers, identityOf, resize, say, underWrites } from "../support/host-changes.ts";
import { stateDir } from "../../../src/system/paths.ts";

/** A server of the files on its volume. */
const withVolume = {
  image: "busybox",
  kind: "StatefulSet",
  replicas: 1,
  port: 8080,
  command: ["sh", "-c", "trap exit TERM; httpd -f -p 8080 -h /data & wait"],
  volumes: { data: { mountPath: "/data", storageGiB: 1, backup: true } },
};

/** Each test starts with the cluster that the previous one left. */
describe("a cluster that starts on two hosts without a load balancer", () => {
  const [one, two, three, four] = ["life-1", "life-2", "life-3", "life-4"] as const;
  const pair = { [one]: "10.210.0.31", [two]: "10.210.0.32" };
  const trio = { ...pair, [three]: "10.210.0.33" };
  const { controlPlane, images } = behindBalancer("life");
  const reliable = { [one]: { reliability: 80 } };
  let own: OwnHosts;
  let server: ResticServer;
  const sections = (...services: string[]) => ({
    storage: { provisioner: "local-path", retain: false },
    monitoring: { ...lonePrometheus, prometheus: { ...lonePrometheus.prometheus, scrapeIntervalSeconds: 30 } },
    services: Object.fromEntries(services.map((name) => [name, withVolume])),
    backup: { repository: server.repository, password: "correct horse battery staple" },
  });
  beforeAll(async () => {
    server = await startResticServer(18_030);
    own = await OwnHosts.make({ name: "life", hosts: pair, each: reliable, images, sections: sections("shop") }, say);
  });
  afterAll(async () => {
    server.stop();
    await own.remove();
  });
  const inPod = (pod: string, script: string) => own.kubectl(["exec", "-n", "apps", pod, "--", "sh", "-c", script]);
  const fill = (pod: string) => inPod(pod, "head -c 100000 /dev/urandom > /data/rows; sha256sum /data/rows");
  const field = (object: readonly string[], path: string) => own.kubectl(["get", ...object, `-o=jsonpath=${path}`]);
  const ready = (pod: string, namespace = "apps") =>
    eventually(`${pod} is ready`, 300, () =>
      own.kubectl(["wait", "--for=condition=Ready", `pod/${pod}`, "-n", namespace, "--timeout=20s"]),
    );
  const serverOf = (host: string, file: string) => own.ssh(host, `sed -n 's/^ *server: //p' /etc/kubernetes/${file}`);

  test("refuses an address that the machine does not have, and data of another etcd each time", async () => {
    own.change({ each: { [one]: { ...reliable[one], address: "10.210.0.39", sshAddress: pair[one] } } });
    expect(refusal(await own.tryUp())).toContain(`no interface of that machine has it, only ${pair[one]}`);
    own.change({ each: reliable });
    await own.ssh(one, "mkdir -p /var/lib/etcd/member/snap /var/lib/etcd/lost+found");
    for (const run of ["first", "second"])
      expect(refusal(await own.tryUp()), run).toContain("has data of another etcd in /var/lib/etcd/member");
    await own.ssh(one, "rm -r /var/lib/etcd/member");
  });

  test("starts on a disk with lost+found, and keeps the host's proxy out of the control plane", async () => {
    // bash reads this file in SSH sessions. Nothing listens at that port.
    await own.ssh(one, "sed -i '1i export HTTPS_PROXY=http://127.0.0.1:9' /etc/bash.bashrc");
    expect(await own.ssh(one, "printenv HTTPS_PROXY")).toBe("http://127.0.0.1:9\n");
    await own.up();
    expect(await own.ssh(one, "cat /etc/kubernetes/manifests/*.yaml")).not.toMatch(/_proxy/i);
    // The later tests' own etcdctl would use it.
    await own.ssh(one, "sed -i '/^export HTTPS_PROXY=/d' /etc/bash.bashrc");
  });

  test("gets another endpoint without a restart of its API server, although the command is killed", async () => {
    const endpoint = `https://${virtualAddress}:8443`;
    const before = await identityOf(own, `kube-apiserver-${one}`, "kube-system");
    own.change({ controlPlane });
    expect(refusal(await own.tryUp())).toContain("or run `npx quorum control-plane endpoint`");
    await underWrites(own, "endpoint", async () => {
      await killAtOutput(["control-plane", "endpoint", ...own.flags()], /^\d+\/\d+ life-2: changes its kubeconfigs/m);
      await own.operate("endpoint");
    });
    expect(await identityOf(own, `kube-apiserver-${one}`, "kube-system")).toBe(before);
    expect(await own.kubectl(["config", "view", "-o=jsonpath={.clusters[0].cluster.server}"])).toBe(endpoint);
    expect(await serverOf(two, "kubelet.conf")).toBe(`${endpoint}\n`);
    expect(await field(["cm", "cluster-info", "-n", "kube-public"], "{.data.kubeconfig}")).toContain(endpoint);
    expect(await field(["cm", "kube-proxy", "-n", "kube-system"], "{.data}")).toContain(endpoint);
    expect(await field(["cm", "kubeadm-config", "-n", "kube-system"], "{.data}")).toContain(`${virtualAddress}:8443`);
  });

  test("grows to three: the worker becomes a control-plane host, and its pod with a local volume keeps running", async () => {
    expect(await field(["pod", "shop-0", "-n", "apps"], "{.spec.nodeName}")).toBe(two);
    const [rows, before] = [await fill("shop-0"), await identityOf(own, "shop-0", "apps")];
    own.change({ hosts: trio, controlPlane });
    await own.addHosts();
    await resize(own);
    await expectMembers(own, one, 3);
    expect(await identityOf(own, "shop-0", "apps")).toBe(before);
    expect(await inPod("shop-0", "sha256sum /data/rows")).toBe(rows);
    expect(await serverOf(two, "kubelet.conf")).toBe(`https://${pair[two]}:6443\n`);
  });

  test("the first worker gets its labels and taints, and taints no other host: Prometheus starts again on its volume", async () => {
    const taints = [{ key: "dedicated", value: "training", effect: "PreferNoSchedule" }];
    const each = { [four]: { role: "worker", labels: { accelerator: "a100" }, taints } };
    own.change({ hosts: { ...trio, [four]: "10.210.0.34" }, each, controlPlane });
    await own.addHosts();
    await underWrites(own, "up", () => own.up());
    expect(await field(["nodes"], "{.items[*].spec.taints[*].key}")).toBe("dedicated");
    expect(await field(["node", four], "{.metadata.labels.accelerator}")).toBe("a100");
    await own.kubectl(["delete", "pod", "prometheus-0", "-n", "monitoring"]);
    await ready("prometheus-0", "monitoring");
  });

  test("that worker leaves only once the claim on it may go; its data stay on its disk, and are restored on another", async () => {
    const each = { [four]: { role: "worker" } };
    own.change({ hosts: { ...trio, [four]: "10.210.0.34" }, each, controlPlane, sections: sections("shop", "ledger") });
    await own.kubectl(["cordon", one, two, three]);
    await own.up();
    await own.kubectl(["uncordon", one, two, three]);
    const rows = await fill("ledger-0");
    const volume = await field(["pvc", "data-ledger-0", "-n", "apps"], "{.spec.volumeName}");
    own.change({ hosts: trio });
    expect(refusal(await own.tryOperate("resize", "--show"))).toContain(
      `${four} has the volume of apps/data-ledger-0 (1Gi) on its disk`,
    );
    const backup = (...words: string[]) =>
      succeed(["backup", ...words, "--stack", own.name, "--config-file", own.stackFile()]);
    await backup("run", "ledger/data");
    await resize(own, { words: ["--volumes", "abandon", "--yes"] });
    await ready("ledger-0");
    expect(await inPod("ledger-0", "ls /data")).toBe("");
    const kept = await own.ssh(four, `sha256sum /var/lib/quorum/volumes/${volume}*/rows`);
    expect(kept.split(" ")[0]).toBe(rows.split(" ")[0]);
    await backup("restore", "ledger/data", "--yes");
    await ready("ledger-0");
    expect(await inPod("ledger-0", "sha256sum /data/rows")).toBe(rows);
    await own.kill(four);
  });

  test("all hosts restart in turn after the site's script: never two are down, and a service with two pods responds", async () => {
    own.change({ hosts: trio, controlPlane, sections: sections("shop", "ledger") });
    const names = Object.keys(trio);
    await own.kubectl(["apply", "--filename=-"], JSON.stringify(web));
    await own.kubectl(["rollout", "status", "deployment/web", "--timeout=300s"]);
    await own.kubectl(["cordon", one]);
    const script = join(stateDir, "patch.sh");
    writeFileSync(script, "#!/bin/sh\necho patched >> /var/lib/patched\n");
    // /run is empty after a restart.
    for (const name of names) await own.ssh(name, "touch /run/before");
    const { leader } = await own.members(one);
    const stop = watchOutages(Object.values(trio));
    const { stdout } = await underWrites(own, "restart", () => own.operate("restart", "--run", script)).finally(stop);
    expect(await stop()).toEqual([]);
    const restarted = [...stdout.matchAll(/^\d+\/\d+ (\S+): runs patch\.sh, and restarts/gm)].map(([, name]) => name);
    expect(restarted.toSorted()).toEqual(names);
    expect(restarted.at(-1)).toBe(leader);
    for (const name of names)
      expect(await own.ssh(name, "cat /var/lib/patched; ls /run/before 2>/dev/null || true")).toBe("patched\n");
    expect(await field(["nodes"], "{.items[?(@.spec.unschedulable)].metadata.name}")).toBe(one);
    await own.kubectl(["uncordon", one]);
    expect((await own.operate("restart", "--needed")).stdout).toContain("no host reports that it needs a restart");
  });

  test("a host that starts with another address joins again there, with its volumes", async () => {
    own.change({ hosts: trio, controlPlane, sections: sections("shop", "ledger") });
    await ready("shop-0");
    const rows = await inPod("shop-0", "sha256sum /data/rows");
    await own.kill(two);
    own.change({ hosts: { ...trio, [two]: "10.210.0.35" } });
    await own.start(two);
    expect(refusal(await own.tryUp())).toContain("which resets it and joins it at 10.210.0.35");
    expect(refusal(await own.tryOperate("resize"))).toContain(`${two} is reset at 10.210.0.35`);
    await resize(own, { words: ["--yes"], killedAt: [`removes the lost ${two}`] });
    await expectMembers(own, one, 3);
    expect(await field(["node", two], '{.status.addresses[?(@.type=="InternalIP")].address}')).toBe("10.210.0.35");
    expect(await eventually("the shop's rows", 300, () => inPod("shop-0", "sha256sum /data/rows"))).toBe(rows);
  });
});

const nodePort = 30_080;
const labels = { app: "web" };
const metadata = { name: "web", namespace: "default" };
const container = {
  name: "web",
  image: imageReference(imageCatalog(), "busybox", "localhost:5000"),
  // It serves for some seconds after SIGTERM, until every kube-proxy has dropped it.
  command: ["sh", "-c", "trap 'sleep 10; exit' TERM; httpd -f -p 8080 -h /etc & wait"],
  readinessProbe: { tcpSocket: { port: 8080 }, periodSeconds: 2, timeoutSeconds: 5 },
};
const web = {
  apiVersion: "v1",
  kind: "List",
  items: [
    {
      ...{ apiVersion: "apps/v1", kind: "Deployment", metadata },
      spec: {
        replicas: 2,
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec: { containers: [container] } },
      },
    },
    {
      ...{ apiVersion: "policy/v1", kind: "PodDisruptionBudget", metadata },
      spec: { minAvailable: 1, selector: { matchLabels: labels } },
    },
    {
      ...{ apiVersion: "v1", kind: "Service", metadata },
      spec: { type: "NodePort", selector: labels, ports: [{ port: 8080, nodePort }] },
    },
  ],
};

/** Checks each second that the service responds on some host, and that at most one API server is down. @returns a function that stops, with each outage */
function watchOutages(addresses: readonly string[]): () => Promise<string[]> {
  const outages: string[] = [];
  const ended = new AbortController();
  const responds = async (address: string) =>
    (await fetch(`http://${address}:${nodePort}/hostname`, { signal: AbortSignal.timeout(5000) })).text();
  const listens = (host: string) =>
    new Promise<boolean>((resolve) => {
      const socket = connect({ host, port: 6443, timeout: 2000 });
      const end = (open: boolean) => () => (socket.destroy(), resolve(open));
      socket.once("connect", end(true)).once("error", end(false)).once("timeout", end(false));
    });
  const watching = (async () => {
    while (!ended.signal.aborted) {
      const at = new Date().toISOString();
      await Promise.any(addresses.map(responds)).catch(() => outages.push(`${at}: the service does not respond`));
      const down = (await Promise.all(addresses.map(listens))).filter((open) => !open).length;
      if (down > 1) outages.push(`${at}: ${down} API servers are down`);
      await sleep(1000);
    }
  })();
  return async () => {
    ended.abort();
    await watching;
    return outages;
  };
}

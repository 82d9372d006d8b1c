import { beforeAll, describe, expect, test } from "vitest";
import { syncPeers } from "../../../src/operations/hosts/sync-peers.ts";
import { parseConfig } from "../../../src/config/parse.ts";
import { planControlPlane } from "../../../src/plan/control-plane/index.ts";
import { leavingHosts, resizeBefore } from "../../../src/plan/control-plane/operations/index.ts";
import { resetScript } from "../../../src/plan/control-plane/operations/leave-scripts.ts";
import { statusOfPlan } from "../../../src/plan/control-plane/plan-change.ts";
import {
  admitScript,
  apiClientsScript,
  endAdmissionScript,
  removeFirewall,
  shutOutClients,
} from "../../../src/plan/control-plane/steps/index.ts";
import { prelude } from "../../../src/plan/util/index.ts";
import { hasNamespaces } from "../../support/linux-namespaces.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";
import { installTestTools } from "../../support/test-tools.ts";
import { RoutedHosts } from "./routed-hosts.ts";

/** A stack of edition 4 with the control-plane host 1, and workers by the last part of their address. */
function stack(plugin: string, workers: Record<string, number>, more: object = {}, sections: object = {}) {
  const others = Object.entries(workers).map(
    ([name, number]) => [name, { address: `192.0.2.${number}`, role: "worker" }] as const,
  );
  const { controlPlane: settings } = parseConfig({
    edition: 4,
    monitoring: { prometheus: { enabled: false } },
    images: { registry: "registry.example.com" },
    controlPlane: {
      ...{
        mode: "kubeadm",
        kubernetesVersion: "1.37.2",
        clusterName: "test",
        ssh: { agent: true },
        network: { plugin },
      },
      hosts: { a: { address: "192.0.2.1" }, ...Object.fromEntries(others) },
      ...more,
    },
    ...sections,
  });
  if (settings.mode === "existing") throw new Error("the configuration has hosts");
  return {
    settings,
    plan: planControlPlane(settings),
    images: { flannel: "flannel", haproxy: "haproxy", keepalived: "keepalived" },
  };
}

/** Prints the ports that accept or refuse a connection. Between namespaces, the kernel has the answer when the call returns. */
const scan = (address: string, ports: string) => `${process.execPath} -e '
const ports = "${ports}".split(" "), answered = new Set();
for (const port of ports) {
  const note = () => answered.add(port);
  const socket = port.endsWith("/udp") ? dgram.createSocket("udp" + net.isIP("${address}")) : new net.Socket();
  socket.on("error", ({ code }) => code === "ECONNREFUSED" && note());
  socket.connect(parseInt(port), "${address}", () => (socket.send ? socket.send("x") : note()));
}
setImmediate(() => setTimeout(() => setImmediate(() => { console.log(ports.filter((port) => answered.has(port)).join(" ")); process.exit(); }), 100));'`;

const inPod = "ip netns exec pod";
const post = (address: string, body = "hello") => `curl -sS --noproxy '*' --max-time 120 -d ${body} http://${address}`;
const waitFor = (condition: string) => `${prelude}\nmet() { ${condition}; }; wait_for 120 met >/dev/null`;
const tunnelIsUp = waitFor("ip route | grep quorum-wg");

describe.skipIf(!hasNamespaces)("hosts behind a router", () => {
  beforeAll(() => installTestTools(console.log));

  const open = "22 80 443 5432 6443 8443 30080";
  const all = `${open} 2379 2380 2381 2389 2481 7946 8405 9100 9120 10249 10250 10256 10257 10259 10267 30056 8472/udp`;

  test("close the cluster's ports to strangers only, until the firewall is turned off", async () => {
    const hosts = await RoutedHosts.start(1, 2);
    const more = {
      goal: "control-plane-redundancy",
      etcd: { events: "own" },
      balancer: { kind: "haproxy", address: "192.0.2.100" },
    };
    const fromOutside = () => ["192.0.2.1", "2001:db8:1::2"].map((address) => hosts.run("router", scan(address, all)));
    // The worker sends from another address than that of the stack file.
    hosts.run("router", "ip route add 203.0.113.2 dev to2");
    hosts.run(
      2,
      "ip address add 203.0.113.2 dev eth0; ip route replace default via 198.51.100.1 dev eth0 onlink src 203.0.113.2",
    );
    hosts.run(1, "nft add table inet other");
    hosts.up(stack("flannel", { b: 2 }, more, { loadBalancer: { addresses: ["192.0.2.200"] } }));
    expect(fromOutside()).toEqual([open, open]);
    expect(hosts.run(1, "nft list tables")).toContain("inet other");
    expect(hosts.run(2, scan("192.0.2.1", all))).toBe(all);
    hosts.startPod(2);
    expect(hosts.run(2, `${inPod} ${scan("192.0.2.2", all)}`)).toBe(all);

    hosts.run(2, `nft flush ruleset\n${waitFor("nft list table inet quorum && iptables -t nat -S | grep MASQUERADE")}`);
    expect(hosts.run("router", scan("192.0.2.2", all))).toBe(open);
    hosts.powerOff(1);
    hosts.powerOn(1);
    expect(fromOutside()).toEqual([open, open]);
    expect(hosts.run(2, `${inPod} ${scan("192.0.2.1", all)}`)).toBe(all);

    hosts.run(1, removeFirewall);
    expect(fromOutside()).toEqual([all, all]);
    expect(hosts.run(1, "ls /etc/systemd/system /run/*.pid")).not.toContain("quorum-firewall");
  });

  const [office, home] = ["203.0.113.7", "203.0.113.200"];
  const limitedTo = (apiSourceRanges: string[] | undefined) =>
    stack(
      "flannel",
      { b: 2 },
      {
        goal: "control-plane-redundancy",
        balancer: { kind: "haproxy", address: "192.0.2.100" },
        network: { plugin: "flannel", apiSourceRanges },
      },
    );
  const listen = (ports: string) =>
    `${process.execPath} -e 'for (const port of [${ports}]) net.createServer((socket) => socket.on("error", () => {})).listen(port)' >/dev/null 2>&1 </dev/null &\n${waitFor("ss -ltn | grep :22")}`;
  const apiPorts = "6443 6453 8443 22";
  /** Prints the ports of host 1 that accept a connection. */
  const accepting = (from?: string, to = "192.0.2.1") => `${process.execPath} -e '
const accepts = (port) => events.once(net.connect({ port, host: "${to}", localAddress: ${JSON.stringify(from)} }), "connect").then(() => port, () => []);
Promise.all("${apiPorts}".split(" ").map(accepts)).then((ports) => { console.log(ports.flat().join(" ")); process.exit(); });'`;
  async function withClients(): Promise<RoutedHosts> {
    const hosts = await RoutedHosts.start(1, 2);
    hosts.run("router", `ip address add ${office} dev lo; ip address add ${home} dev lo`);
    hosts.run(1, listen(apiPorts.replaceAll(" ", ",")));
    return hosts;
  }

  test("open the API only to the listed addresses, hosts and pods, also after a reboot, until the key is removed", async () => {
    const hosts = await withClients();
    const fromOutside = () => [office, home].map((from) => hosts.run("router", accepting(from)));
    const limited = limitedTo(["203.0.113.0/25", office]);
    hosts.up(limited);
    expect(fromOutside()).toEqual([apiPorts, "22"]);
    expect(hosts.run("router", accepting(undefined, "2001:db8:1::2"))).toBe("22");
    for (const host of [1, 2]) {
      hosts.startPod(host);
      expect([hosts.run(host, accepting()), hosts.run(host, `${inPod} ${accepting()}`)]).toEqual([apiPorts, apiPorts]);
    }
    hosts.powerOff(1);
    hosts.powerOn(1);
    hosts.run(1, listen(apiPorts.replaceAll(" ", ",")));
    expect(fromOutside()).toEqual([apiPorts, "22"]);

    const unlimited = limitedTo(undefined);
    hosts.up(unlimited);
    expect(fromOutside()).toEqual([apiPorts, apiPorts]);
    expect(hosts.run(1, admitScript(limited, limited.plan.first))).toBe("");
  });

  test("admit a new list for one run, and tell which list would shut out the API's clients", async () => {
    const hosts = await withClients();
    const fromHome = () => hosts.run("router", accepting(home));
    const before = limitedTo([office]);
    hosts.up(before);
    for (const next of [limitedTo([home, "203.0.113.128/25"]), limitedTo(undefined)]) {
      expect(hosts.run(1, admitScript(next, next.plan.first))).toBe("admitted");
      expect(fromHome()).toBe(apiPorts);
      hosts.run(1, endAdmissionScript);
      expect(fromHome()).toBe("22");
    }

    const connect = (from: string) =>
      `${process.execPath} -e 'net.connect({ port: 6443, host: "192.0.2.1", localAddress: "${from}" })' >/dev/null 2>&1 </dev/null &`;
    hosts.run("router", connect(office));
    hosts.run(2, connect("192.0.2.2"));
    hosts.run(1, waitFor(`ss -tn | grep ${office} && ss -tn | grep 192.0.2.2`));
    const output = hosts.run(1, apiClientsScript(before));
    expect(output).toContain("peer 192.0.2.2\n");
    expect([shutOutClients(before, output), shutOutClients(limitedTo([home]), output)]).toEqual([[], [office]]);
  });

  test("keep SSH open at any port, and accept the pods of another plugin", async () => {
    const hosts = await RoutedHosts.start(1);
    hosts.up(stack("none", {}, { ssh: { agent: true, port: 30_056 } }));
    const ports = () => hosts.run("router", scan("192.0.2.1", "9100 30056"));
    expect(ports()).toBe("30056");
    hosts.run("router", "ip address add 10.244.7.7 dev lo; ip route replace 192.0.2.1 dev to1 src 10.244.7.7");
    expect(ports()).toBe("9100 30056");
  });

  test("resolve the API's name to all of its servers, after growth and after a reboot", async () => {
    const hosts = await RoutedHosts.start(1, 2, 3);
    const ofProxy = "/var/lib/kubelet/pods/1/etc-hosts";
    const servers = (on: number, file = "/etc/hosts") =>
      hosts.run(on, `sed -n 's/^192.0.2.\\(.\\) api.quorum.internal$/\\1/p' ${file} | xargs`);
    const one = stack("wireguard", {});
    hosts.up(one);
    expect(hosts.run(1, "getent hosts api.quorum.internal")).toMatch(/^192.0.2.1 /);
    hosts.run(
      1,
      `mkdir -p $(dirname ${ofProxy}); sed '1i# Kubernetes-managed hosts file (host network).' /etc/hosts >${ofProxy}`,
    );

    const all = { a: { address: "192.0.2.1" }, b: { address: "192.0.2.2" }, c: { address: "192.0.2.3" } };
    const three = stack("wireguard", {}, { hosts: all });
    expect(three.plan.endpoint).toBe(one.plan.endpoint);
    hosts.up(three);
    expect([servers(1), servers(1, ofProxy), servers(3)]).toEqual(["1 2 3", "1 2 3", "1 2 3"]);

    hosts.run(3, "touch /etc/kubernetes/quorum/join.done; printf '127.0.0.1 localhost' >/etc/hosts");
    hosts.powerOff(3);
    hosts.powerOn(3);
    await expect.poll(() => servers(3), { timeout: 30_000 }).toBe("3 1 2");
    expect(hosts.run(3, "head -n 1 /etc/hosts")).toBe("127.0.0.1 localhost");
  });

  test("connect pods through WireGuard, so that the router reads nothing", async () => {
    const hosts = await RoutedHosts.start(1, 2);
    const printed = hosts.up(stack("wireguard", { b: 2 }));
    expect(printed).toContain(hosts.run(1, "wg show quorum-wg public-key"));
    expect(printed).not.toContain(hosts.run(1, "wg show quorum-wg private-key"));
    expect(hosts.run(1, "stat -c %a /etc/wireguard/quorum-wg.*")).toBe("600\n600");
    hosts.startPod(1);
    hosts.startPod(2);

    hosts.run(
      "router",
      `tcpdump -i to2 -nlvA --immediate-mode -s 1600 >/media/packets 2>&1 &\n${waitFor("grep listening /media/packets")}`,
    );
    const body = "cookie".repeat(5000);
    expect(hosts.run(1, `${inPod} ${post("10.244.2.2", body)}`)).toBe(`10.244.1.2 ${body}`);
    // NetworkPolicies know an API server by this address.
    expect(hosts.run(1, post("10.244.2.2"))).toBe("10.244.1.0 hello");
    // An exposed port stays open, and shows that the capture has whatever is readable.
    hosts.run(2, "iptables -t nat -A PREROUTING -d 192.0.2.2 -p tcp --dport 80 -j DNAT --to 10.244.2.2");
    expect(hosts.run("router", post("192.0.2.2", "visitor"))).toBe("198.51.100.1 visitor");
    const packets = hosts.run("router", `${waitFor("grep visitor /media/packets")}; cat /media/packets`);
    expect(packets).toContain("192.0.2.2.51830: UDP");
    // A plus marks a fragment.
    expect(packets).not.toMatch(/cookie|flags \[\+\]/);
    expect(hosts.run("router", `ip route add 10.244.2.2 via 192.0.2.2\n${scan("10.244.2.2", "80")}`)).toBe("");

    expect(hosts.run(1, "ip link delete quorum-wg; ip route get 10.244.2.2 || true")).not.toContain("eth0");
    expect(hosts.run(1, `${tunnelIsUp}\n${post("10.244.2.2")}`)).toBe("10.244.1.0 hello");
    hosts.powerOff(2);
    hosts.powerOn(2);
    expect(hosts.run(2, `${tunnelIsUp}\n${post("10.244.1.2")}`)).toBe("10.244.2.0 hello");
  });

  test("accept a host from before it joins until it has left or is replaced", async () => {
    const hosts = await RoutedHosts.start(1, 2, 3, 4);
    const [before, replaced, swapped] = [
      stack("wireguard", { b: 2 }),
      stack("wireguard", { b: 3 }),
      stack("wireguard", { c: 4 }),
    ];
    const reaches = (from: number, to: number) => hosts.run(from, scan(`192.0.2.${to}`, "2380")) !== "";
    const tunnels = (on: number) => hosts.run(on, "wg show quorum-wg allowed-ips | cut -f 2");
    const root = temporaryDirectory();
    const operation = { workspace: { root, stateDir: root }, controlPlane: swapped.settings, log: expect.unreachable };
    hosts.up(before);
    hosts.run(
      2,
      `${process.execPath} -e 'net.createServer().listen(10250)' >/dev/null 2>&1 &\n${waitFor("ss -ltn | grep 10250")}`,
    );
    const [, check] = resizeBefore({
      ...replaced,
      found: statusOfPlan(before.plan, []),
      dead: [],
      abandoned: [],
    }).steps;
    expect(() => hosts.run(check?.host === "a" ? 1 : 3, check?.script ?? "")).toThrow(
      "a kubelet still runs at 192.0.2.2",
    );
    hosts.up(replaced);
    hosts.startPod(3);
    expect([reaches(2, 1), reaches(3, 1), tunnels(1)]).toEqual([false, true, "10.244.3.0/24"]);

    const status = statusOfPlan(replaced.plan, []);
    await syncPeers(operation, swapped.plan, status);
    hosts.up(swapped);
    await syncPeers(operation, swapped.plan, { ...status, nodes: [] });
    expect([reaches(3, 1), reaches(3, 4), reaches(4, 3)]).toEqual([true, true, true]);
    for (const from of [1, 4]) expect(hosts.run(from, post("10.244.3.2"))).toBe(`10.244.${from}.0 hello`);

    hosts.run(3, "echo test >/etc/kubernetes/quorum/cluster");
    for (const host of leavingHosts(swapped.plan, status)) hosts.run(3, resetScript(swapped.plan, host));
    expect(hosts.run(3, "nft list tables; ip link; ip route; ls /etc/wireguard /etc/systemd/system")).not.toMatch(
      /quorum|blackhole/,
    );
    await syncPeers(operation, swapped.plan, statusOfPlan(swapped.plan, []));
    expect([reaches(3, 1), reaches(3, 4), tunnels(1)]).toEqual([false, false, "10.244.4.0/24"]);
  });
});

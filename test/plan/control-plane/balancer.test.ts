import { describe, expect, it } from "vitest";
import { balancerReferences } from "../../../components/compat/control-plane.ts";
import { parse } from "yaml";
import {
  balancerImageProblems,
  balancerImages,
  balancerProblems,
} from "../../../src/plan/control-plane/balancer/balancer.ts";
import type { BalancerPlan, BalancerSettings } from "../../../src/plan/control-plane/layout/balancer-settings.ts";
import {
  haproxyConfig,
  haproxyConfigHash,
  keepalivedConfig,
} from "../../../src/plan/control-plane/balancer/balancer-files.ts";
import {
  haproxyManifest,
  keepalivedManifest,
  kubeVipManifest,
} from "../../../src/plan/control-plane/balancer/balancer-pods.ts";
import { planControlPlane } from "../../../src/plan/control-plane/control-plane.ts";
import { formatPlan } from "../../../src/plan/control-plane/format-plan.ts";
import type { KubeadmSettings } from "../../../src/plan/control-plane/layout/host-settings.ts";
import { initDocuments } from "../../../src/plan/control-plane/hardening/kubeadm-config.ts";
import { effectOf } from "../../../src/plan/control-plane/layout/failure-impact.ts";
import { openPorts } from "../../../src/plan/control-plane/site.ts";
import { controlPlaneLayout } from "../../../src/plan/control-plane/balancer/balancer-jobs.ts";
import { imageCatalog } from "../../../src/config/parse.ts";
import { members, settings } from "./settings.ts";
import { assignComponents } from "../../../src/plan/control-plane/layout/topology.ts";

const haproxy: BalancerSettings = { kind: "haproxy", address: "192.0.2.200", port: 8443 };
const kubeVip: BalancerSettings = { kind: "kube-vip", address: "192.0.2.200" };
const behind = (balancer: BalancerSettings, count = 3, more: Partial<KubeadmSettings> = {}) =>
  members(count, { endpoint: undefined, balancer, ...more });

function balancerOf(input: KubeadmSettings): BalancerPlan {
  const { balancer } = planControlPlane(input);
  if (balancer === undefined) throw new Error("the plan has no load balancer");
  return balancer;
}

describe("the plan of a control plane behind its own load balancer", () => {
  const plan = planControlPlane(behind(haproxy));

  it("uses the virtual address as its endpoint, which the certificate includes", () => {
    expect(plan.endpoint).toBe("192.0.2.200:8443");
    const input = behind(haproxy, 3, { endpoint: "k8s.example.com:8443" });
    const named = planControlPlane(input);
    expect(named.endpoint).toBe("k8s.example.com:8443");
    const cluster = initDocuments(input, named).find(({ kind }) => kind === "ClusterConfiguration");
    expect(cluster).toMatchObject({ controlPlaneEndpoint: "k8s.example.com:8443" });
    expect((cluster?.["apiServer"] as { certSANs: string[] }).certSANs).toContain("192.0.2.200");
  });

  it("gives the hosts descending priorities by name, and uses the address's last octet as router ID", () => {
    expect(plan.balancer).toMatchObject({
      routerId: 200,
      hosts: [
        { name: "h0", priority: 101 },
        { name: "h1", priority: 77 },
        { name: "h2", priority: 53 },
      ],
      servers: [
        { name: "h0", address: "192.0.2.1", port: 6443 },
        { name: "h1", address: "192.0.2.2", port: 6443 },
        { name: "h2", address: "192.0.2.3", port: 6443 },
      ],
    });
    expect(balancerOf(behind({ ...haproxy, address: "192.0.3.0" })).routerId).toBe(1);
    expect(balancerOf(behind({ ...haproxy, routerId: 7 })).routerId).toBe(7);
  });

  it("forwards to every API server of a host that has several", () => {
    const one = settings({ goal: "control-plane-redundancy", balancer: haproxy });
    expect(balancerOf(one).servers.map(({ name, port }) => `${name}:${port}`)).toEqual(["a:6443", "a.2:6453"]);
  });

  it("keeps the API available if any one host fails, even the one with the address", () => {
    expect(plan.placements.map(({ holdsEndpoint }) => holdsEndpoint)).toEqual([false, false, false]);
    for (const { host } of plan.placements) {
      expect(effectOf(plan.placements, new Set([host]))).toMatchObject({ reads: "all", writes: true, data: "safe" });
    }
    expect(effectOf(plan.placements, new Set(["h0", "h1"]))).toMatchObject({ reads: "cached", writes: false });
    expect(plan.warnings.filter((warning) => /endpoint/.test(warning))).toEqual([]);
  });

  it("with kube-vip loses the address without a quorum, since it depends on a Lease: reads fail too", () => {
    const { placements } = planControlPlane(behind({ kind: "kube-vip", address: "192.0.2.200" }));
    expect(effectOf(placements, new Set(["h0"]))).toMatchObject({ reads: "all", writes: true });
    expect(effectOf(placements, new Set(["h0", "h1"]))).toMatchObject({
      reads: "none",
      writes: false,
      data: "partial",
    });
  });

  it("installs the load balancer on control-plane hosts only, before their API servers", () => {
    const hosts = { ...members(3).hosts, w: { address: "192.0.2.99", role: "worker" as const } };
    const { steps } = planControlPlane(behind(haproxy, 3, { hosts }));
    const of = (name: string) => steps.filter(({ host }) => host === name).map(({ action }) => action);
    expect(of("h0").indexOf("balancer")).toBeLessThan(of("h0").indexOf("init"));
    expect(of("h1").indexOf("balancer")).toBeLessThan(of("h1").indexOf("join"));
    expect(of("w")).not.toContain("balancer");
    expect(steps.find(({ action }) => action === "balancer")?.summary).toBe(
      "HAProxy at port 8443; keepalived, priority 101 for 192.0.2.200",
    );
  });

  it("includes it in the firewall rules and the printed plan", () => {
    expect(openPorts(plan)).toContainEqual({
      port: "8443",
      protocol: "TCP",
      on: "h0, h1, h2, 192.0.2.200",
      from: "all hosts, users",
      what: "HAProxy in front of the API",
    });
    expect(openPorts(plan)).toContainEqual(
      expect.objectContaining({ port: "112", protocol: "VRRP", from: "h0, h1, h2" }),
    );
    expect(formatPlan(plan, "text")).toContain(
      "192.0.2.200 to the first healthy host of h0, h1, h2; HAProxy at port 8443",
    );
    const alone = planControlPlane(behind(haproxy, 1));
    expect(openPorts(alone).map(({ protocol }) => protocol)).not.toContain("VRRP");
    expect(openPorts(planControlPlane(members(3))).map(({ what }) => what)).not.toContain(
      "HAProxy in front of the API",
    );
  });

  it("lets Prometheus scrape each HAProxy", () => {
    const hosts = { ...members(3).hosts, w: { address: "192.0.2.99", role: "worker" as const } };
    const figures = openPorts(planControlPlane(behind(haproxy, 3, { hosts, metrics: true })));
    expect(figures).toContainEqual(expect.objectContaining({ port: "8405", on: "h0, h1, h2", from: "w" }));
  });

  it("has none if an external one is configured, or by default", () => {
    expect(planControlPlane(members(3)).balancer).toBeUndefined();
    expect(planControlPlane(members(3, { balancer: { kind: "given" } }))).toEqual(planControlPlane(members(3)));
  });
});

describe("invalid load balancer settings", () => {
  const messagesOf = (input: KubeadmSettings) =>
    balancerProblems(input, assignComponents(input)).map(({ key, text }) => `${key} ${text}`);
  const key = "quorum:controlPlane.balancer";
  const free = "set a free address of the hosts' network";

  it.each<[string, KubeadmSettings, string]>([
    [
      "an address that a host has",
      behind({ ...haproxy, address: "192.0.2.2" }),
      `${key}.address is 192.0.2.2, but that is the address of host h1, but a virtual IP must not belong to a host; ${free}`,
    ],
    [
      "an address that no host can have",
      behind({ ...haproxy, address: "224.0.0.18" }),
      `${key}.address is 224.0.0.18, but it must be a valid host address; ${free}`,
    ],
    [
      "an address in the pod range",
      behind({ ...kubeVip, address: "10.244.7.7" }),
      `${key}.address is 10.244.7.7, but it must be outside podSubnet 10.244.0.0/16; ${free}`,
    ],
    [
      "an address in the Service range",
      behind({ ...haproxy, address: "10.96.0.1" }),
      `${key}.address is 10.96.0.1, but it must be outside serviceSubnet 10.96.0.0/16; ${free}`,
    ],
    [
      "the API server's own port",
      behind({ ...haproxy, port: 6443 }),
      `${key}.port is 6443, but HAProxy shares its hosts with API servers, which listen on port 6443 of all their addresses; set another, for example 8443`,
    ],
    [
      "the port of a second API server",
      settings({ goal: "control-plane-redundancy", balancer: { ...haproxy, port: 6453 } }),
      `${key}.port is 6453, but HAProxy shares its hosts with API servers, which listen on port 6453 of all their addresses; set another, for example 8443`,
    ],
    [
      "the port of etcd",
      behind({ ...haproxy, port: 2379 }),
      `${key}.port is 2379, but etcd's clients uses that port on the same hosts; set another, for example 8443`,
    ],
    [
      "a NodePort",
      behind({ ...haproxy, port: 30443 }),
      `${key}.port is 30443, but 30000 to 32767 are for NodePort Services; set another, for example 8443`,
    ],
    [
      "an endpoint elsewhere",
      behind(haproxy, 3, { endpoint: "192.0.2.201:6443" }),
      "quorum:controlPlane.endpoint is 192.0.2.201:6443, but it must be the address of the load balancer, and its address is 192.0.2.200 and its port is 8443; remove it, or set it to 192.0.2.200:8443 or a DNS name for that address with port 8443",
    ],
    [
      "a name with another port",
      behind(kubeVip, 3, { endpoint: "k8s.example.com:8443" }),
      "quorum:controlPlane.endpoint is k8s.example.com:8443, but it must be the address of the load balancer, and its port is 6443; remove it, or set it to 192.0.2.200:6443 or a DNS name for that address with port 6443",
    ],
  ])("%s is rejected by key", (_, input, message) => {
    expect(messagesOf(input)).toEqual([message]);
    expect(() => planControlPlane(input)).toThrow(message);
  });

  it("are reported together with the hosts' problems", () => {
    const input = behind({ ...haproxy, address: "192.0.2.1", port: 6443 }, 4);
    expect(() => planControlPlane(input)).toThrow(/^the control plane has 3 problems:/);
  });

  it("are not reported for valid settings", () => {
    expect(messagesOf(behind(haproxy))).toEqual([]);
    expect(messagesOf(behind(kubeVip, 3, { endpoint: "k8s.example.com:6443" }))).toEqual([]);
    expect(messagesOf(members(3, { balancer: { kind: "given" } }))).toEqual([]);
  });

  it("include an unavailable image", () => {
    expect(balancerImageProblems(kubeVip, ["kube-vip", "grafana"]).map(({ key: at, text }) => `${at} ${text}`)).toEqual(
      [
        `${key}.kind is kube-vip, but its image kube-vip is unavailable here; push it to the registry of quorum:images.mirror, or set kind to haproxy, or to given with an endpoint`,
      ],
    );
    expect(balancerImageProblems(haproxy, ["kube-vip"])).toEqual([]);
    expect(balancerImageProblems(haproxy, ["keepalived"])[0]?.text).toContain("keepalived is unavailable here");
    expect(balancerImageProblems(undefined, ["kube-vip"])).toEqual([]);
  });
});

describe("the images of a load balancer", () => {
  it("are in the catalog, and come from the mirror if one is set", () => {
    const catalog = imageCatalog();
    for (const balancer of [haproxy, kubeVip])
      expect(Object.keys(catalog)).toEqual(expect.arrayContaining(balancerImages(balancer)));
    expect(balancerReferences(haproxy, { catalog, mirror: "localhost:5000" })).toEqual({
      haproxy: "localhost:5000/library/haproxy:3.2.26",
      keepalived: "localhost:5000/osixia/keepalived:2.3.4",
    });
    expect(balancerImages({ kind: "given" })).toEqual([]);
  });
});

describe("HAProxy's metrics", () => {
  it("are served only on each host's own address, and only if the control plane is scraped", () => {
    const scraped = balancerOf(behind(haproxy, 3, { metrics: true }));
    for (const host of scraped.hosts)
      expect(haproxyConfig(scraped, host)).toMatch(
        new RegExp(`bind ${host.address}:8405\n.*\n.*use-service prometheus-exporter if \\{ path /metrics \\}\n`),
      );
    const silent = balancerOf(behind(haproxy));
    for (const host of silent.hosts) expect(haproxyConfig(silent, host)).not.toContain("prometheus-exporter");
    expect(controlPlaneLayout(behind(haproxy)).targets).not.toHaveProperty("haproxy");
    expect(controlPlaneLayout(behind(haproxy, 3, { metrics: true })).targets["haproxy"]).toEqual(
      [0, 1, 2].map((index) => ({ address: `192.0.2.${index + 1}:8405`, node: `h${index}`, pod: `haproxy-h${index}` })),
    );
  });
});

describe("the HAProxy and keepalived configuration", () => {
  const balancer = balancerOf(behind(haproxy));
  const [h0, h1] = balancer.hosts as [BalancerPlan["hosts"][0], BalancerPlan["hosts"][0]];

  it("keeps a watch open for hours, and checks readiness over verified TLS", () => {
    const text = haproxyConfig(balancer, h0);
    for (const side of ["client", "server", "tunnel"]) expect(text).toContain(`timeout ${side} 3h\n`);
    expect(text).toContain("bind :8443\n");
    expect(text.match(/^ {2}server h\d .* check-ssl .*verify required verifyhost kubernetes/gm)).toHaveLength(3);
    expect(text).toContain("uri /readyz");
  });

  it("tries the host's own API server first, and times out quickly on a failed host", () => {
    for (const host of balancer.hosts) {
      const backend = /^backend ready\n[^]*?\n\n/m.exec(haproxyConfig(balancer, host))?.[0] ?? "";
      expect(/^ {2}server (\S+)/m.exec(backend)?.[1]).toBe(host.name);
      expect(Number(/timeout connect (\d+)ms/.exec(backend)?.[1])).toBeLessThan(500);
    }
  });

  it("has a hash that changes with any of its content", () => {
    const hash = haproxyConfigHash(balancer, h0);
    expect(haproxyConfig(balancer, h0)).toContain(`string "${hash}" if { path /config }`);
    expect(haproxyConfigHash(balancer, h1)).not.toBe(hash);
    expect(haproxyConfigHash({ ...balancer, servers: balancer.servers.slice(1) }, h0)).not.toBe(hash);
  });

  it("lists only the other hosts as peers, and accepts them only from the same segment", () => {
    const text = keepalivedConfig(balancer, h1, "eth0");
    expect(text).toContain("unicast_src_ip 192.0.2.2\n");
    expect(
      text.match(/^ {4}192\.0\.2\.\d+ min_ttl 255 max_ttl 255$/gm)?.map((line) => line.trim().split(" ")[0]),
    ).toEqual(["192.0.2.1", "192.0.2.3"]);
    expect(text).toContain("vrrp_check_unicast_src");
    expect(text).toContain("192.0.2.200/32 dev eth0");
  });

  it("prefers a healthy host to one with an unhealthy API server, and that to one without HAProxy", () => {
    const priorities = Array.from(
      { length: 7 },
      (_, index) => balancerOf(behind(haproxy, 7)).hosts[index]?.priority ?? 0,
    );
    const weight = Number(/weight (-\d+)/.exec(keepalivedConfig(balancer, h0, "lo"))?.[1]);
    expect(Math.max(...priorities) + weight).toBeLessThan(Math.min(...priorities));
    // A script without a weight removes its host from the election entirely.
    expect(/vrrp_script haproxy \{[^}]*\}/.exec(keepalivedConfig(balancer, h0, "lo"))?.[0]).not.toContain("weight");
  });

  it("runs in pods with least privilege", () => {
    const pod = (text: string) =>
      parse(text) as { spec: { hostNetwork: boolean; containers: { securityContext: Record<string, unknown> }[] } };
    const rights = (text: string) => pod(text).spec.containers[0]?.securityContext;
    expect(rights(haproxyManifest("haproxy:1", "/x"))).toMatchObject({
      runAsNonRoot: true,
      readOnlyRootFilesystem: true,
      allowPrivilegeEscalation: false,
      capabilities: { drop: ["ALL"] },
    });
    expect(rights(keepalivedManifest("keepalived:1", "/x"))).toMatchObject({
      readOnlyRootFilesystem: true,
      capabilities: { drop: ["ALL"], add: ["NET_ADMIN", "NET_BROADCAST", "NET_RAW", "SETGID"] },
    });
    expect(pod(keepalivedManifest("keepalived:1", "/x")).spec.hostNetwork).toBe(true);
  });

  it("kube-vip holds its Lease for 5 s, renews within 3 s and retries every second", () => {
    const text = kubeVipManifest(balancerOf(behind(kubeVip)), "kube-vip:1", "eth0", "h0");
    const { spec } = parse(text) as { spec: { containers: { env: { name: string; value: string }[] }[] } };
    const env = Object.fromEntries((spec.containers[0]?.env ?? []).map(({ name, value }) => [name, value]));
    expect(env).toMatchObject({
      address: "192.0.2.200",
      port: "6443",
      vip_interface: "eth0",
      vip_leaseduration: "5",
      vip_renewdeadline: "3",
      vip_retryperiod: "1",
    });
  });
});

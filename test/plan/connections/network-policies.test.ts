import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { planConnections } from "../../../src/plan/connections/connections.ts";
import { planNetworkPolicies } from "../../../src/plan/connections/network-policies.ts";
import {
  aJob,
  anySettings,
  aService,
  connectionSettings,
  namespaces,
  outboundSubnets,
  type Settings,
} from "./connection-settings.ts";
import { noMonitoring } from "../../support/monitoring-settings.ts";
import { allows, passes, type Packet, type Point, type Policy } from "./policy-evaluator.ts";

const planned = (settings: Settings) => planNetworkPolicies(planConnections(settings), namespaces);
const policiesOf = (settings: Settings): Policy[] =>
  planned(settings).map(({ place, spec }) => ({ namespace: namespaces[place], spec }));
const specOf = (more: Partial<Settings>, name: string) =>
  planned(connectionSettings(more)).find((policy) => policy.name === name)?.spec;

const inNamespace = (name: string) => ({ namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": name } } });
const podsOf = (namespace: string, app: string) => ({
  ...inNamespace(namespace),
  podSelector: { matchLabels: { app } },
});
const at = (port: number, protocol = "TCP") => [{ port, protocol }];
const rich: Partial<Settings> = {
  services: {
    web: aService({ port: 80, expose: {}, ingress: {}, scrape: true, calls: ["store", "mail"] }),
    mail: aService({ outbound: [{ subnet: "198.51.100.0/24", port: 25, protocol: "TCP" }] }),
    store: aService({ kind: "StatefulSet", calls: ["store"] }),
  },
  jobs: { nightly: aJob({ call: "web/wakeUp", calls: ["store"] }) },
  monitoring: { ...noMonitoring, prometheus: { enabled: true, expose: {} } },
};

describe("NetworkPolicies", () => {
  it("deny everything in each namespace, and allow DNS", () => {
    for (const place of ["apps", "monitoring"] as const) {
      const specs = planned(connectionSettings()).filter((policy) => policy.place === place);
      expect(specs.map(({ name, spec }) => [name, spec])).toEqual([
        ["default-deny", { podSelector: {}, policyTypes: ["Ingress", "Egress"] }],
        [
          "allow-dns",
          {
            podSelector: {},
            policyTypes: ["Egress"],
            egress: ["TCP", "UDP"].map((protocol) => ({
              to: [{ ...inNamespace("kube-system"), podSelector: { matchLabels: { "k8s-app": "kube-dns" } } }],
              ports: at(53, protocol),
            })),
          },
        ],
      ]);
    }
  });

  it("allow calls into another namespace by port, by labels or on every port, and create nothing there", () => {
    const calls = ["redis.data:6379", { namespace: "bank", labels: { app: "ledger" }, port: 5432 }, "mail.post"];
    const settings = connectionSettings({ services: { shop: aService({ calls }), other: aService() } });
    const pod = (namespace: string, app: string) => ({ ip: "10.244.9.9", namespace, labels: { app } });
    const can = (from: string, to: Point, port: number, protocol: "TCP" | "UDP" = "TCP") =>
      passes(policiesOf(settings), { from: pod("shop", from), to, port, protocol });
    expect(can("shop", pod("data", "redis"), 6379)).toBe(true);
    expect(can("shop", pod("data", "redis"), 6380)).toBe(false);
    expect(can("shop", pod("bank", "ledger"), 5432)).toBe(true);
    expect(can("shop", pod("bank", "web"), 5432)).toBe(false);
    expect(can("shop", pod("post", "mail"), 25)).toBe(true);
    expect(can("shop", pod("post", "mail"), 5353, "UDP")).toBe(true);
    expect(can("other", pod("data", "redis"), 6379)).toBe(false);
    expect(planned(settings).filter(({ place }) => !["apps", "monitoring"].includes(place))).toEqual([]);
  });

  it("allow only the DNS port to an existing cluster's node-local caches, which are not pods", () => {
    const controlPlane = { mode: "existing" as const, dnsCaches: ["169.254.25.10", "10.96.0.10"] };
    const policies = planned(connectionSettings({ ...rich, controlPlane }));
    const to = [
      { ipBlock: { cidr: "10.96.0.10/32" } },
      { ipBlock: { cidr: "169.254.25.10/32" } },
      { ...inNamespace("kube-system"), podSelector: { matchLabels: { "k8s-app": "kube-dns" } } },
    ];
    const [dns, others] = [true, false].map((expected) =>
      policies.filter(({ name }) => (name === "allow-dns") === expected),
    );
    expect(dns?.map(({ spec }) => spec.egress)).toEqual(
      ["shop", "watch"].map(() => ["TCP", "UDP"].map((protocol) => ({ to, ports: at(53, protocol) }))),
    );
    expect(JSON.stringify(others)).not.toMatch(/25\.10|96\.0\.10/);
  });

  it("let the ingress controller reach ACME solver pods if a certificate is requested", () => {
    const tls = { issuer: "letsencrypt" };
    const services = { web: aService({ ingress: { tls } }), plain: aService({ ingress: { tls: {} } }) };
    const solver = {
      ip: "10.244.9.9",
      namespace: "shop",
      labels: { "acme.cert-manager.io/http01-solver": "true", "acme.cert-manager.io/http-token": "1" },
    };
    const traefik = { ip: "10.244.9.8", namespace: "door", labels: { app: "traefik" } };
    const can = (more: Partial<Settings>, from: Point, port = 8089, to: Point = solver) =>
      passes(policiesOf(connectionSettings(more)), { from, to, port, protocol: "TCP" });
    const ours = { ingress: { controller: "traefik" as const }, services };
    expect(can(ours, traefik)).toBe(true);
    expect(can(ours, traefik, 80)).toBe(false);
    expect(can(ours, { ...traefik, labels: { app: "other" } })).toBe(false);
    expect(can(ours, traefik, 8089, { ...solver, namespace: "watch" })).toBe(false);
    expect(can({ ...ours, services: { plain: services.plain } }, traefik)).toBe(false);
    const nginx = { ip: "10.244.9.7", namespace: "ingress-nginx", labels: {} };
    expect(can({ services, ingress: { controller: "existing", controllerNamespace: "ingress-nginx" } }, nginx)).toBe(
      true,
    );
  });

  it("admit a service's callers, the scraper, the ingress controller and external clients on the container port", () => {
    expect(specOf(rich, "service-web")).toEqual({
      podSelector: { matchLabels: { app: "web" } },
      policyTypes: ["Ingress", "Egress"],
      ingress: [
        {
          from: [
            { ipBlock: { cidr: "0.0.0.0/0" } },
            podsOf("shop", "nightly"),
            podsOf("watch", "prometheus-server"),
            { namespaceSelector: {} },
          ],
          ports: at(80),
        },
      ],
      egress: [{ to: [podsOf("shop", "mail"), podsOf("shop", "store")], ports: at(8080) }],
    });
  });

  it("let only the stack's ingress controller, or an existing one's namespace, reach services with an Ingress", () => {
    const services = { web: aService({ ingress: {} }) };
    const from = (ingress: Settings["ingress"]) => specOf({ services, ingress }, "service-web")?.ingress?.[0]?.from;
    expect(from({ controller: "traefik" })).toEqual([podsOf("door", "traefik")]);
    expect(from({ controller: "existing", controllerNamespace: "ingress-nginx" })).toEqual([
      inNamespace("ingress-nginx"),
    ]);
  });

  it("let a controller outside the pod network reach everything with an Ingress, including monitoring components", () => {
    const from = (more: Partial<Settings>, name: string) => specOf(more, name)?.ingress?.[0]?.from;
    const anyAddress = { ipBlock: { cidr: "0.0.0.0/0" } };
    const services = { web: aService({ ingress: {} }), inner: aService() };
    const monitoring = { ...noMonitoring, grafana: { enabled: true, ingress: {} } };
    const outside = {
      services,
      monitoring,
      ingress: { controller: "existing", controllerNetwork: "outside" } as const,
    };
    expect(from(outside, "service-web")).toEqual([anyAddress]);
    expect(from(outside, "part-grafana")).toEqual([anyAddress]);
    expect(specOf(outside, "service-inner")?.ingress).toEqual([]);
    const one = { services: { web: aService({ ingress: {}, exposedTo: ["ingress", "outside"] }) } };
    expect(from(one, "service-web")).toEqual([anyAddress, { namespaceSelector: {} }]);
  });

  it("allow a job egress to the services that it calls, and no ingress", () => {
    expect(specOf(rich, "job-nightly")).toEqual({
      podSelector: { matchLabels: { app: "nightly" } },
      policyTypes: ["Ingress", "Egress"],
      ingress: [],
      egress: [
        { to: [podsOf("shop", "web")], ports: at(80) },
        { to: [podsOf("shop", "store")], ports: at(8080) },
      ],
    });
  });

  it("let Prometheus connect to its targets and to API servers, also on hosts that the stack does not manage", () => {
    const guest: Partial<Settings> = { ...rich, platform: "shared" };
    const itself = podsOf("watch", "prometheus-server");
    expect(specOf(guest, "part-prometheus-server")).toMatchObject({
      ingress: [{ from: [{ ipBlock: { cidr: "0.0.0.0/0" } }, itself], ports: at(9090) }],
      egress: [
        { to: [podsOf("shop", "web")], ports: at(80) },
        { to: [{ ipBlock: { cidr: "192.0.2.11/32" } }], ports: at(6443) },
        { to: [itself], ports: at(9090) },
      ],
    });
    const elsewhere = specOf({ ...guest, controlPlane: { mode: "existing" } }, "part-prometheus-server");
    expect(elsewhere?.egress?.slice(1, 3)).toEqual(
      [443, 6443].map((port) => ({
        to: [{ ipBlock: { cidr: "0.0.0.0/0", except: ["169.254.0.0/16"] } }],
        ports: at(port),
      })),
    );
  });

  it("let Prometheus connect to every host if the stack owns the cluster", () => {
    const hosts = ["192.0.2.11", "192.0.2.12"].map((address) => ({ ipBlock: { cidr: `${address}/32` } }));
    const dns = { ...inNamespace("kube-system"), podSelector: { matchLabels: { "k8s-app": "kube-dns" } } };
    const egress = specOf(rich, "part-prometheus-server")?.egress ?? [];
    expect(egress.filter(({ to }) => to?.length === 2)).toEqual(
      [2381, 9100, 10_249, 10_250, 10_257, 10_259].map((port) => ({ to: hosts, ports: at(port) })),
    );
    expect(egress).toContainEqual({ to: [dns], ports: at(9153) });
  });

  it("exclude the cluster and cloud-internal addresses from a wide subnet", () => {
    const to = (subnet: string) =>
      specOf({ services: { web: aService({ outbound: [{ subnet, port: 443, protocol: "TCP" }] }) } }, "service-web")
        ?.egress?.[0]?.to;
    expect(to("0.0.0.0/0")).toEqual([
      { ipBlock: { cidr: "0.0.0.0/0", except: ["10.244.0.0/16", "10.96.0.0/16", "169.254.0.0/16"] } },
    ]);
    expect(to("10.0.0.0/8")).toEqual([{ ipBlock: { cidr: "10.0.0.0/8", except: ["10.244.0.0/16", "10.96.0.0/16"] } }]);
    expect(to("198.51.100.0/24")).toEqual([{ ipBlock: { cidr: "198.51.100.0/24" } }]);
    expect(to("169.254.169.254/32")).toEqual([{ ipBlock: { cidr: "169.254.169.254/32" } }]);
  });

  it("list the keys that require them", () => {
    expect(planned(connectionSettings(rich)).find(({ name }) => name === "service-store")?.why).toEqual([
      "quorum:jobs.nightly.calls",
      "quorum:services.store.calls",
      "quorum:services.web.calls",
    ]);
  });

  it("do not depend on the order of the configuration", () => {
    const turned = Object.fromEntries(Object.entries(rich.services ?? {}).reverse());
    expect(planned(connectionSettings({ ...rich, services: turned }))).toEqual(planned(connectionSettings(rich)));
  });
});

/**
 * The endpoints of a small model: all peers, a foreign pod inside and outside the stack's namespaces, and external
 * addresses.
 */
function worldOf(settings: Settings): Record<string, Point> {
  let last = 0;
  const pod = (namespace: string, labels: Record<string, string>): Point => ({
    ip: `10.244.1.${++last}`,
    namespace,
    labels,
  });
  const apps = [...Object.keys(settings.services), ...Object.keys(settings.jobs)];
  return {
    ...Object.fromEntries(apps.map((app) => [app, pod("shop", { app, instancetype: "x" })])),
    prometheus: pod("watch", { app: "prometheus-server" }),
    traefik: pod("door", { app: "traefik" }),
    nginx: pod("ingress-nginx", { app: "nginx" }),
    dns: pod("kube-system", { "k8s-app": "kube-dns" }),
    strangerInside: pod("shop", { app: "stranger" }),
    strangerBeside: pod("watch", { app: "stranger" }),
    strangerElsewhere: pod("default", { app: Object.keys(settings.services)[0] ?? "" }),
    outside: { ip: "203.0.113.7" },
    partner: { ip: "198.51.100.9" },
    neighbour: { ip: "10.1.2.3" },
    apiServer: { ip: "192.0.2.11" },
  };
}

/** Whether the configuration declares a packet; written from the schema's documentation, not from the plan. */
function declared(settings: Settings, from: string, to: string, { port, protocol, ...ends }: Packet): boolean {
  const caller = settings.services[from] ?? settings.jobs[from];
  const callee = settings.services[to];
  const tcp = protocol === "TCP";
  const { enabled, expose } = settings.monitoring.prometheus;
  // No policy covers pods outside the stack's namespaces, so their egress is as open as that of external clients.
  const ownSpaces = ["shop", "watch", ...(settings.ingress.controller === "traefik" ? ["door"] : [])];
  const foreign = !ownSpaces.includes(ends.from.namespace ?? "");
  if (!foreign && to === "dns" && port === 53) return true;
  if (caller && ends.to.namespace === undefined) {
    const wide = ["10.0.0.0/8", "0.0.0.0/0"];
    const reaches: Record<string, string[]> = {
      outside: ["203.0.113.7/32", "0.0.0.0/0"],
      partner: ["198.51.100.0/24", "0.0.0.0/0"],
      neighbour: wide,
      apiServer: ["0.0.0.0/0"],
    };
    return caller.outbound.some(
      (one) => one.port === port && one.protocol === protocol && reaches[to]?.includes(one.subnet),
    );
  }
  const watchesHosts = enabled && settings.platform === "owned";
  if (from === "prometheus" && to === "apiServer")
    return tcp && ((enabled && port === 6443) || (watchesHosts && port === 10_250));
  if (from === "prometheus" && to === "dns") return watchesHosts && tcp && port === 9153;
  if (from === "traefik" && to === "apiServer" && !foreign) return tcp && port === 6443;
  if (to === "traefik" && ownSpaces.includes("door")) {
    const entered = foreign && (port === 80 || port === 443);
    return tcp && (entered || (port === 9000 && enabled && from === "prometheus"));
  }
  if (to === "prometheus") return enabled && expose !== undefined && foreign && tcp && port === 9090;
  if (callee === undefined) {
    const watched = !foreign || ownSpaces.includes(ends.to.namespace ?? "");
    return !watched;
  }
  // Pods of a service that calls itself can also use undeclared ports.
  if (from === to && caller) return caller.calls.includes(to);
  if (!tcp || port !== callee.port) return false;
  if (caller) {
    const called = "call" in caller ? caller.call?.split("/")[0] : undefined;
    return called === to || caller.calls.includes(to);
  }
  if (from === "prometheus") return enabled && callee.scrape;
  if (callee.expose && foreign) return true;
  if (!callee.ingress) return false;
  if (settings.ingress.controller === "traefik") return from === "traefik";
  const { controllerNamespace } = settings.ingress;
  return foreign && ends.from.namespace !== undefined && controllerNamespace !== undefined
    ? ends.from.namespace === controllerNamespace
    : foreign && ends.from.namespace !== undefined;
}

const tried = [53, 80, 443, 8080, 9000, 9090, 9153, 6443, 10_250] as const;

function* packets(settings: Settings): Generator<[string, string, Packet]> {
  const world = Object.entries(worldOf(settings));
  for (const [from, source] of world) {
    for (const [to, target] of world) {
      // A pod's packets to itself never leave it; a service's name represents another of its pods.
      if (from === to && settings.services[from] === undefined) continue;
      const other = from === to ? { ...target, ip: "10.244.2.1" } : target;
      for (const port of tried)
        for (const protocol of ["TCP", "UDP"] as const) yield [from, to, { from: source, to: other, port, protocol }];
    }
  }
}

describe("for any configuration", () => {
  it("only declared traffic passes both egress and ingress", async () => {
    await fc.assert(
      fc.property(anySettings, (settings) => {
        const policies = policiesOf(settings);
        const wrong: string[] = [];
        for (const [from, to, packet] of packets(settings)) {
          const name = `${from} → ${to}:${packet.port}/${packet.protocol}`;
          if (declared(settings, from, to, packet)) {
            if (!allows(policies, "Egress", packet)) wrong.push(`${name} is declared, but refused where it begins`);
            if (!allows(policies, "Ingress", packet)) wrong.push(`${name} is declared, but refused where it ends`);
          } else if (passes(policies, packet)) wrong.push(`${name} passes, but is not declared`);
        }
        expect(wrong).toEqual([]);
      }),
      { numRuns: 150 },
    );
  });

  it("each pod of the stack is restricted in both directions: neither side relies on the other's policy", async () => {
    await fc.assert(
      fc.property(anySettings, (settings) => {
        const policies = policiesOf(settings);
        const services = Object.entries(settings.services);
        const world = worldOf(settings);
        for (const [from, { calls }] of services) {
          for (const [to, { port = 0, expose, ingress }] of services) {
            if (from === to || calls.includes(to)) continue;
            const packet = { from: world[from]!, to: world[to]!, port, protocol: "TCP" as const };
            expect(allows(policies, "Egress", packet)).toBe(false);
            if (!expose && !ingress) expect(allows(policies, "Ingress", packet)).toBe(false);
          }
        }
      }),
      { numRuns: 150 },
    );
  });

  it("names are unique in their namespace and fit in a DNS label's 63 characters", async () => {
    const long = "s".repeat(50);
    const services = { [long]: aService() };
    const jobs = { ["j".repeat(40)]: aJob() };
    expect(Math.max(...planned(connectionSettings({ services, jobs })).map(({ name }) => name.length))).toBe(58);
    await fc.assert(
      fc.property(anySettings, (settings) => {
        const names = planned(settings).map(({ place, name }) => `${place}/${name}`);
        expect(new Set(names).size).toBe(names.length);
      }),
    );
  });

  it("every ipBlock is a subnet that contains its exceptions, as the API server requires", async () => {
    expect(outboundSubnets).toContain("0.0.0.0/0");
    await fc.assert(
      fc.property(anySettings, (settings) => {
        const text = JSON.stringify(planned(settings));
        for (const [, cidr, except] of text.matchAll(/"cidr":"([^"]+)"(?:,"except":\[([^\]]*)\])?/g)) {
          for (const one of except?.split(",") ?? [])
            expect(Number(one.split("/")[1]?.replace('"', ""))).toBeGreaterThan(Number(cidr?.split("/")[1]));
        }
      }),
    );
  });
});

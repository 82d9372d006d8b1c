import { execFileSync } from "node:child_process";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { parse, parseAllDocuments } from "yaml";
import { controlPlaneProblems } from "../../../src/plan/control-plane/control-plane-checks.ts";
import { planControlPlane } from "../../../src/plan/control-plane/control-plane.ts";
import { etcdManifest } from "../../../src/plan/control-plane/members/etcd-manifest.ts";
import { etcdMembers } from "../../../src/plan/control-plane/layout/etcd-members.ts";
import { hostScripts, stepsOf } from "../../../src/plan/control-plane/steps/host-scripts.ts";
import type { KubeadmSettings } from "../../../src/plan/control-plane/layout/host-settings.ts";
import { initDocuments } from "../../../src/plan/control-plane/hardening/kubeadm-config.ts";
import { planChange } from "../../../src/plan/control-plane/plan-change.ts";
import { undoneSteps } from "../../../src/plan/control-plane/operations/recover.ts";
import { machinesOf, replaceOperation, replaceProblems } from "../../../src/plan/control-plane/operations/replace.ts";
import { renewOperation } from "../../../src/plan/control-plane/operations/renew.ts";
import { controlPlaneLayout } from "../../../src/plan/control-plane/balancer/balancer-jobs.ts";
import { openPorts } from "../../../src/plan/control-plane/site.ts";
import { formatProblem } from "../../../src/plan/util/problems.ts";
import { etcd, haproxy, layout, layouts, ownEvents, redundant } from "./layouts.ts";

const byName = Object.fromEntries(layouts);
const planOf = (name: string) => planControlPlane(byName[name]!);

describe("members", () => {
  const shown = (input: KubeadmSettings) =>
    etcdMembers(input).map(({ name, host, ports, manifest, dataDir, madeBy }) =>
      [name, host, ports.client, ports.peer, ports.metrics, manifest.split("/").at(-1), dataDir, madeBy].join(" "),
    );

  it.each([
    [
      "one host with a redundant control plane",
      [
        "a a 2379 2380 2381 etcd.yaml /var/lib/etcd quorum",
        "a.2 a 2389 2390 2391 etcd2.yaml /var/lib/etcd2 quorum",
        "a.3 a 2399 2400 2401 etcd3.yaml /var/lib/etcd3 quorum",
      ],
    ],
    [
      "events beside",
      [
        ...["a", "b", "c"].map((host) => `${host} ${host} 2379 2380 2381 etcd.yaml /var/lib/etcd kubeadm`),
        ...["a", "b", "c"].map(
          (host) => `${host}.events ${host} 2479 2480 2481 events-etcd.yaml /var/lib/events-etcd quorum`,
        ),
      ],
    ],
  ])("of %s", (name, expected) => {
    expect(shown(byName[name]!)).toEqual(expected);
  });

  it("never share a name, a host port or a directory", () => {
    for (const [, input] of layouts) {
      const members = etcdMembers(input);
      const distinct = (of: (member: (typeof members)[0]) => string[]) => {
        const all = members.flatMap(of);
        expect(new Set(all).size).toBe(all.length);
      };
      distinct(({ name }) => [name]);
      distinct(({ host, ports }) => Object.values(ports).map((port) => `${host}:${port}`));
      distinct(({ host, dataDir }) => [`${host}${dataDir}`]);
    }
  });

  it("are static pods like kubeadm's, with their own names, ports, data and quota", () => {
    const input = layout({ a: {} }, { etcd: { ...ownEvents.etcd, quotaMiB: 4096, eventsQuotaMiB: 512 } });
    const [main, events] = etcdMembers(input).map((member) => parse(etcdManifest(input, member)) as Pod);
    expect(main?.metadata.labels).toEqual({ component: "etcd", tier: "control-plane" });
    expect(events?.metadata).toMatchObject({ name: "events-etcd", labels: { component: "events-etcd" } });
    const container = events?.spec.containers[0];
    expect(container?.command).toEqual(
      expect.arrayContaining([
        "--name=a.events",
        "--data-dir=/var/lib/events-etcd",
        "--listen-client-urls=https://127.0.0.1:2479,https://192.0.2.1:2479",
        "--listen-metrics-urls=http://127.0.0.1:2481,http://192.0.2.1:2481",
        "--initial-cluster-token=quorum-events",
        "--quota-backend-bytes=536870912",
        "--client-cert-auth=true",
        "--peer-client-cert-auth=true",
      ]),
    );
    expect(main?.spec.containers[0]?.command).toContain("--quota-backend-bytes=4294967296");
    expect(container?.ports).toEqual([{ containerPort: 2481, name: "probe-port", protocol: "TCP" }]);
    expect(events?.spec).toMatchObject({ priorityClassName: "system-node-critical", hostNetwork: true });
  });
});

interface Pod {
  readonly metadata: { readonly name: string; readonly labels: Readonly<Record<string, string>> };
  readonly spec: { readonly containers: readonly { readonly command: string[]; readonly ports: unknown }[] };
}

describe("kubeadm", () => {
  const cluster = (name: string) =>
    initDocuments(byName[name]!, planOf(name)).find(({ kind }) => kind === "ClusterConfiguration") as {
      etcd: { local?: object; external?: { endpoints: string[] } };
      apiServer: { extraArgs: { name: string; value: string }[] };
    };
  const flag = (name: string, expected: string) =>
    cluster(name).apiServer.extraArgs.find((one) => one.name === expected)?.value;

  it("gets every member as an external endpoint, so that an API server survives the loss of any one", () => {
    expect(cluster("one host with a redundant control plane").etcd.external?.endpoints).toEqual([
      "https://192.0.2.1:2379",
      "https://192.0.2.1:2389",
      "https://192.0.2.1:2399",
    ]);
    expect(cluster("events beside").etcd).toHaveProperty("local");
  });

  it("sends only events to the events cluster", () => {
    const servers = [1, 2, 3].map((host) => `https://192.0.2.${host}:2479`).join(";");
    expect(flag("events beside", "etcd-servers-overrides")).toBe(`/events#${servers}`);
    expect(flag("two hosts with one", "etcd-servers-overrides")).toBeUndefined();
  });

  it("keeps two API servers on one address from overwriting each other's port", () => {
    expect(flag("one host with a redundant control plane", "endpoint-reconciler-type")).toBe("none");
    expect(flag("two hosts with one", "endpoint-reconciler-type")).toBeUndefined();
  });
});

describe.each(layouts)("the steps of %s", (_, input) => {
  const plan = planControlPlane(input);
  const scripts = hostScripts({ settings: input, plan, images: { haproxy: "haproxy:1", keepalived: "keepalived:1" } });

  it("are shell scripts that remove no member and no data", () => {
    for (const { name, script } of scripts) {
      execFileSync("sh", ["-n"], { input: script, stdio: "pipe" });
      expect(script, name).not.toMatch(/member remove|rm -r?f?r? .*\/var\/lib|kubeadm reset(?! there|'| on)/);
    }
    for (const { script } of renewOperation(plan).steps) execFileSync("bash", ["-n"], { input: script, stdio: "pipe" });
  });

  it("start each etcd cluster with one member, and never before its host is prepared", () => {
    const begun = scripts.flatMap(({ name, script }) =>
      [...script.matchAll(/^etcd_member (\S+) (\S+) \S+ \S+ (begins|always|joins)/gm)].map((found) => ({
        step: name,
        member: found[2] ?? "",
        how: found[3] ?? "",
      })),
    );
    const generated = plan.etcd.filter(({ madeBy }) => madeBy === "quorum");
    expect(new Set(begun.map(({ member }) => member))).toEqual(new Set(generated.map(({ name }) => name)));
    for (const cluster of ["main", "events"] as const) {
      const names = generated.filter((one) => one.cluster === cluster).map(({ name }) => name);
      const beginners = new Set(
        begun.filter(({ member, how }) => names.includes(member) && how !== "joins").map(({ member }) => member),
      );
      expect(beginners.size).toBe(names.length === 0 ? 0 : 1);
    }
    const places = scripts.map(({ name }) => name);
    for (const { host } of generated) {
      const first = begun.find(({ step }) => step.startsWith(`${host}-`))?.step ?? "";
      expect(places.indexOf(`${host}-prepare`)).toBeLessThan(places.indexOf(first));
    }
  });

  it("can be listed by name, for all hosts and for one", () => {
    const names = scripts.map(({ name }) => name);
    expect(undoneSteps(plan).toSorted()).toEqual(names.toSorted());
    for (const { name: host } of machinesOf(plan)) {
      const own = names.filter((name) => name.slice(0, name.lastIndexOf("-")) === host);
      expect(stepsOf(plan, [host]).toSorted()).toEqual(own.toSorted());
    }
  });

  it("match the printed plan, host by host", () => {
    const shown = plan.steps.map(({ host, action }) => `${host} ${action}`);
    const done = scripts
      .filter(({ name }) => name !== "kubeconfig")
      .map(({ name, host }) => {
        const [of = "", action = ""] = [name.slice(0, name.lastIndexOf("-")), name.split("-").at(-1)];
        // A ticket is shown at the host that seals it, every other step at its target host.
        return `${action === "ticket" ? host.name : of} ${action}`;
      });
    expect(shown).toEqual(done);
  });
});

describe("dedicated etcd hosts", () => {
  const plan = planOf("etcd on hosts of its own");

  it("come after the CAs and before the first API server", () => {
    expect(plan.steps.map(({ host, action }) => `${host} ${action}`).slice(0, 8)).toEqual([
      "a prepare",
      "a network",
      "a authorities",
      "e1 prepare",
      "a ticket",
      "e1 etcd",
      "e2 prepare",
      "a ticket",
    ]);
    expect(plan.steps.find(({ host, action }) => host === "e3" && action === "etcd")?.summary).toBe(
      "runs etcd under a standalone kubelet: 3 members, quorum 2, tolerates the failure of 1",
    );
  });

  it("get the etcd CA and no other key", () => {
    const { script } = hostScripts({ settings: byName["etcd on hosts of its own"]!, plan }).find(
      ({ name }) => name === "e1-ticket",
    )!;
    expect(script).toContain("pki/etcd/ca.key");
    expect(script).not.toMatch(/pki\/ca\.key|sa\.key|admin\.conf/);
  });

  it("are renewed and replaced through a healthy member", () => {
    const input = byName["etcd on hosts of its own"]!;
    const host = machinesOf(plan).find(({ name }) => name === "e3")!;
    expect(replaceProblems(plan, "e3")).toEqual([]);
    expect(replaceOperation(input, plan, host).steps.map((step) => `${step.host}: ${step.what}`)).toEqual([
      "a: becomes the host that others join through, if it is not yet",
      "e1: removes the lost e3 from etcd",
    ]);
    const renewed = renewOperation(plan).steps.filter(({ what }) => what.startsWith("renews etcd's certificates;"));
    expect(renewed.map((step) => step.host)).toEqual(["e1", "e2", "e3"]);
  });

  it("are replaced through the first host if it has a member, since the next might not have joined yet", () => {
    const beside = planOf("events beside");
    const host = machinesOf(beside).find(({ name }) => name === "b")!;
    const steps = replaceOperation(byName["events beside"]!, beside, host).steps.map(
      (one) => `${one.host}: ${one.what}`,
    );
    expect(steps).toContain("a: removes the lost b.events from the etcd for events");
  });

  it("cannot replace the only control-plane host", () => {
    const alone = planControlPlane(layout({ a: {}, e1: etcd, e2: etcd, e3: etcd }));
    expect(replaceProblems(alone, "a").map(formatProblem)).toEqual([
      "quorum:controlPlane.hosts.a is the only control-plane host, but a new machine needs the CAs of another control-plane host to join; run `npx quorum control-plane recover` with a backup",
    ]);
  });
});

describe("invalid layouts", () => {
  it.each<[string, KubeadmSettings, string[]]>([
    [
      "hosts for events that share etcd",
      layout({ a: {}, v: { role: "events" } }),
      [
        "quorum:controlPlane.etcd.events is shared, but v has role events; set it to own, or change the role of that host",
      ],
    ],
    [
      "an even number of hosts for events",
      layout(
        { a: {}, ...Object.fromEntries(["v1", "v2", "v3", "v4"].map((name) => [name, { role: "events" }])) },
        ownEvents,
      ),
      [
        "quorum:controlPlane.hosts has 4 events hosts (v1, v2, v3 and v4), but it must be an odd number: 4 members tolerate the failure of 1, like 3, but more can fail; remove one of them or add another",
      ],
    ],
    [
      "members together with dedicated etcd hosts",
      layout({ a: { etcdMembers: 1 }, e: { ...etcd, etcdMembers: 0 } }),
      [
        "quorum:controlPlane.hosts.a.etcdMembers is 1, but e has role etcd and run every member; remove it, or remove the hosts with role etcd",
      ],
    ],
    [
      "reserved labels and taints, or those of a host that is not a node",
      layout({
        a: {
          labels: { "topology.kubernetes.io/zone": "x", disk: "ssd" },
          taints: [{ key: "node-role.kubernetes.io/control-plane", effect: "NoSchedule" }],
        },
        e: { ...etcd, labels: { disk: "ssd" } },
      }),
      [
        "quorum:controlPlane.hosts.a.labels has topology.kubernetes.io/zone, but zone sets that label; set zone instead",
        "quorum:controlPlane.hosts.a.taints has node-role.kubernetes.io/control-plane, but schedulable sets that taint; set schedulable: false instead",
        "quorum:controlPlane.hosts.e.labels is set, but a host with role etcd is not a Kubernetes node; remove it",
      ],
    ],
    [
      "a first host without etcd",
      layout({ a: {}, b: { reliability: 80 } }, { ...redundant, firstHost: "a" }),
      [
        'quorum:controlPlane.firstHost is "a", but that host has no etcd member, and an API server needs etcd to start; set it to b, or remove it',
      ],
    ],
    [
      "two API servers without a load balancer",
      layout({ a: {} }, { ...redundant, endpoint: undefined }),
      [
        "quorum:controlPlane.balancer is not set, but goal control-plane-redundancy has 2 API servers on a, at ports 6443 and 6453, which need a load balancer; set it to {kind: haproxy, address: a free address}, set endpoint to your own load balancer in front of both, or set goal to minimal",
      ],
    ],
    [
      "two API servers behind a load balancer that does not balance",
      layout({ a: {} }, { ...redundant, endpoint: undefined, balancer: { kind: "kube-vip", address: "192.0.2.200" } }),
      [
        "quorum:controlPlane.balancer.kind is kube-vip, but it does not balance load and goal control-plane-redundancy has 2 API servers on a; set it to haproxy, or set goal to minimal",
      ],
    ],
    [
      "a load balancer on the port of an additional member",
      layout({ a: {} }, { ...redundant, ...haproxy, balancer: { ...haproxy.balancer, port: 2399 } }),
      [
        "quorum:controlPlane.balancer.port is 2399, but etcd member a.3 (client) uses that port on the same hosts (additional ones are 10 apart); set another, for example 8443",
      ],
    ],
  ])("%s", (_, input, expected) => {
    expect(controlPlaneProblems(input).map(formatProblem)).toEqual(expected);
  });
});

describe("scrape targets", () => {
  const targets = (name: string) =>
    Object.entries(controlPlaneLayout(byName[name]!).targets).map(
      ([job, found]) => `${job}: ${found.map(({ address }) => address).join(" ")}`,
    );

  it("include every instance on a host, each on its port", () => {
    expect(targets("one host with a redundant control plane")).toEqual([
      "etcd: 192.0.2.1:2381 192.0.2.1:2391 192.0.2.1:2401",
      "apiserver: 192.0.2.1:6443 192.0.2.1:6453",
      "kube-controller-manager: 192.0.2.1:10257 192.0.2.1:10267",
      "kube-scheduler: 192.0.2.1:10259 192.0.2.1:10269",
      "haproxy: 192.0.2.1:8405",
    ]);
  });

  it("list the members of each etcd cluster separately", () => {
    expect(targets("events on hosts of their own")).toEqual([
      "etcd-events: 192.0.2.4:2481 192.0.2.5:2481 192.0.2.6:2481",
    ]);
  });

  it("match the firewall rules", () => {
    const rows = openPorts(planOf("one host with a redundant control plane")).map(
      ({ port, what }) => `${port} ${what}`,
    );
    expect(rows).toEqual(
      expect.arrayContaining([
        "6443, 6453 Kubernetes API",
        "2379, 2389, 2399 etcd clients",
        "2380, 2390, 2400 etcd peers",
        "2381, 2391, 2401 etcd metrics",
      ]),
    );
  });
});

describe("a change from any layout to any other", () => {
  it("never drops below the initial or final quorum in either cluster, or is rejected with a fix", async () => {
    const any = fc.constantFrom(...layouts.map(([name]) => name));
    await fc.assert(
      fc.property(any, any, fc.subarray(["a", "b", "c", "e1", "v1"]), (from, to, dead) => {
        const [before, after] = [planOf(from), planOf(to)];
        const lost = dead.filter((name) => before.placements.some(({ host }) => host === name));
        const change = planChange(before, after, lost);
        for (const problem of change.problems) expect(formatProblem(problem)).toMatch(/, but .+; .+/);
        if (change.problems.length > 0) return;
        for (const steps of [change.members, change.events]) {
          for (const step of steps) expect(step.after.tolerance).toBeGreaterThanOrEqual(0);
          const last = steps.at(-1);
          if (last !== undefined) expect(last.after.voters % 2).toBe(1);
        }
      }),
    );
  });
});

it("every kubeadm configuration is valid YAML with the expected kinds", () => {
  for (const [, input] of layouts) {
    for (const { script } of hostScripts({
      settings: input,
      plan: planControlPlane(input),
      images: { haproxy: "h", keepalived: "k" },
    })) {
      for (const [, text] of script.matchAll(
        /certificates-etcd\.yaml 600 <<'(?:QUORUM_FILE_*)'\n([\s\S]*?)\nQUORUM_FILE/g,
      ))
        expect(parseAllDocuments(text ?? "").map((document) => (document.toJS() as { kind: string }).kind)).toContain(
          "ClusterConfiguration",
        );
    }
  }
});

import { expect, it } from "vitest";
import { checkPolicy } from "../../policy/check-policy.ts";
import { violationLine } from "../../policy/format.ts";
import { policyFacts } from "../../policy/policy-facts.ts";
import { parseConfig } from "../../src/config/parse.ts";
import { stackOnHosts } from "../../src/operations/control-plane/stack-on-hosts.ts";
import { formatPlan, planControlPlane } from "../../src/plan/control-plane/index.ts";
import { hostPortUrls, servicePortWarnings } from "../../src/plan/ingress/index.ts";
import { merge } from "../../src/plan/objects/index.ts";
import { objectsOf, runProgram } from "../support/run-program.ts";
import type { Sections } from "../support/stack-sections.ts";

const office = "198.51.100.0/24";
const git = {
  image: "nginx:1.29",
  port: 3000,
  ingress: { hostname: "git.example.com" },
  expose: { hostPorts: [{ port: 2222, targetPort: 22 }, "5683/UDP"], sourceRanges: [office, "203.0.113.7"] },
};
const base = {
  edition: 5,
  images: { registry: "registry.example.com", digests: "allowed" },
  services: { git },
  monitoring: { alertmanager: { unattended: true } },
  ingress: { controller: "traefik", expose: { hostPorts: true } },
  controlPlane: {
    mode: "kubeadm",
    kubernetesVersion: "1.37.2",
    clusterName: "shop",
    ssh: { agent: true, port: 2200 },
    hosts: { a: { address: "10.0.0.11", addresses: ["192.0.2.11"] } },
  },
};
const stack = (more: Record<string, unknown> = {}) => merge(base, more) as Sections;
const exposing = (expose: object | undefined, more: Record<string, unknown> = {}) => ({
  ...stack(more),
  services: { git: { ...git, expose } },
});

/* eslint-disable @typescript-eslint/no-explicit-any -- objects of many kinds */
async function render(sections: Sections): Promise<Record<string, any>> {
  const objects = objectsOf(await runProgram(sections));
  return Object.fromEntries(objects.map((object) => [`${object.kind} ${object.metadata.name}`, object]));
}
const [limited, open] = [await render(stack()), await render(exposing({ hostPorts: [1883] }, { edition: 3 }))];
const ranges = [office, "203.0.113.7/32"];

it("a Service has only the listed ports at the host's addresses, for the listed clients, and keeps their address", () => {
  const { metadata, spec } = limited["Service git-hosts"];
  expect(metadata.annotations["quorum.dev/addresses"]).toBe("10.0.0.11,192.0.2.11");
  expect(spec).toEqual({
    type: "LoadBalancer",
    loadBalancerClass: "quorum.dev/hosts",
    externalTrafficPolicy: "Local",
    allocateLoadBalancerNodePorts: false,
    loadBalancerSourceRanges: ranges,
    selector: limited["Deployment git"].spec.selector.matchLabels,
    ports: [
      { name: "tcp-2222", port: 2222, targetPort: 22, protocol: "TCP" },
      { name: "udp-5683", port: 5683, targetPort: 5683, protocol: "UDP" },
    ],
  });
  expect(limited["Service git"].spec).toMatchObject({ type: "ClusterIP", ports: [{ port: 3000 }, { port: 22 }, {}] });
  expect(limited["Role git-hosts"].rules).toMatchObject([
    { resourceNames: ["git-hosts"] },
    { resourceNames: ["git-hosts"] },
  ]);
  expect(limited["Deployment git-hosts"].metadata.namespace).toBe(metadata.namespace);
});

it("the NetworkPolicy admits these clients to these ports, and not to the main port", () => {
  const fromOutside = (objects: typeof open) =>
    objects["NetworkPolicy service-git"].spec.ingress.filter((rule: object) =>
      JSON.stringify(rule).includes("ipBlock"),
    );
  const from = ranges.map((cidr) => ({ ipBlock: { cidr } }));
  expect(fromOutside(limited)).toEqual([
    { from, ports: [{ port: 22, protocol: "TCP" }] },
    { from, ports: [{ port: 5683, protocol: "UDP" }] },
  ]);
  expect(fromOutside(open)).toEqual([
    { from: [{ ipBlock: { cidr: "0.0.0.0/0" } }], ports: [{ port: 1883, protocol: "TCP" }] },
  ]);
  expect(open["Service git-hosts"].spec).not.toHaveProperty("loadBalancerSourceRanges");
  expect(limited["NetworkPolicy part-git-hosts"].spec.egress).toMatchObject([{ ports: [{ port: 6443 }] }]);
});

it("in a mesh, these ports accept clients without a proxy, and the pod that writes the addresses has none", async () => {
  const meshed = await render(stack({ mesh: { mode: "existing" } }));
  const [{ spec }] = Object.values(meshed).filter(
    (object) => object.kind === "PeerAuthentication" && object.spec.selector?.matchLabels.app === "git",
  );
  expect(spec.portLevelMtls).toMatchObject({ 22: { mode: "PERMISSIVE" } });
  expect(meshed["Deployment git-hosts"].spec.template.metadata.labels).toMatchObject({
    "sidecar.istio.io/inject": "false",
  });
});

it("the quota has room for that Service, and its objects pass the policy", async () => {
  const objects = objectsOf(await runProgram(stack()));
  const quota: any = objects.find(
    ({ kind, metadata }) =>
      kind === "ResourceQuota" && metadata.namespace === limited["Service git"].metadata.namespace,
  );
  expect(Number(quota.spec.hard["services.loadbalancers"])).toBeGreaterThan(0);
  const violationsOf = async (sections: Sections) => {
    const config = parseConfig(sections);
    const resources = objectsOf(await runProgram(sections)).map((object) => ({ object }));
    return checkPolicy({ facts: policyFacts(config, "prod"), resources }, config.policy, "2026-11-23").violations.map(
      violationLine,
    );
  };
  expect(await violationsOf(stack())).toEqual(await violationsOf(exposing(undefined)));
});

it("the plan has each port", async () => {
  const config = parseConfig(stack());
  if (config.controlPlane.mode !== "kubeadm") expect.unreachable();
  const page = formatPlan(planControlPlane(config.controlPlane), "text", undefined, 22, [], await stackOnHosts(config));
  expect(page).toMatch(/2222 +TCP +all nodes +198.51.100.0\/24, 203.0.113.7\/32 +service git\n +5683 +UDP/);
});

it("on several hosts, a service that is not bound to one gets advice, which ends it", () => {
  const controlPlane = { hosts: { b: { address: "192.0.2.12", role: "worker" } } };
  const onTwo = (more: object) => parseConfig(stack({ controlPlane, services: { git: more } }));
  expect(servicePortWarnings(parseConfig(stack()))).toEqual([]);
  expect(servicePortWarnings(onTwo({}))).toEqual([
    expect.stringContaining("only a host that runs a pod of git answers"),
  ]);
  const bound = onTwo({ placement: { nodeSelector: { "kubernetes.io/hostname": "b" } } });
  expect([bound, onTwo({ kind: "DaemonSet" })].flatMap(servicePortWarnings)).toEqual([]);
  expect(hostPortUrls(bound)["git-2222"]).toBe("tcp://192.0.2.12:2222");
});

const key = "quorum:services.git.expose";

it.each([
  [22, "SSH"],
  [2200, "SSH"],
  [80, "Traefik"],
  [443, "Traefik"],
  [6443, "the Kubernetes API"],
  [6453, "the Kubernetes API"],
  [2379, "etcd"],
  [2490, "etcd"],
  [10_250, "the kubelet"],
  [30_056, "Kubernetes' node ports"],
  ["51830/UDP", "WireGuard"],
])("port %s stays with %s", (port, user) => {
  expect(() => parseConfig(exposing({ hostPorts: [port] }))).toThrow(
    new RegExp(`${key}.hostPorts.0 is .*, but the hosts have that port for ${user}.*; set another`),
  );
});

it.each<[string, object, Record<string, unknown>?]>([
  [`the hosts have that port for ${key}.hostPorts.0`, { hostPorts: [1883, "1883/TCP"] }],
  ["a port is from 1 to 65535", { hostPorts: ["70000/UDP"] }],
  ["a list of ports", { hostPorts: true }],
  ["at least one port", { hostPorts: [] }],
  ["remove the key to allow every address", { hostPorts: [1883], sourceRanges: [] }],
  ["starts with its network address", { hostPorts: [1883], sourceRanges: ["198.51.100.7/24"] }],
  [`${key}.hostPorts is missing`, { port: 1883, sourceRanges: [office] }],
  [`${key}.port`, { port: 1883, hostPorts: [1883] }],
  ["mode ipvs", { hostPorts: [1883] }, { edition: 3, controlPlane: { kubeProxy: { mode: "ipvs" } } }],
  ["are called git-hosts", { hostPorts: [1883] }, { jobs: { "git-hosts": { image: git.image } } }],
])("refused: %s", (message, expose, more) => {
  expect(() => parseConfig(exposing(expose, more))).toThrow(message);
});

it("a cluster with unknown nodes is refused, and the other protocol of a taken port is not", () => {
  const existing = { ...stack(), controlPlane: { mode: "existing", context: "cloud" }, ingress: {} };
  expect(() => parseConfig(existing)).toThrow("use the cluster's load balancer");
  expect(hostPortUrls(parseConfig(exposing({ hostPorts: ["443/UDP"] })))).toEqual({
    "git-443-udp": "udp://192.0.2.11:443",
  });
});

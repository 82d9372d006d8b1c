import { describe, expect, it } from "vitest";
import { type Config, parseConfig } from "../../../src/config/parse.ts";
import { clusterWarnings } from "../../../src/plan/cluster/index.ts";
import {
  type PolicyPeer,
  planConnections,
  planNetworkPolicies,
  type PolicySpec,
} from "../../../src/plan/connections/index.ts";
import type { InputError } from "../../../src/plan/util/index.ts";
import { type Platform, recordOf, sheets, stack } from "./sheets.ts";

/** The stack's plan on a platform, and the key that is missing there, if any. */
async function planOn(sheet: Platform): Promise<{ readonly config: Config; readonly refused: string | undefined }> {
  const cluster = await recordOf(sheet);
  try {
    return { config: parseConfig(stack, { cluster }), refused: undefined };
  } catch (error) {
    const [problem] = (error as InputError).problems;
    const storage = { className: "chosen" };
    return { config: parseConfig({ ...stack, storage }, { cluster }), refused: problem?.key };
  }
}

const specOf = (config: Config, name: string): PolicySpec => {
  const policies = planNetworkPolicies(planConnections(config), config.namespaces);
  const found = policies.find((policy) => policy.name === name);
  if (found === undefined) throw new Error(`there is no policy ${name}`);
  return found.spec;
};

/** Whether pods can resolve DNS names under the platform's policy enforcer. */
function resolves({ egress = [] }: PolicySpec, { dns }: Platform): boolean {
  const { service, cache, asked, allowedBy } = dns;
  const has = (port: number, fits: (peer: PolicyPeer) => boolean) =>
    egress.some(({ ports = [], to }) => ports.some((one) => one.port === port) && (to === undefined || to.some(fits)));
  const selects = (namespace: string, labels: Readonly<Record<string, string>>) => (peer: PolicyPeer) =>
    peer.namespaceSelector?.matchLabels?.["kubernetes.io/metadata.name"] === namespace &&
    Object.entries(peer.podSelector?.matchLabels ?? {}).every(([key, value]) => labels[key] === value);
  if (allowedBy === "port") return has(53, () => false);
  if (allowedBy === "address") return has(53, ({ ipBlock }) => ipBlock?.cidr === `${asked[0] ?? ""}/32`);
  if (allowedBy === "cache" && typeof cache === "object") return has(53, selects(cache.namespace, cache.labels));
  return typeof service === "object" && has(service.targetPort, selects(service.namespace, service.selector));
}

describe("on every platform", () => {
  it.each(sheets)("$platform: DNS names resolve, and the API server is reachable", async (sheet) => {
    const { config } = await planOn(sheet);
    expect(resolves(specOf(config, "allow-dns"), sheet)).toBe(true);
    const { port } = sheet.apiServer;
    const ports = (specOf(config, "part-kube-state-metrics").egress ?? []).flatMap((rule) => rule.ports ?? []);
    if (port !== "unknown") expect(ports.map((one) => one.port)).toContain(port);
  });

  it.each(sheets)("$platform: volumes have a StorageClass, or the error names the key to set", async (sheet) => {
    const hasDefault = sheet.storage.classes.some((one) => one.default);
    expect((await planOn(sheet)).refused).toBe(hasDefault ? undefined : "quorum:storage.className");
  });

  it.each(sheets)("$platform: requests through a load balancer are allowed", async (sheet) => {
    const { config } = await planOn(sheet);
    const rule = specOf(config, "service-web").ingress?.find(({ ports }) => ports?.some(({ port }) => port === 8080));
    const isCilium = "enforcer" in sheet.networkPolicy && sheet.networkPolicy.enforcer === "cilium";
    if (isCilium) expect(rule).not.toHaveProperty("from");
    else expect(rule?.from).toContainEqual({ ipBlock: { cidr: "0.0.0.0/0" } });
  });
});

/** What a preview reports, and what the stack adds. */
interface Expected {
  /** DNS server addresses that are allowed in addition to the defaults. */
  readonly dns?: readonly string[];
  readonly policies?: "not enforced";
  /** The note about the address of web. */
  readonly outside?: string;
  readonly ingress?: string;
  readonly className?: string;
  readonly metricsServer?: true;
  readonly skipped?: readonly string[];
  readonly cni?: string;
  readonly dockerLogs?: true;
  readonly roles?: "have no effect";
}

const noClass = "has no IngressClass";
const table: Readonly<Record<string, Expected>> = {
  "eks-vpc-cni": { policies: "not enforced", ingress: noClass, metricsServer: true },
  "eks-vpc-cni-policy": { ingress: noClass, metricsServer: true },
  "eks-auto-mode": {
    dns: ["10.100.0.10"],
    policies: "not enforced",
    outside: "is internal",
    ingress: "eks.amazonaws.com/alb",
    metricsServer: true,
  },
  "gke-standard-calico": { dns: ["10.0.0.10"], cni: "/home/kubernetes/bin" },
  "gke-standard-dataplane-v2": { cni: "/home/kubernetes/bin" },
  "gke-autopilot": { skipped: ["node-exporter"] },
  "aks-cilium": { ingress: noClass },
  "aks-localdns": { dns: ["169.254.10.11"], ingress: noClass },
  "aks-automatic": { dns: ["169.254.10.11"], ingress: "or set quorum:services.web.ingress.api to HTTPRoute" },
  k3s: { outside: "Traefik has port 80", cni: "/var/lib/rancher/k3s/data/cni" },
  k3d: { outside: "Traefik has port 80", cni: "/var/lib/rancher/k3s/data/cni" },
  kind: { outside: "Cloud Provider KIND", ingress: noClass, metricsServer: true },
  minikube: {
    policies: "not enforced",
    outside: "minikube tunnel",
    ingress: noClass,
    metricsServer: true,
    dockerLogs: true,
  },
  "docker-desktop": { policies: "not enforced", ingress: noClass, metricsServer: true, dockerLogs: true },
  microk8s: {
    outside: "MetalLB",
    roles: "have no effect",
    ingress: noClass,
    metricsServer: true,
    cni: "/var/snap/microk8s/current/opt/cni/bin",
  },
  openshift: { className: "openshift-default", skipped: ["node-exporter", "log collector"], cni: "/var/lib/cni/bin" },
  "hetzner-kubeadm": {
    policies: "not enforced",
    outside: "without a location",
    ingress: noClass,
    metricsServer: true,
  },
};

const defaultCaches = ["169.254.20.10", "169.254.25.10", "169.254.169.254"];

describe("the plan adapts to the cluster", () => {
  it.each(sheets.filter(({ platform }) => table[platform] !== undefined))("$platform", async (sheet) => {
    const { config } = await planOn(sheet);
    const warnings = clusterWarnings(config);
    const noteOf = (part: RegExp) => warnings.find((warning) => part.test(warning));
    const { controlPlane, ingress, mesh, monitoring, skipped, cluster } = config;
    const caches = controlPlane.mode === "existing" ? controlPlane.dnsCaches : [];
    const expected = table[sheet.platform] ?? {};
    const output = (part: RegExp, text: string | undefined) =>
      text === undefined ? expect(noteOf(part)).toBeUndefined() : expect(noteOf(part)).toContain(text);
    output(/NetworkPolicies/, expected.policies && "nothing in the cluster enforces NetworkPolicies");
    output(/^roles/, expected.roles);
    output(/web\.expose/, expected.outside);
    output(/web\.ingress/, expected.ingress);
    expect({
      dns: caches.filter((address) => !defaultCaches.includes(address)),
      className: ingress.className,
      metricsServer: monitoring.metricsServer.enabled,
      skipped: skipped.map(({ name }) => name),
      cni: mesh.cni.binDir,
      dockerLogs: cluster?.dockerLogs,
    }).toEqual({
      dns: expected.dns ?? [],
      className: expected.className,
      metricsServer: expected.metricsServer ?? false,
      skipped: expected.skipped ?? [],
      cni: expected.cni ?? "/opt/cni/bin",
      dockerLogs: expected.dockerLogs,
    });
  });
});

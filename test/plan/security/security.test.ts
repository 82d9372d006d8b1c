import { describe, expect, it } from "vitest";
import { parseConfig } from "../../../src/config/parse.ts";
import { admissionWarnings } from "../../../src/plan/security/admission-warnings.ts";
import { generators, planGeneratedSecrets } from "../../../src/plan/platform/generated-secrets.ts";
import { lessRestricted } from "../../../src/plan/security/namespaces.ts";
import { requiredImages } from "../../../src/plan/features/required-images.ts";
import { admits, planSecurity, remoteDenials } from "../../../src/plan/security/security.ts";

const key = "-----BEGIN PUBLIC KEY-----\nMFkw\n-----END PUBLIC KEY-----\n";
const volume = { mountPath: "/data", storageGiB: 1 };
const raw = {
  images: { registry: "registry.example.com", builds: { app: { context: "app" } } },
  services: { shop: { image: "app", role: "web" } },
  monitoring: { alertmanager: { unattended: true } },
  controlPlane: { mode: "existing", context: "kind" },
};

function plan(more: Record<string, unknown> = {}) {
  return planSecurity(parseConfig({ ...raw, ...more }), ["apps", "monitoring"], "registry.example.com/quorum");
}
const apps = (more?: Record<string, unknown>) => plan(more).namespaces.find(({ place }) => place === "apps");

describe("namespaces", () => {
  it("are all restricted", () => {
    for (const { labels } of plan().namespaces) {
      expect(labels["pod-security.kubernetes.io/enforce"]).toBe("restricted");
    }
  });

  it("with a less restrictive level state the reason", () => {
    for (const { level, reason } of Object.values(lessRestricted)) {
      expect(level).not.toBe("restricted");
      expect(reason.length).toBeGreaterThan(20);
    }
  });

  it("of apps require digests if configured", () => {
    expect(apps()?.labels["quorum.dev/digests"]).toBe("required");
    expect(apps({ images: { ...raw.images, digests: "allowed" } })?.labels).not.toHaveProperty("quorum.dev/digests");
  });

  it("are checked by sigstore's controller if signatures are required", () => {
    expect(apps()?.labels).not.toHaveProperty("policy.sigstore.dev/include");
    const signed = plan({ security: { signatures: { publicKey: key } } });
    for (const { labels } of signed.namespaces) expect(labels["policy.sigstore.dev/include"]).toBe("true");
    expect(signed.signatures).toMatchObject({ publicKey: key, repository: "registry.example.com/quorum" });
  });

  it("are retained only if they have retained volumes", () => {
    expect(apps()?.retain).toBe(false);
    const services = { shop: { ...raw.services.shop, kind: "StatefulSet", volumes: { data: volume } } };
    expect(apps({ services })?.retain).toBe(true);
    expect(apps({ services, storage: { retain: false } })?.retain).toBe(false);
  });
});

describe("admission", () => {
  it("is configured only by the cluster's owner", () => {
    expect(plan().admission).toBeDefined();
    expect(plan({ platform: "shared" }).admission).toBeUndefined();
  });

  it("allows cert-manager's ACME solver pods in any version if a certificate is requested", () => {
    const solver = "quay.io/jetstack/cert-manager-acmesolver";
    const signed = parseConfig({ ...raw, security: { signatures: { publicKey: key } } });
    const { admission, signatures } = planSecurity(signed, ["apps"], "registry.example.com/quorum", true);
    expect(admission).toMatchObject({ anyTag: [solver], trusted: expect.arrayContaining([solver]) });
    expect(signatures?.trusted).toContain(solver);
    expect(plan().admission).toMatchObject({ anyTag: [] });
    expect(plan().admission?.trusted).not.toContain(solver);
  });

  it("allows third-party images by their pinned tag, but no control-plane images", () => {
    const withoutDigest = plan().admission?.withoutDigest ?? [];
    expect(withoutDigest.some((image) => /^docker\.io\/library\/node:\d/.test(image))).toBe(true);
    expect(withoutDigest.some((image) => image.includes("kube-apiserver"))).toBe(false);
    expect(withoutDigest.every((image) => /^[^/]+\/.+:[^:@]+$/.test(image))).toBe(true);
  });

  it("exempts the cluster's ingress controller, unless it is in a namespace of the stack", () => {
    const exempt = (controllerNamespace: string) =>
      plan({ ingress: { controllerNamespace }, security: { exemptNamespaces: ["cert-manager"] } }).admission
        ?.exemptNamespaces;
    expect(exempt("ingress-nginx")).toEqual(["cert-manager", "ingress-nginx"]);
    expect(exempt("cert-manager")).toEqual(["cert-manager"]);
    expect(exempt("apps")).toEqual(["cert-manager"]);
  });
});

describe("images in foreign namespaces", () => {
  it("are rejected if their registry is not trusted and the namespace is not exempt", () => {
    const settings = parseConfig({ ...raw, security: { exemptNamespaces: ["cert-manager"] } });
    const refuses = remoteDenials(settings, ["apps"]);
    const calico = "quay.io/calico/node:v3.31.0";
    expect(refuses?.("calico-system", calico)).toBe(true);
    for (const namespace of ["kube-system", "cert-manager", "apps"]) expect(refuses?.(namespace, calico)).toBe(false);
    expect(refuses?.("calico-system", "registry.example.com/calico:1")).toBe(false);
    expect(remoteDenials(parseConfig({ ...raw, platform: "shared" }), ["apps"])).toBeUndefined();
  });
});

describe("third-party components that admission would reject on restart", () => {
  const ingress = { hostname: "shop.example.com", tls: { issuer: "letsencrypt" } };
  const services = { shop: { image: "app", role: "web", ingress } };
  const kubeadm = {
    mode: "kubeadm",
    kubernetesVersion: "1.37.2",
    clusterName: "try",
    hosts: { a: { address: "192.0.2.11" } },
    network: { plugin: "none" },
    ssh: { privateKey: "KEY" },
  };
  const warnings = (more: object) => admissionWarnings(parseConfig({ ...raw, ...more }));

  it("include cert-manager if an issuer is set", () => {
    expect(warnings({})).toEqual([]);
    expect(warnings({ services })).toEqual([
      "quorum:services.shop.ingress.tls.issuer needs cert-manager, but the admission policies will reject its images when its pods restart; add its namespace to quorum:security.exemptNamespaces, usually cert-manager, or quay.io/jetstack to quorum:images.trusted",
    ]);
    const trusted = ["registry.example.com", "quay.io/jetstack"];
    expect(warnings({ services, images: { ...raw.images, trusted } })).toEqual([]);
    expect(warnings({ services, security: { exemptNamespaces: ["cert-manager"] } })).toEqual([]);
    expect(warnings({ services, platform: "shared" })).toEqual([]);
  });

  it("include a CNI plugin that quorum does not install", () => {
    expect(warnings({ controlPlane: { ...kubeadm, network: {} } })).toEqual([]);
    expect(warnings({ controlPlane: kubeadm })).toEqual([
      "quorum:controlPlane.network.plugin is none, and the admission policies reject the images of a CNI plugin outside kube-system; add its namespaces to quorum:security.exemptNamespaces, for Calico calico-system and tigera-operator, for Flannel kube-flannel",
    ]);
    const security = { exemptNamespaces: ["calico-system", "tigera-operator"] };
    expect(warnings({ controlPlane: kubeadm, security })).toEqual([]);
  });
});

describe("the proxies of an existing mesh", () => {
  const proxy = "registry.corp/mesh/proxyv2:1.24.1";
  const mesh = { mode: "existing", proxyImages: [proxy] };
  const admitted = (image: string, more: object) => admits(parseConfig({ ...raw, ...more }), image);

  it("are allowed if listed, by that exact tag, and need no signature", () => {
    const { admission, signatures } = plan({ mesh, security: { signatures: { publicKey: key } } });
    expect(admission?.trusted).toContain("registry.corp/mesh/proxyv2");
    expect(admission?.withoutDigest).toContain(proxy);
    expect(signatures?.trusted).toContain("registry.corp/mesh/proxyv2");
    expect(admitted(proxy, { mesh })).toBe(true);
    expect(admitted("registry.corp/mesh/proxyv2:1.25.0", { mesh })).toBe(false);
  });

  it("are rejected if unlisted, unless the platform is shared, the image is that of data/images.yaml, or its registry is trusted by tag", () => {
    const unnamed = { mesh: { mode: "existing" } };
    expect(admitted(proxy, unnamed)).toBe(false);
    expect(admitted(proxy, { ...unnamed, platform: "shared" })).toBe(true);
    expect(plan(unnamed).admission?.withoutDigest.filter((image) => admitted(image, unnamed))).toContainEqual(
      expect.stringMatching(/\/proxyv2:/),
    );
    const trusted = ["registry.example.com", "registry.corp", "docker.io", "registry.k8s.io"];
    expect(admitted(proxy, { ...unnamed, images: { ...raw.images, digests: "allowed", trusted } })).toBe(true);
    expect(admitted(proxy, { ...unnamed, images: { ...raw.images, trusted } })).toBe(false);
  });
});

describe("generated secrets", () => {
  const secrets = {
    b: { namespace: "apps", keys: ["z", "a", "z"], length: 16 },
    a: { namespace: "monitoring", keys: ["k"], length: 32 },
    c: { namespace: "apps", keys: ["k"], length: 32 },
  } as const;

  it("are grouped by namespace, regardless of their order in the file", () => {
    const expected = [
      {
        place: "apps",
        secrets: [
          { name: "b", keys: ["a", "z"], length: 16 },
          { name: "c", keys: ["k"], length: 32 },
        ],
      },
      { place: "monitoring", secrets: [{ name: "a", keys: ["k"], length: 32 }] },
    ];
    expect(planGeneratedSecrets(secrets)).toEqual(expected);
    expect(planGeneratedSecrets(Object.fromEntries(Object.entries(secrets).reverse()))).toEqual(expected);
    expect(generators(secrets)).toEqual([
      { place: "monitoring", name: "generated-secrets-apps" },
      { place: "monitoring", name: "generated-secrets" },
    ]);
    expect(planGeneratedSecrets({})).toEqual([]);
  });

  it("need the generator's image", () => {
    const images = { registry: "registry.example.com" };
    const monitoring = { ...raw.monitoring, grafana: { enabled: false } };
    const needed = (security: object) =>
      requiredImages(parseConfig({ ...raw, images, services: {}, monitoring, security }));
    expect(needed({})).not.toContain("node");
    expect(needed({ generatedSecrets: { a: {} } })).toContain("node");
  });
});

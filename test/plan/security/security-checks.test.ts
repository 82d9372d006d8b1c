import { describe, expect, it } from "vitest";
import { parseConfig } from "../../../src/config/parse.ts";
import { InputError } from "../../../src/plan/util/problems.ts";

type Raw = Record<string, unknown>;

const key = "-----BEGIN PUBLIC KEY-----\nMFkw\n-----END PUBLIC KEY-----\n";
const good: Raw = {
  images: { registry: "localhost:5000", mirror: "localhost:5000", builds: { app: { context: "app" } } },
  services: { shop: { image: "app", role: "web" } },
  monitoring: { alertmanager: { unattended: true } },
  controlPlane: {
    mode: "kubeadm",
    kubernetesVersion: "1.37.2",
    clusterName: "test",
    hosts: { a: { address: "192.0.2.11" } },
    ssh: { privateKeyFile: "key" },
  },
};
const existing = { controlPlane: { mode: "existing", context: "kind" } };

function problems(more: Raw): string[] {
  try {
    parseConfig({ ...good, ...more });
  } catch (error) {
    if (error instanceof InputError) return error.message.split("\n  ").slice(1);
    throw error;
  }
  return [];
}

const images = (more: Raw) => ({ images: { ...(good["images"] as Raw), ...more } });
const security = (more: Raw) => ({ security: more });
const own =
  "it must start with a host that has a dot or a port, or is localhost, since others are repositories of Docker Hub";

describe("security", () => {
  it.each<[string, Raw, string[]]>([
    ["nothing", {}, []],
    [
      "a trusted name that Docker Hub would serve",
      images({ trusted: ["localhost:5000", "team/app"] }),
      [`quorum:images.trusted.1 is "team/app", but ${own}; write the full name`],
    ],
    [
      "a registry that Docker Hub would serve",
      images({ registry: "registry", trusted: ["localhost:5000", "registry"] }),
      [
        `quorum:images.registry is "registry", but ${own}; write the full name`,
        `quorum:images.trusted.1 is "registry", but ${own}; write the full name`,
      ],
    ],
    ["a trust list without the stack's own components", images({ trusted: ["registry.example.com"] }), []],
    [
      "a quota below the stack's own need",
      security({ quota: { apps: { pods: 2, memoryMiB: 10_000 } } }),
      [
        "quorum:security.quota.apps.pods is 2, but the stack's own pods there need up to 3 pods, including rollouts and jobs; set it to at least 3, or remove it",
      ],
    ],
    [
      "a quota below Prometheus' need",
      security({ quota: { monitoring: { storageGiB: 5 } } }),
      [
        "quorum:security.quota.monitoring.storageGiB is 5, but the stack's own pods there need up to 22 GiB, including rollouts and jobs; set it to at least 22, or remove it",
      ],
    ],
    [
      "a group of Kubernetes itself",
      security({ access: { operators: ["system:masters"] } }),
      [
        'quorum:security.access.operators.0 is "system:masters", but that is a built-in group of Kubernetes; use one of your identity provider',
      ],
    ],
    [
      "a group that is listed twice",
      security({ access: { viewers: ["a", "b", "a"] } }),
      ['quorum:security.access.viewers.2 is "a" again; remove it'],
    ],
    [
      "an exempt namespace of the stack",
      security({ exemptNamespaces: ["istio-system", "apps", "kube-system"] }),
      [
        'quorum:security.exemptNamespaces.1 is "apps", but the admission policies are for this stack\'s own namespaces (namespaces.apps); remove it',
        'quorum:security.exemptNamespaces.2 is "kube-system", which is already exempt; remove it',
      ],
    ],
    [
      "an incomplete key",
      security({ signatures: { publicKey: key.slice(0, 40) } }),
      [
        'quorum:security.signatures.publicKey has no end, but a key in PEM form ends with "-----END PUBLIC KEY-----"; copy all of its lines',
      ],
    ],
    ["a complete key", security({ signatures: { publicKey: key } }), []],
    [
      "generated secrets with no key, or one twice",
      security({
        generatedSecrets: { a: { keys: [] }, b: { keys: ["x", "y", "x"] }, "quorum-pull": {}, fine: {} },
      }),
      [
        "quorum:security.generatedSecrets.a.keys is empty, but a Secret needs at least one key; add one, such as password",
        'quorum:security.generatedSecrets.b.keys has "x" twice; remove one of them',
        "quorum:security.generatedSecrets.quorum-pull has the name of the image pull Secret; rename it",
      ],
    ],
  ])("%s", (_, more, expected) => {
    expect(problems(more)).toEqual(expected);
  });

  it("reports the generator's image if generated secrets need it and it is unavailable", () => {
    const unavailable = images({
      unavailable: ["node"],
      builds: { app: { context: "app", digest: `sha256:${"1".repeat(64)}` } },
    });
    expect(problems({ ...unavailable, ...security({ generatedSecrets: { a: {} } }) })).toEqual([
      "quorum:security.generatedSecrets has a, but the image node, which generates them, is in images.unavailable; create them manually, or provide the image",
    ]);
  });

  it("by default trusts the registry and the mirror, or the required repositories of each publisher", () => {
    expect(parseConfig({ ...good }).images.trusted).toEqual(["localhost:5000"]);
    const { trusted } = parseConfig({ ...good, images: { registry: "registry.example.com" }, services: {} }).images;
    expect(trusted).toContain("registry.example.com");
    expect(trusted).toContain("docker.io/prom/prometheus");
    expect(trusted).not.toContain("docker.io");
  });
});

describe("a shared platform", () => {
  const shared = { platform: "shared" };

  it("accepts a stack with its own namespaces", () => {
    expect(problems({ ...shared, ...existing })).toEqual([]);
  });

  it.each<[string, Raw, string]>([
    ["a cluster", { controlPlane: good["controlPlane"] }, 'quorum:controlPlane.mode is "kubeadm"'],
    ["a StorageClass", { storage: { provisioner: "local-path" } }, 'quorum:storage.provisioner is "local-path"'],
    ["an API", { monitoring: { metricsServer: { enabled: true } } }, "quorum:monitoring.metricsServer.enabled is true"],
    ["an IngressClass", { ingress: { controller: "traefik" } }, 'quorum:ingress.controller is "traefik"'],
    ["a policy", security({ signatures: { publicKey: key } }), "quorum:security.signatures is set"],
    [
      "exemptions",
      security({ exemptNamespaces: ["istio-system"] }),
      "quorum:security.exemptNamespaces is istio-system",
    ],
  ])("rejects %s", (_, more, expected) => {
    const output = problems({ ...shared, ...existing, ...more });
    expect(output.some((line) => line.startsWith(`${expected}, but on a shared platform (quorum:platform)`))).toBe(
      true,
    );
  });
});

describe("namespaces", () => {
  it.each([
    [
      { monitoring: "apps" },
      'quorum:namespaces.monitoring is "apps", but apps already has that name; set another name',
    ],
    [{ ui: "ingress" }, 'quorum:namespaces.ui is "ingress", but ingress already has that name; set another name'],
    [
      { apps: "quorum-system" },
      'quorum:namespaces.apps is "quorum-system", but it must be a namespace of this stack\'s own, as down deletes it; set another name',
    ],
  ])("%j", (namespaces, expected) => {
    expect(problems({ namespaces })).toEqual([expected]);
  });
});

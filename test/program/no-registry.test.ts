import { describe, expect, it } from "vitest";
import { parseConfig } from "../../src/config/parse.ts";
import { objectsOf, runProgram } from "../support/run-program.ts";
import { requiredImages } from "../../src/plan/features/index.ts";
import { planConnections, planNetworkPolicies } from "../../src/plan/connections/index.ts";

const image = `docker.io/library/nginx:1.29@sha256:${"a".repeat(64)}`;
const stack = {
  controlPlane: { mode: "existing", context: "none" },
  services: { web: { image } },
  monitoring: { alertmanager: { unattended: true } },
};

describe("a stack without a registry", () => {
  it.each(["shared", "owned"])("is deployed on a %s cluster if it builds nothing", async (platform) => {
    const objects = JSON.stringify(objectsOf(await runProgram({ ...stack, platform } as never)));
    expect(objects).toContain(image);
    expect(objects).not.toContain("localhost:5000");
  });

  it("trusts only the repositories that it uses", () => {
    const { trusted } = parseConfig(stack).images;
    expect(trusted).toContain("docker.io/library/nginx");
    expect(trusted.filter((entry) => !entry.includes("/"))).toEqual([]);
  });

  it.each([
    [
      "quorum:images.builds.app",
      { images: { builds: { app: { context: "app", digest: `sha256:${"b".repeat(64)}` } } } },
    ],
    [
      "the image of quorum:monitoring.dashboards",
      { monitoring: { ...stack.monitoring, dashboards: { enabled: true } } },
    ],
  ])("is rejected for %s", (user, sections) => {
    expect(() => parseConfig({ ...stack, ...sections })).toThrow(
      `quorum:images.registry is missing, but ${user} needs a registry`,
    );
  });
});

describe("a stack on own hosts that builds images without a registry", () => {
  const controlPlane = {
    ...{ mode: "kubeadm", kubernetesVersion: "1.37.2", clusterName: "shop", ssh: { agent: true } },
    network: { plugin: "wireguard" },
    hosts: { a: { address: "192.0.2.11" }, b: { address: "192.0.2.12", role: "worker" } },
  };
  const images = { builds: { web: { context: "app" } }, mirror: "mirror.example.com" };
  const own = { ...stack, edition: 4, controlPlane, images };

  it("admits only its hosts to the cluster's registry, also through the tunnel", () => {
    const config = parseConfig(own);
    const policies = planNetworkPolicies(planConnections(config), config.namespaces);
    const rules = policies.flatMap(({ place, spec }) => (place === "registry" ? (spec.ingress ?? []) : []));
    const hosts = ["10.244.11.0", "10.244.12.0", "192.0.2.11", "192.0.2.12"];
    expect(rules.map(({ from }) => from)).toEqual([hosts.map((address) => ({ ipBlock: { cidr: `${address}/32` } }))]);
  });

  it("trusts that registry beside the mirror, and needs its image", () => {
    const config = parseConfig(own);
    expect(config.images.trusted).toContain("registry.quorum.internal");
    expect(requiredImages(config)).toContain("registry");
  });

  it("has none once it names another", () => {
    const config = parseConfig({ ...own, images: { ...images, registry: "ghcr.io/shop" } });
    expect([...planConnections(config).places, ...requiredImages(config)]).not.toContain("registry");
  });

  it.each([
    ["if they have network.firewall", { controlPlane: { ...controlPlane, network: { firewall: false } } }],
    ["and network.enforcePolicies", { controlPlane: { ...controlPlane, network: { enforcePolicies: false } } }],
    ["registry in quorum:images.unavailable needs", { images: { ...images, unavailable: ["registry"] } }],
    ["that name is reserved", { images: { ...images, registry: "registry.quorum.internal" } }],
  ])("is rejected with: %s", (message, sections) => {
    expect(() => parseConfig({ ...own, ...sections })).toThrow(message);
  });
});

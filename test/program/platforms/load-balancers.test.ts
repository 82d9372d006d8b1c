import { describe, expect, it } from "vitest";
import { parseConfig } from "../../../src/config/parse.ts";
import { annotationsOf } from "../../../src/engine/kubernetes/live-fields.ts";
import { clusterWarnings } from "../../../src/plan/cluster/index.ts";
import { objectsOf, runProgram } from "../../support/run-program.ts";
import { recordOf, sheetOf, stack } from "./sheets.ts";

const scheme = "service.beta.kubernetes.io/aws-load-balancer-scheme";
const web = { image: "nginx:1.29", expose: { port: 80 } };

async function configOn(platform: string, sections: object) {
  const given = { ...stack, services: {}, storage: { className: "chosen" }, ...sections };
  return parseConfig(given, { cluster: await recordOf(sheetOf(platform)) });
}

/** A stack with a load balancer of each kind. */
const exposed = (more: object = {}) => ({
  services: { web: { ...web, expose: { port: 80, ...more } } },
  ingress: { controller: "traefik", expose: more },
  monitoring: { ...stack.monitoring, grafana: { expose: { port: 3000, ...more } } },
  ui: { headlamp: { enabled: true, expose: { port: 4466, ...more } } },
  registry: { kind: "distribution", hostname: "images.example.com", htpasswd: `ci:$2y$05$${"a".repeat(53)}`, ...more },
});
const keys = ["ingress.expose", "services.web.expose", "monitoring.grafana.expose", "ui.headlamp.expose", "registry"];

describe.each([
  ["eks-auto-mode", scheme],
  ["hetzner-kubeadm", "load-balancer.hetzner.cloud/location"],
])("on %s", (platform, annotation) => {
  const warned = async (sections: object) =>
    clusterWarnings(await configOn(platform, sections)).filter((warning) => warning.includes(annotation));

  it("each load balancer gets a warning that names the key for its annotation", async () => {
    const named = (await warned(exposed())).map((warning) => warning.split(" ").at(-1));
    expect(named).toEqual(keys.map((key) => `quorum:${key}.annotations`));
  });

  it("the annotation ends the warning, and is on each Service", async () => {
    const sections = exposed({ annotations: { [annotation]: "chosen" } });
    expect(await warned(sections)).toEqual([]);
    const services = objectsOf(await runProgram({ ...stack, ...sections })).filter(
      ({ spec }) => (spec as { type?: string } | undefined)?.type === "LoadBalancer",
    );
    expect(services.map(({ metadata }) => annotationsOf({ metadata })[annotation])).toEqual(keys.map(() => "chosen"));
  });
});

it("a load balancer of a manifest gets the warning too, and a controller at host ports none", async () => {
  const config = await configOn("eks-auto-mode", { ingress: { controller: "traefik" } });
  const ingress = { ...config.ingress, expose: { ...config.ingress.expose, hostPorts: true } };
  const service = { apiVersion: "v1", kind: "Service", metadata: { name: "shop" }, spec: { type: "LoadBalancer" } };
  const additions = { shop: { key: "quorum:manifests.shop", objects: { first: [], rest: [service] } } } as never;
  expect(clusterWarnings({ ...config, ingress, additions }).filter((warning) => warning.includes(scheme))).toEqual([
    `Service shop of quorum:manifests.shop: the load balancer is internal; for a public one, set the annotation ${scheme}: internet-facing on that Service`,
  ]);
});

it("the stack's Traefik gets a warning where that of k3s has its ports", async () => {
  expect(clusterWarnings(await configOn("k3s", { ingress: { controller: "traefik" } }))).toContain(
    "quorum:ingress.expose: Traefik has port 80 of every node, so it stays without an address; set quorum:ingress.controller to existing, or another port",
  );
});

describe("two load balancers on one port", () => {
  const services = { a: web, b: web };

  it("are accepted in a cloud, and in a cluster without a record", async () => {
    for (const platform of ["eks-auto-mode", "gke-autopilot", "aks-cilium"]) await configOn(platform, { services });
    expect(Object.keys(parseConfig({ ...stack, services }).services)).toEqual(["a", "b"]);
  });

  it.each(["k3s", "k3d", "docker-desktop"])("are rejected on %s, unless one has another class", async (platform) => {
    await expect(configOn(platform, { services })).rejects.toThrow(
      "quorum:services.b.expose.port is 80, but quorum:services.a.expose already has that port; set another",
    );
    await configOn(platform, { services: { a: web, b: { ...web, expose: { port: 80, loadBalancerClass: "other" } } } });
  });
});

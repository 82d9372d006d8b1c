import { expect, test } from "vitest";
import { parseConfig } from "../../../src/config/parse.ts";
import { accessHints, withBalancedUrls } from "../../../src/operations/deploy/access-hints.ts";
import { FakeCluster } from "../../support/fake-kubectl.ts";
import { object } from "../../support/engine-objects.ts";

test("an exposed service without an address is listed with the command to access it", async () => {
  const service = { image: "registry.example.com/web:1", port: 3000 };
  const config = parseConfig({
    images: { registry: "localhost:5000", digests: "allowed" },
    services: {
      web: { ...service, expose: { port: 8085 } },
      shop: { ...service, expose: { port: 80 } },
      site: { ...service, expose: { port: 81 } },
      api: { ...service, servicePort: 3000, expose: { port: 9000 } },
      inner: service,
    },
    monitoring: { alertmanager: { unattended: true } },
    controlPlane: { mode: "existing", context: "kind-a" },
  });
  const live = (name: string, port: number, ingress: object[]) =>
    object("Service", name, {
      namespace: "apps",
      spec: { type: "LoadBalancer", ports: [{ port }] },
      status: { loadBalancer: { ingress } },
    });
  const { kubectl } = new FakeCluster([
    live("web", 8085, []),
    live("shop", 80, [{ ip: "192.0.2.1" }]),
    live("site", 80, []),
    live("api-outside", 9000, []),
  ]);
  expect(await accessHints(config, kubectl)).toEqual([
    "web has no load balancer address; until then: kubectl --context kind-a port-forward -n apps service/web 8085",
    "site has no load balancer address; until then: kubectl --context kind-a port-forward -n apps service/site 8080:80",
    "api-outside has no load balancer address; until then: kubectl --context kind-a port-forward -n apps service/api-outside 9000",
  ]);
});

test("the direct engine's outputs include the load balancer URLs once everything is ready", async () => {
  const service = { image: "registry.example.com/web:1", port: 3000, expose: { port: 80 } };
  const config = parseConfig({
    images: { registry: "localhost:5000", digests: "allowed" },
    services: { web: service, shop: { ...service, expose: { port: 81 } } },
    monitoring: { alertmanager: { unattended: true } },
    controlPlane: { mode: "existing", context: "kind-a" },
  });
  const { kubectl } = new FakeCluster([
    object("Service", "shop", { namespace: "apps", status: { loadBalancer: { ingress: [{ ip: "192.0.2.1" }] } } }),
  ]);
  const outputs = { image: null, urls: { site: "u" }, portForward: { shop: "kubectl", web: "kubectl" } };
  expect(await withBalancedUrls(outputs, config, "dev", kubectl, () => undefined)).toEqual({
    image: null,
    urls: { site: "u", shop: "http://192.0.2.1:81" },
    portForward: { web: "kubectl" },
  });
});

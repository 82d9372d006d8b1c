import { expect, it } from "vitest";
import { routesLabel } from "../../src/plan/ingress/index.ts";
import { shopAndBlog } from "../support/shared-monitoring.ts";

const { shop, blog } = shopAndBlog();

it("the owner's Traefik reads through its sidecar, and has no cluster-wide access to Secrets", async () => {
  const { at } = await shop.render();
  const pod = JSON.stringify(at("Deployment", "traefik"));
  expect(pod).toContain("endpoint=http://127.0.0.1:9001");
  expect(pod).not.toContain("watchNamespaceSelector");
  expect(JSON.stringify(at("ClusterRole", "quorum-traefik"))).not.toContain("secrets");
  expect(JSON.stringify(at("NetworkPolicy", "allow-tenant-routes"))).toContain(routesLabel);
});

it("a tenant needs no section, and opens only the namespace with its routes", async () => {
  const { at, objects } = await blog.render();
  expect(at("Ingress", "web", "spec", "ingressClassName")).toBe("traefik");
  expect(objects.filter(({ metadata }) => metadata.labels?.[routesLabel])).toMatchObject([
    { metadata: { name: "my-blog" } },
  ]);
  expect(at("RoleBinding", "quorum-traefik", "subjects")).toMatchObject([{ name: "traefik", namespace: "ingress" }]);
  expect(JSON.stringify(at("NetworkPolicy", "service-web", "spec", "ingress"))).toContain('name":"ingress"');
});

it("a tenant may name that controller, and keeps any other", () => {
  const ingressOf = (ingress: object) => shopAndBlog({}, { ingress }).blog.config.ingress;
  expect(ingressOf({ className: "traefik", controllerNamespace: "ingress" })).toEqual(blog.config.ingress);
  expect(ingressOf({ className: "nginx" }).offered).toBeUndefined();
});

it.each([
  [{ api: "HTTPRoute" }, "serves only the Ingresses of other stacks"],
  [{ annotations: { "nginx.ingress.kubernetes.io/denylist-source-range": "192.0.2.0/24" } }, "protects nothing"],
])("%j is rejected", (ingress, message) => {
  expect(() => shopAndBlog({}, { services: { web: { ingress } } })).toThrow(message);
});

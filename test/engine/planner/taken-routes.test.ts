import { expect, it } from "vitest";
import { managedLabels } from "../../../components/platform/stack-labels.ts";
import { plainHome } from "../../../src/engine/inventory/stack-home.ts";
import { refuseTakenRoutes } from "../../../src/engine/planner/taken-routes.ts";
import type { KubeObject } from "../../../src/engine/runtime/objects.ts";
import { fakeClient } from "../../support/fake-api/client.ts";
import { items, pluralOf } from "../../support/fake-api/requests.ts";

const shop = "shop.example.com";
const nginx = (name: string, value = "true") => ({ [`nginx.ingress.kubernetes.io/${name}`]: value });
const ingress = (host: string, path = "/", annotations = {}, spec = {}): KubeObject => ({
  apiVersion: "networking.k8s.io/v1",
  kind: "Ingress",
  metadata: { name: "web", namespace: "new", annotations },
  spec: { ingressClassName: "traefik", rules: [{ host, http: { paths: [{ path }] } }], ...spec },
});
const ofOwner = (owner: string, object: KubeObject): KubeObject => ({
  ...object,
  metadata: { ...object.metadata, namespace: owner, labels: managedLabels("prod", owner) },
});
const traefik = { kind: "IngressClass", metadata: { name: "traefik" }, spec: { controller: "quorum.dev/ingress" } };

function check(object: KubeObject, existing: KubeObject[], home = plainHome("prod", "blog")): Promise<string> {
  const kubectl = fakeClient(({ resource }) =>
    items([traefik, ...existing].filter(({ kind }) => pluralOf(kind) === resource)),
  );
  return refuseTakenRoutes(kubectl, home, [{ object, live: undefined }]).then(
    () => "",
    (error: Error) => error.message,
  );
}

const redirect = ingress(shop, "/", nginx("from-to-www-redirect"));
const fallback = ingress("", "/", {}, { rules: null, defaultBackend: {} });
const httpRoute = {
  ...ingress(shop),
  kind: "HTTPRoute",
  spec: { parentRefs: [{ name: "quorum" }], hostnames: [shop], rules: [{}] },
};

it.each<[string, boolean, KubeObject, KubeObject?]>([
  ["another hostname", false, ingress("blog.example.com")],
  ["another path", false, ingress(shop, "/blog")],
  ["another controller", false, ingress(shop, "/", {}, { ingressClassName: "nginx" })],
  ["a rewritten path", true, ingress(shop, "/a\\.b(/|$)(.*)"), ingress(shop, "/a.b/")],
  ["a wildcard for all paths", false, ingress("*.example.com")],
  ["a wildcard with a path", true, ingress("*.example.com", "/api")],
  ["a path of every hostname", true, ingress("", "/api")],
  ["a name below a wildcard", false, ingress(shop), ingress("*.example.com")],
  ["a first default backend", false, fallback],
  ["a second default backend", true, fallback, fallback],
  ["a redirected name", true, ingress(`www.${shop}`, "/blog"), redirect],
  ["a redirect of a served name", true, redirect, ingress(`www.${shop}`)],
  ["an alias", true, ingress("a.example.com", "/", nginx("server-alias", `b.example.com, ${shop}`))],
  ["a certificate", true, ingress("a.example.com", "/", {}, { tls: [{ hosts: [shop] }] })],
  ["the name of an HTTPRoute", true, ingress(shop), httpRoute],
])("%s is refused: %s", async (_, isRefused, object, existing = ingress(shop)) => {
  expect(await check(object, [ofOwner("shop", existing)])).toMatch(isRefused ? /stack prod of shop serves/ : /^$/);
});

it("it names the other stack, even if both are called prod", async () => {
  expect(await check(ingress(shop), [ofOwner("shop", ingress(shop))])).toBe(
    `Ingress new/web claims ${shop}, but stack prod of shop serves ${shop} (Ingress shop/web); set another hostname, or first remove it from that stack`,
  );
});

it("a stack keeps its route, also for a renamed service, and an unchanged one reads nothing", async () => {
  expect(await check(ingress(shop), [ofOwner("shop", ingress(shop)), ofOwner("blog", ingress(shop))])).toBe("");
  const kubectl = fakeClient(() => Promise.reject(new Error("a request")));
  await refuseTakenRoutes(kubectl, plainHome("prod"), [{ object: ingress(shop), live: ingress(shop) }]);
});

it("staging takes a path of production's hostname only on purpose", async () => {
  const asStaging = (annotations: object) =>
    check(ingress(shop, "/api", annotations), [ofOwner("shop", ingress(shop))], plainHome("staging", "shop"));
  expect(await asStaging({})).toContain("quorum.dev/shares-hostname");
  expect(await asStaging({ "quorum.dev/shares-hostname": "true" })).toBe("");
});

import { describe, expect, it } from "vitest";
import { policyFacts } from "../../policy/policy-facts.ts";
import { authUrlWarnings } from "../../src/plan/connections/index.ts";
import { acmeHostnames } from "../../src/plan/ingress/index.ts";
import { usedParts } from "../../src/plan/platform/index.ts";
import { shopAndBlog } from "../support/shared-monitoring.ts";

const image = "nginx:1.29";
const tls = { issuer: "letsencrypt" };
const issuerAnnotation = "cert-manager.io/cluster-issuer";
const authUrl = "nginx.ingress.kubernetes.io/auth-url";
const shopWith = (more: object) => shopAndBlog({ edition: 6, ...more }).shop;
const webAt = (hostname: string | string[], more: object = {}) => ({ ingress: { hostname, tls, ...more } });

describe("a certificate for each hostname", () => {
  const customers = { services: { web: webAt(["a.example.net", "*.example.com"]) } };

  it("has a name that no other hostname changes, and an Ingress that loads it alone", async () => {
    const { at } = await shopWith(customers).render();
    const { at: before } = await shopWith({ services: { web: webAt("*.example.com") } }).render();
    expect(at("Ingress", "web", "spec", "tls")).toEqual([
      { hosts: ["a.example.net"], secretName: "web.tls.a.example.net" },
      ...(before("Ingress", "web", "spec", "tls") as object[]),
    ]);
    expect(at("Ingress", "web.wildcard.example.com", "spec")).toEqual({
      ingressClassName: "traefik",
      tls: [{ secretName: "web.wildcard.example.com" }],
      rules: [{ host: "*.example.com" }],
    });
    expect(before("Ingress", "web.wildcard.example.com")).toBeUndefined();
  });

  it.each([
    ["edition 5", { edition: 5 }],
    ["another controller", { ingress: { controller: "existing" } }],
    ["a migration from another controller", { ingress: { migrateFrom: "nginx" } }],
    ["an ephemeral stack", { ephemeral: true }],
    [
      "a job that mounts the Secret",
      { jobs: { copy: { image, volumes: { tls: { mountPath: "/tls", secret: { secretName: "web-tls" } } } } } },
    ],
  ])("is not used with %s", async (_, more) => {
    const { at, objects } = await shopWith({ ...customers, ...more }).render();
    expect(at("Ingress", "web", "spec", "tls")).toEqual([
      { hosts: ["a.example.net", "*.example.com"], secretName: "web-tls" },
    ]);
    expect(objects.filter(({ metadata }) => metadata.name.startsWith("web.tls"))).toEqual([]);
  });

  it("is ordered once, by the service with the shortest path", async () => {
    const api = { image, port: 80, ...webAt("shop.example.com", { path: "/api" }) };
    const { at } = await shopWith({ services: { api, web: webAt("shop.example.com") } }).render();
    expect(at("Ingress", "api", "spec", "tls")).toEqual([{ hosts: ["shop.example.com"] }]);
    expect(at("Ingress", "api", "metadata", "annotations", issuerAnnotation)).toBeUndefined();
    expect(at("Ingress", "web", "metadata", "annotations", issuerAnnotation)).toBe("letsencrypt");
  });

  it("gives no rule to a name that redirects", async () => {
    const annotations = { "nginx.ingress.kubernetes.io/from-to-www-redirect": "true" };
    const { at } = await shopWith({
      services: { web: webAt(["a.example.net", "b.example.net"], { annotations }) },
    }).render();
    expect(at("Ingress", "web", "spec", "tls")).toHaveLength(4);
    expect(at("Ingress", "web.tls.www.b.example.net", "spec", "rules")).toEqual([{ host: "a.example.net" }]);
  });

  it("is also that of a Gateway's listener", async () => {
    const { at } = await shopWith({
      services: { web: webAt(["a.example.net", "b.example.net"], { api: "HTTPRoute" }) },
    }).render();
    const listeners = JSON.stringify(at("Gateway", "quorum", "spec", "listeners"));
    expect(listeners.match(/web\.tls[\w.]+/g)).toEqual(["web.tls.a.example.net", "web.tls.b.example.net"]);
  });
});

describe("an owner's acme.dns", () => {
  const dns = {
    provider: "cloudflare",
    token: "unset:token",
    zones: ["example.com"],
    wildcards: ["*.preview.example.com"],
  };
  const tenant = (hostname: string, more: object = {}) =>
    shopAndBlog({ ingress: { acme: { dns } } }, { edition: 6, services: { web: webAt(hostname) }, ...more }).blog;

  it("gives an ephemeral tenant its wildcard, which the owner must then keep", async () => {
    const { config, render } = tenant("pr-1.preview.example.com", { ephemeral: true });
    const { at } = await render();
    expect(at("Ingress", "web", "spec", "tls")).toEqual([{ hosts: ["pr-1.preview.example.com"] }]);
    expect(at("Ingress", "web", "metadata", "annotations", issuerAnnotation)).toBeUndefined();
    expect(acmeHostnames(config)).toEqual([]);
    expect(usedParts(config)).toContain("ingress.wildcards");
  });

  it.each([
    ["a lasting tenant", "demo.preview.example.com", {}],
    ["a name two levels below", "api.pr-1.preview.example.com", { ephemeral: true }],
    ["a tenant's own wildcard", "*.blog.example.com", {}],
  ])("leaves %s its own certificate", (_, hostname, more) => {
    const { config } = tenant(hostname, more);
    expect(acmeHostnames(config)).toEqual([hostname]);
    expect(usedParts(config)).not.toContain("ingress.wildcards");
  });

  it("proves no wildcard outside its zones", () => {
    expect(() => tenant("*.notexample.com")).toThrow("add its zone to the owner's quorum:ingress.acme.dns.zones");
  });
});

describe("compression", () => {
  const isCompressed = async (more: object) =>
    JSON.stringify((await shopWith(more).render()).at("Deployment", "traefik")).includes("compress@file");

  it("is the default from edition 6 on, and one key changes that", async () => {
    expect([await isCompressed({}), await isCompressed({ ingress: { compress: false } })]).toEqual([true, false]);
    expect([
      await isCompressed({ edition: 5 }),
      await isCompressed({ edition: 5, ingress: { compress: true } }),
    ]).toEqual([false, true]);
  });

  it("is the owner's decision", () => {
    expect(() => shopAndBlog({}, { ingress: { compress: false } })).toThrow(/compress is false.*the stack that owns/);
  });
});

describe("auth-url", () => {
  const services = (url: string) => ({
    login: { image, port: 4180 },
    web: { ingress: { annotations: { [authUrl]: url } } },
  });
  const rulesOf = (at: (...path: [string, string, ...string[]]) => unknown, name: string, direction: string) =>
    JSON.stringify(at("NetworkPolicy", name, "spec", direction));

  it.each(["login", "login.apps", "login.apps.svc.cluster.local"])("lets Traefik connect to %s", async (host) => {
    const { at } = await shopWith({ services: services(`http://${host}:4180/check?a=$host`) }).render();
    expect(at("Ingress", "web", "metadata", "annotations", authUrl)).toMatch(
      /^http:\/\/login\.apps.*:4180\/check\?a=\$host$/,
    );
    expect(rulesOf(at, "part-traefik", "egress")).toMatch(/"port":4180[^\]]*\],"to":[^\]]*"login"/);
    expect(rulesOf(at, "service-login", "ingress")).toContain("traefik");
  });

  it("opens an outside provider's port, which the policy accepts", async () => {
    const { config, render } = shopWith({ services: services("https://sso.example.net:8443/check") });
    const { at } = await render();
    expect(rulesOf(at, "part-traefik", "egress")).toMatch(/"port":8443[^\]]*\],"to":[^\]]*0\.0\.0\.0\/0/);
    expect(policyFacts(config, "prod").own).toContainEqual(
      expect.objectContaining({ rule: "closed-egress", object: "NetworkPolicy ingress/part-traefik" }),
    );
  });

  it("opens a tenant's own service to the owner's Traefik, and warns of an outside one", async () => {
    const own = shopAndBlog({}, { services: services("http://login:4180") }).blog;
    const { at } = await own.render();
    expect(at("Ingress", "web", "metadata", "annotations", authUrl)).toBe(
      "http://login.my-blog.svc.cluster.local:4180",
    );
    expect(rulesOf(at, "service-login", "ingress")).toContain('name":"ingress"');
    expect(authUrlWarnings(own.config)).toEqual([]);
    const outside = shopAndBlog({}, { services: services("https://sso.example.net/check") }).blog;
    expect(authUrlWarnings(outside.config).join()).toMatch(/web.ingress has an auth-url at sso.example.net/);
  });

  it("keeps Traefik's own connections during a migration from another controller", async () => {
    const { at } = await shopWith({
      ingress: { migrateFrom: "nginx" },
      services: services("http://login:4180"),
    }).render();
    for (const app of ["web", "login"]) expect(rulesOf(at, "part-traefik", "egress")).toContain(`"${app}"`);
  });
});

import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { edgeRoutes } from "../../../src/plan/mesh/routes/edge-routes.ts";
import { planEdge } from "../../../src/plan/mesh/edge.ts";
import type { MatchSettings, TextMatch } from "../../../src/plan/mesh/routes/traffic-settings.ts";
import type { IngressSettings } from "../../../src/plan/ingress/ingress.ts";
import { aMatch, aRoute, aService } from "./settings.ts";

const ports = { httpPort: 80, httpsPort: 443 };
const ingress = (more: Partial<IngressSettings> & Pick<IngressSettings, "hostname">): { ingress: IngressSettings } => ({
  ingress: { path: "/", api: "Ingress", ...more },
});

describe("the ingress gateway", () => {
  test("has no servers if no service has a hostname", () => {
    expect(planEdge({ web: {} }, ports)).toMatchObject({ servers: [], certificates: [] });
  });

  test("serves HTTP for hostnames without a certificate, and redirects the others to HTTPS", () => {
    const services = {
      web: ingress({ hostname: "web.example.com", tls: {} }),
      plain: ingress({ hostname: "plain.example.com" }),
    };
    expect(planEdge(services, ports).servers).toEqual([
      { port: { number: 80, name: "http", protocol: "HTTP" }, hosts: ["plain.example.com"] },
      {
        port: { number: 80, name: "http-redirect", protocol: "HTTP" },
        hosts: ["web.example.com"],
        tls: { httpsRedirect: true },
      },
      {
        port: { number: 443, name: "https-web-tls", protocol: "HTTPS" },
        hosts: ["web.example.com"],
        tls: { mode: "SIMPLE", credentialName: "web-tls", minProtocolVersion: "TLSV1_2" },
      },
    ]);
  });

  test("has one server and one certificate for a hostname that two services share, whichever sets TLS", () => {
    const tls = { secretName: "shop", issuer: "letsencrypt" };
    const { servers, certificates } = planEdge(
      {
        cart: ingress({ hostname: "shop.example.com", path: "/cart" }),
        web: ingress({ hostname: "shop.example.com", tls }),
      },
      ports,
    );
    expect(servers.map(({ port, hosts }) => [port.protocol, hosts])).toEqual([
      ["HTTP", ["shop.example.com"]],
      ["HTTPS", ["shop.example.com"]],
    ]);
    expect(certificates).toEqual([{ hostnames: ["shop.example.com"], secretName: "shop", issuer: "letsencrypt" }]);
  });

  test("has one server and one certificate for hostnames that share a Secret, since browsers reuse one connection for them", () => {
    const tls = { secretName: "wild", issuer: "letsencrypt" };
    const { servers, certificates } = planEdge(
      {
        b: ingress({ hostname: "b.example.com", tls }),
        a: ingress({ hostname: "a.example.com", tls }),
        other: ingress({ hostname: "ab.example.com", tls: {} }),
      },
      ports,
    );
    expect(servers.map(({ port, hosts }) => [port.name, hosts])).toEqual([
      ["http-redirect", ["a.example.com", "ab.example.com", "b.example.com"]],
      ["https-wild", ["a.example.com", "b.example.com"]],
      ["https-other-tls", ["ab.example.com"]],
    ]);
    expect(certificates).toEqual([
      { hostnames: ["a.example.com", "b.example.com"], secretName: "wild", issuer: "letsencrypt" },
    ]);
  });

  test("gives each server a unique name, however similar the hostnames are", () => {
    const { servers } = planEdge(
      {
        a: ingress({ hostname: "api.eu.example.com", tls: {} }),
        b: ingress({ hostname: "api-eu.example.com", tls: {} }),
      },
      ports,
    );
    expect(new Set(servers.map(({ port }) => port.name)).size).toBe(servers.length);
  });

  test("has all hostnames of a service, including wildcards", () => {
    const tls = { secretName: "wild" };
    const services = {
      shop: ingress({ hostname: ["example.com", "www.example.com"] }),
      tenants: ingress({ hostname: "*.example.org", tls }),
    };
    expect(planEdge(services, ports).servers.map(({ hosts }) => hosts)).toEqual([
      ["example.com", "www.example.com"],
      ["*.example.org"],
      ["*.example.org"],
    ]);
    const gateway = { gateway: "door/quorum", namespace: "door" };
    const named = Object.fromEntries(
      Object.entries(services).map(([name, { ingress: address }]) => [name, aService({ ingress: address })]),
    );
    expect(edgeRoutes(named, "apps", gateway).map(({ name, spec }) => [name, spec["hosts"]])).toEqual([
      ["edge-wildcard.example.org", ["*.example.org"]],
      ["edge.example.com", ["example.com"]],
      ["edge.www.example.com", ["www.example.com"]],
    ]);
  });

  test("does not depend on the order of the services", () => {
    const [a, b] = [ingress({ hostname: "a.example.com" }), ingress({ hostname: "b.example.com" })];
    expect(planEdge({ x: a, y: b }, ports)).toEqual(planEdge({ y: b, x: a }, ports));
  });
});

interface EdgeRule {
  readonly name: string;
  readonly match: readonly { readonly uri: TextMatch; readonly headers?: Readonly<Record<string, TextMatch>> }[];
  readonly rewrite?: { readonly uri: string };
}

const fits = ({ exact, prefix, regex }: TextMatch, path: string) =>
  exact !== undefined
    ? path === exact
    : prefix !== undefined
      ? path.startsWith(prefix)
      : new RegExp(`^(?:${regex ?? ""})$`).test(path);

/** How a proxy routes a request: the first matching rule wins, and its rewrite replaces the matched prefix. */
function proxied(rules: readonly EdgeRule[], path: string) {
  for (const { name, match, rewrite } of rules) {
    const uri = match.find((one) => fits(one.uri, path) && fits(one.headers?.[":path"] ?? { prefix: "" }, path))?.uri;
    if (uri === undefined) continue;
    const matched = uri.prefix ?? path;
    return { rule: name.replace("-itself", ""), path: rewrite ? rewrite.uri + path.slice(matched.length) : path };
  }
  return undefined;
}

function rulesOf(path: string, rewritePath: string | undefined, matches: readonly MatchSettings[]): EdgeRule[] {
  const service = aService({
    ingress: { hostname: "shop.example.com", path, rewritePath },
    route: aRoute({ matches }),
  });
  const gateway = { gateway: "door/quorum", namespace: "door" };
  return edgeRoutes({ pay: service }, "apps", gateway)[0]?.spec["http"] as EdgeRule[];
}

describe("a request at the edge", () => {
  const directories = fc.constantFrom("/", "/pay", "/pay/", "/app", "/app/v1");
  const inside = fc.constantFrom("/", "/admin", "/admin/", "/adm", "/app", "/app/", "/app/v1/admin", "/pay/admin");
  const match = fc
    .tuple(fc.constantFrom("exact" as const, "prefix" as const), inside)
    .map(([form, text]) => aMatch({ path: { [form]: text } }));
  const rest = fc.constantFrom("", "/", "/admin", "/admin/", "/admin/users", "/administer", "/x", "/v1/admin/users");

  test("reaches the service at the rewritten path, and is routed like an internal request for that path", async () => {
    await fc.assert(
      fc.property(
        directories,
        fc.option(directories, { nil: undefined }),
        fc.array(match, { maxLength: 3 }),
        rest,
        (path, rewritePath, matches, below) => {
          const base = path.replace(/\/$/, "");
          const asked = base + below || "/";
          const seen =
            rewritePath === undefined ? asked : rewritePath.replace(/\/$/, "") + asked.slice(base.length) || "/";
          const first = matches.findIndex((one) => fits(one.path ?? {}, seen));
          expect(proxied(rulesOf(path, rewritePath, matches), asked)).toEqual({
            rule: first < 0 ? "pay-default" : `pay-match-${first}`,
            path: seen,
          });
        },
      ),
      { numRuns: 1000 },
    );
  });

  test("is matched against a pattern below the service's path too, regardless of its other conditions", () => {
    const rules = rulesOf("/pay", undefined, [aMatch({ path: { regex: "/(pay|cart)/v[0-9]+" } })]);
    expect(proxied(rules, "/pay/v2")).toEqual({ rule: "pay-match-0", path: "/pay/v2" });
    expect(proxied(rules, "/pay/v2?a=1")).toEqual({ rule: "pay-match-0", path: "/pay/v2?a=1" });
    expect(proxied(rules, "/pay/x")).toEqual({ rule: "pay-default", path: "/pay/x" });
    expect(proxied(rules, "/cart/v2")).toBeUndefined();
  });

  test("is matched against a pattern if its internal path is the same, and keeps that path", () => {
    const matches = [aMatch({ path: { regex: "/v[0-9]+/.*" } })];
    for (const rewritePath of [undefined, "/"])
      expect(proxied(rulesOf("/", rewritePath, matches), "/v2/pay")).toEqual({ rule: "pay-match-0", path: "/v2/pay" });
    expect(proxied(rulesOf("/", "/app", matches), "/v2/pay")).toEqual({ rule: "pay-default", path: "/app/v2/pay" });
  });
});

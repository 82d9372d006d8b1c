import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  gatewayIssuer,
  gatewayListeners,
  ingressPath,
  type IngressSettings,
  patternHosts,
} from "../../../src/plan/ingress/ingress.ts";

const ingress = (more: Partial<IngressSettings> = {}): IngressSettings => ({
  hostname: "shop.example.com",
  path: "/",
  api: "Ingress",
  ...more,
});
const nginx = "nginx.ingress.kubernetes.io";

describe("the path of an Ingress", () => {
  it.each<[string, { path: string; rewritePath?: string }, boolean, object]>([
    ["the root", { path: "/" }, false, { path: "/", pathType: "Prefix", annotations: {} }],
    ["a prefix", { path: "/shop" }, false, { path: "/shop", pathType: "Prefix", annotations: {} }],
    [
      "a prefix next to regular expressions",
      { path: "/shop/v1.2/" },
      true,
      {
        path: "/shop/v1\\.2(/|$)(.*)",
        pathType: "ImplementationSpecific",
        annotations: { [`${nginx}/use-regex`]: "true" },
      },
    ],
    ["the root next to regular expressions", { path: "/" }, true, { path: "/", pathType: "Prefix", annotations: {} }],
    [
      "a removed prefix",
      { path: "/shop", rewritePath: "/" },
      true,
      {
        path: "/shop(/|$)(.*)",
        pathType: "ImplementationSpecific",
        annotations: { [`${nginx}/use-regex`]: "true", [`${nginx}/rewrite-target`]: "/$2" },
      },
    ],
    [
      "an added prefix",
      { path: "/", rewritePath: "/api/" },
      true,
      {
        path: "/(.*)",
        pathType: "ImplementationSpecific",
        annotations: { [`${nginx}/use-regex`]: "true", [`${nginx}/rewrite-target`]: "/api/$1" },
      },
    ],
  ])("%s", (_, settings, pattern, expected) => {
    expect(ingressPath(settings, pattern)).toEqual(expected);
  });

  const segment = fc.stringMatching(/^[A-Za-z0-9_-][A-Za-z0-9._-]{0,8}$/);
  const directories = fc.array(segment, { maxLength: 3 }).map((all) => `/${all.join("/")}`);
  const rest = fc.array(segment, { maxLength: 3 }).map((all) => all.join("/"));

  it("as a regular expression, matches only paths below it, and rewrites the prefix", async () => {
    await fc.assert(
      fc.property(directories, directories, rest, (path, rewritePath, below) => {
        const planned = ingressPath({ path, rewritePath }, true);
        const expression = new RegExp(`^${planned.path}`, "i");
        const base = path === "/" ? "" : path;
        const target = rewritePath === "/" ? "" : rewritePath;
        const rewrite = (asked: string) =>
          asked.replace(expression, planned.annotations[`${nginx}/rewrite-target`] ?? "");
        expect(rewrite(`${base}/${below}`)).toBe(`${target}/${below}`);
        if (base !== "") expect(expression.test(`${base}x/${below}`)).toBe(false);
      }),
    );
  });
});

describe("overlapping paths of one hostname", () => {
  const segment = fc.constantFrom("a", "a.b", "ws", "v1.2.3", "x-y");
  const paths = fc.uniqueArray(
    fc.record({
      path: fc.array(segment, { maxLength: 4 }).map((all) => `/${all.join("/")}`),
      slash: fc.boolean(),
      rewritePath: fc.option(fc.constantFrom("/", "/b"), { nil: undefined }),
    }),
    { selector: ({ path }) => path, minLength: 2, maxLength: 6 },
  );

  // Both try the longest first: the nginx controllers by the length of the path, Traefik by that of the resulting rule.
  it.each([
    ["nginx controllers", (path: string) => path.length],
    ["Traefik", (path: string) => JSON.stringify(`(?i)^${path}`).length],
  ])("route to the service with the longest path, with %s", async (_, lengthOf) => {
    await fc.assert(
      fc.property(paths, fc.constantFrom("", "/", "/ws", "/other/b"), (all, below) => {
        const services = Object.fromEntries(
          all.map(({ path, slash, rewritePath }, index) => {
            const written = slash && path !== "/" ? `${path}/` : path;
            return [`s${index}`, { ingress: ingress({ path: written, rewritePath }) }];
          }),
        );
        // Without regular expressions both compare path segments, and there is nothing to order.
        fc.pre(patternHosts(services).size > 0);
        const rules = Object.entries(services)
          .map(([service, one]) => ({ service, path: ingressPath(one.ingress, true).path }))
          .sort((a, b) => lengthOf(b.path) - lengthOf(a.path));
        for (const { path } of all) {
          const asked = path === "/" ? below || "/" : path + below;
          const chosen = rules.find((rule) => new RegExp(`^${rule.path}`, "i").test(asked))?.service;
          const fitting = all
            .map((one, index) => ({ service: `s${index}`, base: one.path.replace(/\/$/, "") }))
            .filter(({ base }) => `${asked}/`.startsWith(`${base}/`))
            .sort((a, b) => b.base.length - a.base.length);
          expect(chosen).toBe(fitting[0]?.service);
        }
      }),
    );
  });
});

describe("hostnames with regular expressions", () => {
  it("are those on which an Ingress rewrites a path", () => {
    const services = {
      a: { ingress: ingress({ path: "/a", rewritePath: "/" }) },
      b: { ingress: ingress({ hostname: "b.example.com", path: "/b" }) },
      c: { ingress: ingress({ hostname: "c.example.com", api: "HTTPRoute", rewritePath: "/" }) },
      d: {},
    };
    expect([...patternHosts(services)]).toEqual(["shop.example.com"]);
  });

  it("include all hostnames of an Ingress that has one of them, since its path is the same on each", () => {
    const services = {
      last: { ingress: ingress({ hostname: ["c.example.com", "d.example.com"] }) },
      next: { ingress: ingress({ hostname: ["b.example.com", "c.example.com"] }) },
      first: { ingress: ingress({ hostname: ["a.example.com", "b.example.com"], path: "/a", rewritePath: "/" }) },
      apart: { ingress: ingress({ hostname: "e.example.com" }) },
    };
    expect([...patternHosts(services)].sort()).toEqual(["a", "b", "c", "d"].map((name) => `${name}.example.com`));
  });
});

describe("the stack's Gateway", () => {
  const services = {
    z: { ingress: ingress({ hostname: "z.example.com", api: "HTTPRoute", tls: { issuer: "letsencrypt" } }) },
    a: { ingress: ingress({ hostname: "a.example.com", api: "HTTPRoute", tls: { secretName: "own" } }) },
    b: { ingress: ingress({ hostname: "a.example.com", path: "/b", api: "HTTPRoute", tls: { secretName: "own" } }) },
    plain: { ingress: ingress({ hostname: "p.example.com", api: "HTTPRoute" }) },
    other: { ingress: ingress({ tls: {} }) },
  };
  const allowedRoutes = { namespaces: { from: "Same" } };

  it("has an HTTP listener, and a listener for each hostname with a certificate", () => {
    const tls = (name: string) => ({ mode: "Terminate", certificateRefs: [{ name }] });
    expect(gatewayListeners(services, { httpPort: 80, httpsPort: 8443 })).toEqual([
      { name: "http", port: 80, protocol: "HTTP", allowedRoutes },
      {
        name: "https-a.example.com",
        hostname: "a.example.com",
        port: 8443,
        protocol: "HTTPS",
        tls: tls("own"),
        allowedRoutes,
      },
      {
        name: "https-z.example.com",
        hostname: "z.example.com",
        port: 8443,
        protocol: "HTTPS",
        tls: tls("z-tls"),
        allowedRoutes,
      },
    ]);
  });

  it("has the issuer that its services specify", () => {
    expect(gatewayIssuer(services)).toBe("letsencrypt");
    expect(gatewayIssuer({ plain: services.plain, other: services.other })).toBeUndefined();
  });
});

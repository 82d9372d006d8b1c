import { describe, expect, it } from "vitest";
import { type IngressConfig, ingressProblems } from "../../../src/plan/ingress/ingress-checks.ts";
import { formatProblem } from "../../../src/plan/util/problems.ts";

type Ingress = NonNullable<IngressConfig["services"][string]["ingress"]>;
const expose = { httpPort: 80, httpsPort: 443 };
const ours = { controller: "traefik" as const, gateway: {}, expose };
const existing = { controller: "existing" as const, gateway: {}, expose };

function shop(more: Partial<Ingress> = {}, headless = false) {
  const ingress: Ingress = { hostname: "shop.example.com", path: "/", api: "Ingress", ...more };
  return { headless, ingress };
}

const output = (config: Partial<IngressConfig>) =>
  ingressProblems({ services: {}, ingress: ours, ...config }).map(formatProblem);

describe("valid ingress settings", () => {
  it.each<[string, Partial<IngressConfig>]>([
    ["nothing", { ingress: existing }],
    [
      "several hostnames, and a wildcard next to one of them",
      {
        services: {
          a: shop({ hostname: ["example.com", "www.example.com"], tls: { issuer: "le" } }),
          b: shop({ hostname: "*.example.com" }),
        },
      },
    ],
    [
      "every setting of an Ingress",
      {
        services: {
          a: shop({ tls: {}, basicAuth: { anna: "secret" }, rewritePath: "/" }),
          b: shop({ path: "/b", tls: { secretName: "a-tls" } }),
          c: { headless: true },
        },
      },
    ],
    [
      "routes of the stack's Gateway",
      { services: { a: shop({ api: "HTTPRoute", tls: { issuer: "le" }, rewritePath: "/x" }) } },
    ],
    [
      "an existing controller",
      {
        services: { a: shop({ rewritePath: "/" }), b: shop({ path: "/b", api: "HTTPRoute", tls: {} }) },
        ingress: { ...existing, annotations: "nginx", controllerNamespace: "nginx", gateway: { namespace: "edge" } },
      },
    ],
    [
      "gRPC, through supported annotations or a route",
      {
        services: {
          a: { ...shop(), protocol: "grpc" },
          b: { ...shop({ path: "/b", api: "HTTPRoute" }), protocol: "grpc" },
        },
        ingress: { ...existing, annotations: "nginx", gateway: { namespace: "edge" } },
      },
    ],
    ["a controller outside the pod network", { ingress: { ...existing, controllerNetwork: "outside" } }],
    [
      "plain HTTP on other ports",
      { services: { a: shop() }, ingress: { ...ours, expose: { httpPort: 8080, httpsPort: 8443 } } },
    ],
  ])("%s", (_, config) => {
    expect(output(config)).toEqual([]);
  });
});

describe("invalid ingress settings", () => {
  it.each<[string, Partial<IngressConfig>, string[]]>([
    [
      "one path twice, on one of several hostnames",
      {
        services: { a: shop({ hostname: ["a.example.com", "b.example.com"] }), b: shop({ hostname: "b.example.com" }) },
      },
      [
        'quorum:services.b.ingress.path is "/", but quorum:services.a.ingress already has that path of b.example.com; set another, or another hostname',
      ],
    ],
    [
      "wildcard paths that would shadow those of a specific hostname",
      {
        services: {
          all: shop({ hostname: "*.example.com", path: "/api" }),
          own: shop({ hostname: "own.example.com" }),
          elsewhere: shop({ hostname: "*.example.org", path: "/api" }),
        },
      },
      [
        'quorum:services.all.ingress.path is "/api", but *.example.com also matches own.example.com, which belongs to quorum:services.own; remove it, or set a hostname without overlap',
      ],
    ],
    [
      "a certificate for hostnames of an Ingress and of a route",
      {
        services: {
          a: shop({ hostname: "a.example.com", tls: { secretName: "wild", issuer: "le" } }),
          b: shop({ hostname: "b.example.com", api: "HTTPRoute", tls: { secretName: "wild", issuer: "le" } }),
        },
      },
      [
        'quorum:services.b.ingress.tls.secretName is "wild", but that of the Ingress of quorum:services.a is the same, and no certificate has the names of both kinds; remove it, or set both api to the same',
      ],
    ],
    [
      "listener names for a Gateway that the stack creates",
      { ingress: { ...ours, gateway: { listeners: { http: "web", https: "websecure" } } } },
      ["quorum:ingress.gateway.listeners is set, but the Gateway of the stack has fixed listener names; remove it"],
    ],
    [
      "one path twice",
      { services: { a: shop({ path: "/x" }), b: shop({ path: "/x/" }) } },
      [
        'quorum:services.b.ingress.path is "/x/", but quorum:services.a.ingress already has that path of shop.example.com; set another, or another hostname',
      ],
    ],
    [
      "an Ingress below an HTTPRoute, which the controller matches first",
      {
        services: {
          all: shop(),
          shop: shop({ path: "/shop/", api: "HTTPRoute" }),
          shopping: shop({ path: "/shopping" }),
          cart: shop({ path: "/shop/cart" }),
          elsewhere: shop({ path: "/shop/cart", hostname: "b.example.com" }),
        },
      },
      [
        'quorum:services.cart.ingress.api is "Ingress", but quorum:services.shop.ingress is an HTTPRoute for /shop/, which would get all requests for /shop/cart too; set both to the same',
      ],
    ],
    [
      "passwords on an HTTPRoute",
      { services: { a: shop({ api: "HTTPRoute", basicAuth: { anna: "secret" } }) } },
      [
        "quorum:services.a.ingress.basicAuth is set, but an HTTPRoute does not support basic authentication; remove it, or use api: Ingress",
      ],
    ],
    [
      "invalid users and passwords",
      { services: { a: shop({ basicAuth: { "a:b": "x", c: "", d: "ö".repeat(37) } }) } },
      [
        "quorum:services.a.ingress.basicAuth.a:b is a name with a colon, a space or a leading #, which have a special meaning; set another",
        "quorum:services.a.ingress.basicAuth.c is a password of 0 bytes, but it must have 1 to 72; set another",
        "quorum:services.a.ingress.basicAuth.d is a password of 74 bytes, but it must have 1 to 72; set another",
      ],
    ],
    [
      "no user",
      { services: { a: shop({ basicAuth: {} }) } },
      ["quorum:services.a.ingress.basicAuth is empty, which would deny all requests; add a user, or remove it"],
    ],
    [
      "a headless Service",
      { services: { a: shop({}, true) } },
      ["quorum:services.a.headless is true, but ingress needs a Service with a cluster IP; remove one of them"],
    ],
    [
      "annotations for a controller that might not support them",
      { services: { a: shop({ basicAuth: { anna: "secret" }, rewritePath: "/" }) }, ingress: existing },
      [
        "quorum:services.a.ingress.basicAuth is set, but an Ingress needs annotations for it, which not every controller supports; set quorum:ingress.annotations to nginx if the controller supports those of nginx, or remove it",
        'quorum:services.a.ingress.rewritePath is "/", but an Ingress needs annotations for it, which not every controller supports; set quorum:ingress.annotations to nginx if the controller supports those of nginx, or remove it',
      ],
    ],
    [
      "gRPC for a controller that might not support annotations",
      { services: { a: { ...shop(), protocol: "grpc" } }, ingress: existing },
      [
        'quorum:services.a.protocol is "grpc", but an Ingress needs annotations for it, and other controllers would use HTTP/1.1 for the service; set quorum:ingress.annotations to nginx if the controller supports those of nginx, or use api: HTTPRoute',
      ],
    ],
    [
      "a namespace for a controller outside the pod network",
      { ingress: { ...existing, controllerNamespace: "nginx", controllerNetwork: "outside" } },
      [
        'quorum:ingress.controllerNamespace is "nginx", but controllerNetwork is outside, whose connections belong to no namespace; remove one of them',
      ],
    ],
    [
      "TLS with a redirect to another port",
      { services: { a: shop({ tls: {} }) }, ingress: { ...ours, expose: { httpPort: 80, httpsPort: 8443 } } },
      [
        "quorum:services.a.ingress.tls is set, but requests without TLS are redirected to port 443, and quorum:ingress.expose.httpsPort is 8443; set that to 443, or use api: HTTPRoute",
      ],
    ],
    [
      "two certificates for one hostname",
      { services: { a: shop({ tls: {} }), b: shop({ path: "/b", tls: {} }) } },
      [
        'quorum:services.b.ingress.tls.secretName is "b-tls", but shop.example.com already has the certificate "a-tls" in quorum:services.a; set it to that',
      ],
    ],
    [
      "two issuers for one certificate",
      { services: { a: shop({ tls: { issuer: "le" } }), b: shop({ path: "/b", tls: { secretName: "a-tls" } }) } },
      [
        'quorum:services.b.ingress.tls.issuer is missing, but quorum:services.a has "le", and one issuer signs the certificates of both; set both to the same',
      ],
    ],
    [
      "two issuers for one Gateway",
      {
        services: {
          a: shop({ api: "HTTPRoute", tls: {} }),
          b: shop({ api: "HTTPRoute", hostname: "b.example.com", tls: { issuer: "le" } }),
        },
      },
      [
        'quorum:services.b.ingress.tls.issuer is "le", but quorum:services.a has none, and one issuer signs the certificates of both; remove it, or set both to the same',
      ],
    ],
    [
      "a route without its Gateway",
      { services: { a: shop({ api: "HTTPRoute", tls: { issuer: "le" } }) }, ingress: existing },
      [
        'quorum:services.a.ingress.tls.issuer is "le", but an existing Gateway manages its own certificates; set tls to {}',
        "quorum:ingress.gateway.namespace is missing, but quorum:services.a.ingress is an HTTPRoute, which needs the Gateway of the existing controller; set it, and quorum:ingress.gateway.name",
      ],
    ],
    [
      "settings that only apply to an existing controller",
      {
        ingress: {
          ...ours,
          controllerNamespace: "nginx",
          controllerNetwork: "pods",
          annotations: "nginx",
          gateway: { namespace: "edge" },
        },
      },
      [
        'quorum:ingress.controllerNamespace is "nginx", but it is only for an existing controller; remove it',
        'quorum:ingress.controllerNetwork is "pods", but it is only for an existing controller; remove it',
        'quorum:ingress.annotations is "nginx", but it is only for an existing controller; remove it',
        'quorum:ingress.gateway.namespace is "edge", but it is only for an existing controller; remove it',
      ],
    ],
    [
      "ports that are taken",
      { ingress: { ...ours, expose: { httpPort: 9000, httpsPort: 9000 } } },
      [
        "quorum:ingress.expose.httpsPort is 9000, but httpPort is that already; set another",
        "quorum:ingress.expose.httpPort is 9000, but the controller uses that port for probes and metrics; set another",
        "quorum:ingress.expose.httpsPort is 9000, but the controller uses that port for probes and metrics; set another",
      ],
    ],
    [
      "a name that is too long for a listener",
      { services: { a: shop({ api: "HTTPRoute", hostname: "a".repeat(248), tls: {} }) } },
      [
        "quorum:services.a.ingress.hostname has 248 characters, but with TLS on a Gateway the maximum is 247; set a shorter one, or use api: Ingress",
      ],
    ],
  ])("%s", (_, config, expected) => {
    expect(output(config)).toEqual(expected);
  });

  it("more TLS hostnames than a Gateway supports", () => {
    const services = Object.fromEntries(
      Array.from({ length: 64 }, (_, index) => [
        `s${index}`,
        shop({ api: "HTTPRoute", hostname: `s${index}.example.com`, tls: {} }),
      ]),
    );
    expect(output({ services })).toEqual([
      "quorum:ingress.gateway has 64 hostnames with TLS, but a Gateway supports 63; use api: Ingress for some",
    ]);
  });

  it("errors show no password", () => {
    const services = { a: shop({ basicAuth: { "bad name": "hunter2", other: "hunter2".repeat(20) } }) };
    expect(output({ services }).join()).not.toContain("hunter2");
  });
});

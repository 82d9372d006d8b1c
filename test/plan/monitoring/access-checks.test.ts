import { describe, expect, it } from "vitest";
import { accessProblems, type AccessContext, type AccessOptions } from "../../../src/plan/monitoring/access-checks.ts";
import { formatProblem } from "../../../src/plan/util/problems.ts";

const there = { enabled: true };
const parts: AccessOptions = {
  prometheus: there,
  alertmanager: there,
  grafana: there,
  dashboards: there,
  victoriaLogs: there,
  zipkin: there,
};
const context: AccessContext = {
  local: false,
  ingress: { controller: "traefik", gateway: {}, expose: { httpPort: 80, httpsPort: 443 } },
  hostnames: { shop: "shop.example.com" },
};
const signIn = {
  issuerUrl: "https://id.example.com/",
  authUrl: "https://id.example.com/auth",
  tokenUrl: "https://id.example.com/token",
  apiUrl: "https://id.example.com/me",
  scopes: ["openid"],
};
const at = (hostname: string, tls: object | undefined = {}) => ({ enabled: true, ingress: { hostname, tls } });
const prometheus = at("prometheus.example.com");

describe("access to monitoring components", () => {
  it.each<[string, Partial<AccessOptions>, Partial<AccessContext>, string[]]>([
    ["none", {}, {}, []],
    ["with a sign-in and certificates", { prometheus, grafana: at("grafana.example.com"), signIn }, {}, []],
    ["of Grafana, which has its own sign-in", { grafana: at("grafana.example.com") }, {}, []],
    [
      "without a sign-in",
      { prometheus, zipkin: at("zipkin.example.com") },
      {},
      [
        "quorum:monitoring.prometheus.ingress is prometheus.example.com, but prometheus has no authentication, so every client of the ingress controller could use it; set quorum:monitoring.signIn, or remove it",
        "quorum:monitoring.zipkin.ingress is zipkin.example.com, but zipkin has no authentication, so every client of the ingress controller could use it; set quorum:monitoring.signIn, or remove it",
      ],
    ],
    [
      "without a sign-in or a certificate, on a local cluster",
      { prometheus: { enabled: true, ingress: { hostname: "p.example.com" } } },
      { local: true },
      [],
    ],
    ["of a disabled component", { prometheus: { ...prometheus, enabled: false } }, {}, []],
    [
      "without a certificate",
      { grafana: { enabled: true, ingress: { hostname: "grafana.example.com" } } },
      {},
      [
        "quorum:monitoring.grafana.ingress.tls is missing, but users sign in there, and sessions and passwords would be sent unencrypted; set it, for example to {issuer: letsencrypt}",
      ],
    ],
    [
      "with a certificate, on a port that redirects do not use",
      { grafana: at("grafana.example.com") },
      { ingress: { ...context.ingress, expose: { httpPort: 80, httpsPort: 8443 } } },
      [
        "quorum:monitoring.grafana.ingress.tls is set, but requests without TLS are redirected to port 443, and quorum:ingress.expose.httpsPort is 8443; set that to 443",
      ],
    ],
    [
      "with a hostname that is already in use",
      { prometheus: at("shop.example.com"), grafana: at("a.example.com"), zipkin: at("a.example.com"), signIn },
      {},
      [
        "quorum:monitoring.prometheus.ingress.hostname is shop.example.com, but quorum:services.shop.ingress already has that hostname, and components cannot share one; set another",
        "quorum:monitoring.grafana.ingress.hostname is a.example.com, but quorum:monitoring.zipkin.ingress already has that hostname, and components cannot share one; set another",
      ],
    ],
    [
      "with a provider without TLS, and without the settings that Grafana needs",
      { signIn: { issuerUrl: "http://id.example.com/", scopes: ["profile"] } },
      {},
      [
        'quorum:monitoring.signIn.issuerUrl is "http://id.example.com/", but secrets and tokens would be sent unencrypted; set an https URL',
        ...Object.entries({ authUrl: "authorization", tokenUrl: "token", apiUrl: "userinfo" }).map(
          ([key, endpoint]) =>
            `quorum:monitoring.signIn.${key} is missing, but Grafana does not support discovery; set it to ${endpoint}_endpoint of http://id.example.com/.well-known/openid-configuration`,
        ),
        "quorum:monitoring.signIn.scopes is profile, but the user is only returned with openid; add it",
      ],
    ],
    [
      "with a provider without Grafana's settings, if Grafana is disabled",
      { grafana: { enabled: false }, signIn: { issuerUrl: "https://id.example.com", scopes: ["openid"] } },
      {},
      [],
    ],
  ])("%s", (_, desired, around, expected) => {
    const found = accessProblems({ ...parts, ...desired }, { ...context, ...around });
    expect(found.map(formatProblem)).toEqual(expected);
  });
});

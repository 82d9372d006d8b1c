import { describe, expect, it } from "vitest";
import { ignoredAnnotationWarnings, ignoredProtection } from "../../../src/plan/ingress/traefik-annotations.ts";

const nginx = (annotations: Readonly<Record<string, string>>) =>
  Object.fromEntries(
    Object.entries(annotations).map(([name, value]) => [`nginx.ingress.kubernetes.io/${name}`, value]),
  );
const refused = (annotations: Readonly<Record<string, string>>, api: "Ingress" | "HTTPRoute" = "Ingress") =>
  ignoredProtection("", { api, annotations }).map(
    ({ key, text }) => `${key.replace(/^.*\//, "")}: ${text.split("; ")[1]}`,
  );
const warned = (annotations: Readonly<Record<string, string>>, api: "Ingress" | "HTTPRoute" = "Ingress") =>
  ignoredAnnotationWarnings({ services: { a: { ingress: { api, annotations } } }, ingress: { controller: "traefik" } });

describe("annotations that the stack's Traefik ignores", () => {
  it.each([
    ["denylist-source-range", "198.51.100.0/24", /allowlist-source-range/],
    ["auth-tls-match-cn", "CN=partner", /auth-tls-pass-certificate-to-upstream/],
    ["auth-tls-verify-depth", "1", /remove it/],
    ["enable-modsecurity", "true", /firewall/],
    ["enable-owasp-core-rules", "true", /firewall/],
    ["modsecurity-snippet", "SecRuleEngine On", /./],
    ["satisfy", "any", /every check/],
    ["limit-rate", "100", /limit-rps/],
    ["limit-whitelist", "10.0.0.0/8", /every client/],
    ["global-rate-limit", "100", /limit-rps/],
    ["ssl-ciphers", "HIGH", /TLS 1\.2/],
    ["proxy-ssl-protocols", "TLSv1.3", /TLS 1\.2/],
    ["server-snippet", "deny all;", /in the service/],
    ["configuration-snippet", "deny all;", /in the service/],
    ["stream-snippet", "x", /in the service/],
    ["proxy-body-size", "10m", /proxy-request-buffering/],
    ["whitelist-source-ranges", "10.0.0.0/8", /allowlist-source-range/],
  ])("%s would provide no protection, so it is rejected", (name, value, fix) => {
    expect(refused(nginx({ [name]: value }))).toEqual([expect.stringMatching(fix)]);
    expect(warned(nginx({ [name]: value }))).toEqual([]);
  });

  it.each([
    {
      "allowlist-source-range": "10.0.0.0/8",
      "limit-rps": "5",
      "auth-tls-secret": "apps/ca",
      "proxy-read-timeout": "60",
    },
    { "proxy-body-size": "10m", "proxy-request-buffering": "on" },
    { "proxy-body-size": "0", "enable-modsecurity": "false", satisfy: "all", "preserve-trailing-slash": "true" },
  ])("%j matches Traefik's behavior", (annotations) => {
    expect([...refused(nginx(annotations)), ...warned(nginx(annotations))]).toEqual([]);
  });

  it("warns about the rest, but not about annotations for other tools", () => {
    const key = "quorum:services.a.ingress.annotations.nginx.ingress.kubernetes.io";
    expect(
      warned({ ...nginx({ "mirror-target": "http://b", "proxy-red-timeout": "5" }), "example.com/owner": "x" }),
    ).toEqual([
      `${key}/mirror-target has no effect, as the stack's Traefik ignores it; remove it`,
      `${key}/proxy-red-timeout has no effect, as the stack's Traefik ignores it; did you mean proxy-read-timeout?`,
    ]);
  });

  it("warns that custom headers disable the route", () => {
    expect(warned(nginx({ "custom-headers": "apps/headers" }))).toEqual([expect.stringContaining("answer 503")]);
  });

  it("are all of those on an HTTPRoute, including Traefik's own", () => {
    const annotations = nginx({ "allowlist-source-range": "10.0.0.0/8", "proxy-read-timeout": "60" });
    expect(refused(annotations, "HTTPRoute")).toEqual(["allowlist-source-range: use api: Ingress"]);
    expect(warned(annotations, "HTTPRoute")).toEqual([expect.stringContaining("proxy-read-timeout has no effect")]);
    expect(refused({ "traefik.ingress.kubernetes.io/router.middlewares": "apps-auth@kubernetescrd" })).toHaveLength(1);
  });
});

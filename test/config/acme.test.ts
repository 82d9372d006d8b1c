import { expect, test } from "vitest";
import { parseConfig } from "../../src/config/parse.ts";
import { merge } from "../../src/plan/objects/index.ts";
import { type Sections, stackSections } from "../support/stack-sections.ts";

const parsed = (more: Record<string, unknown>) => parseConfig(merge(stackSections("rented"), more) as Sections);
const withDns = (more: object) => ({
  ingress: { acme: { dns: { provider: "cloudflare", token: "unset:token", zones: ["example.com"], ...more } } },
});

test("the names of the zones are proven by DNS, and all others over HTTP", () => {
  const { charts } = parsed({ ...withDns({}), services: { svca: { ingress: { hostname: "*.pay.example.com" } } } });
  const apiTokenSecretRef = { name: "quorum-dns-token", key: "token" };
  expect(charts["cert-manager"]?.objects?.[0]?.["spec"]).toMatchObject({
    acme: {
      solvers: [
        { http01: {} },
        { selector: { dnsZones: ["example.com"] }, dns01: { cloudflare: { apiTokenSecretRef } } },
      ],
    },
  });
});

test.each([
  [{ ingress: { acme: { email: "ops" } } }, /acme.email is "ops".*an email address/],
  [{ platform: "shared" }, /acme is set.*platform is shared/],
  [{ ingress: { controller: "istio" } }, /acme is set.*HTTP-01/],
  [{ charts: { "cert-manager": { chart: "vendor/chart" } } }, /installs cert-manager too/],
  [
    { services: { svca: { ingress: { hostname: "*.example.com" } } } },
    /svca.ingress.tls.issuer .*cannot prove \*.example.com/,
  ],
  [withDns({ provider: "hetzner" }), /provider is "hetzner".*one of cloudflare, route53/],
  [withDns({ zones: [] }), /dns.zones .*one zone or more/],
  [withDns({ provider: "route53" }), /dns.settings lacks accessKeyID and region, which route53 needs/],
  [withDns({ settings: { email: "a" } }), /settings.email is set.*cloudflare has no settings/],
  [withDns({ wildcards: ["preview.example.com"] }), /wildcards.*with \*. as prefix/],
  [withDns({ wildcards: ["*.example.net"] }), /wildcards has \*.example.net, which is not in example.com/],
  [{ ingress: { controller: "existing" } }, /hostPorts is true.*controller is existing/],
  [{ ingress: { expose: { address: "192.0.2.80" } } }, /hostPorts is true.*address is for a load balancer/],
  [{ controlPlane: { install: false, securityUpdates: true } }, /securityUpdates is true.*only install uses it/],
  [{ controlPlane: { install: false, binaries: "vendor" } }, /binaries is "vendor".*only install uses it/],
])("%j cannot work, and is rejected", (more, message) => {
  expect(() => parsed(more)).toThrow(message);
});

test("with a mirror, cert-manager starts its solvers from there", () => {
  const { charts } = parsed({ images: { mirror: "mirror.example.com" } });
  expect(charts["cert-manager"]?.values).toMatchObject({
    acmesolver: { image: { repository: "mirror.example.com/jetstack/cert-manager-acmesolver" } },
  });
});

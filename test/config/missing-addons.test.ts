import { expect, test } from "vitest";
import { missingAddonWarnings } from "../../src/config/missing-addons.ts";
import { parseConfig } from "../../src/config/parse.ts";
import type { ManifestSource } from "../../src/plan/calls/index.ts";
import { stackSections } from "../support/stack-sections.ts";

const rented = stackSections("rented");
const withIngress = (more: object) => parseConfig({ ...rented, ingress: { ...rented["ingress"], ...more } });

test("Pulumi.prod.yaml installs all that it uses", () => {
  expect(missingAddonWarnings(parseConfig(rented))).toEqual([]);
});

test("its earlier version is valid, and each thing that its new cluster lacks is named", () => {
  expect(missingAddonWarnings(parseConfig(stackSections("prod")))).toEqual([
    expect.stringMatching(/metricsdemo.expose .* a load balancer .*expose: \{ hostPorts: \[PORT\] \}/),
    expect.stringMatching(/svca.ingress .* class nginx .*traefik/),
    expect.stringMatching(/svca.ingress.tls.issuer .* letsencrypt .*acme.email/),
    expect.stringMatching(/mesh.mode existing .* install$/),
  ]);
});

test("Traefik needs host ports or a load balancer", () => {
  const config = withIngress({ expose: {} });
  expect(missingAddonWarnings(config)).toEqual([
    expect.stringMatching(/^quorum:ingress.controller .* a load balancer/),
  ]);
  expect(missingAddonWarnings({ ...config, loadBalancer: { addresses: ["192.0.2.200"], values: {} } })).toEqual([]);
  expect(missingAddonWarnings({ ...config, controlPlane: { mode: "existing" } })).toEqual([]);
});

test("an issuer is the stack's own, or one of its manifests", () => {
  const config = withIngress({ acme: { email: "ops@example.com", issuer: "staging" } });
  expect(missingAddonWarnings(config)).toEqual([expect.stringContaining("the stack's own is staging")]);
  const rest = [{ apiVersion: "cert-manager.io/v1", kind: "ClusterIssuer", metadata: { name: "letsencrypt" } }];
  const additions = { issuer: { objects: { first: [], rest } } as unknown as ManifestSource };
  expect(missingAddonWarnings({ ...config, additions })).toEqual([]);
});

test("Pulumi.prod.yaml is not deployed with the placeholder of PostgreSQL's digest", () => {
  expect(() => parseConfig(rented, { complete: true })).toThrow(
    /services.db.image has a digest of all zeros.*quorum pull/,
  );
});

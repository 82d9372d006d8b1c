import { beforeEach, expect, test } from "vitest";
import { stackLabel } from "../../../components/platform/stack-labels.ts";
import { waitForCertificates } from "../../../src/operations/deploy/certificates.ts";
import { parseConfig } from "../../../src/config/parse.ts";
import { fakeClient } from "../../support/fake-api/client.ts";
import { items, ok, pluralOf } from "../../support/fake-api/requests.ts";
import { merge } from "../../../src/plan/objects/index.ts";
import { type Sections, stackSections } from "../../support/stack-sections.ts";
import { shortenPauses } from "../../support/short-pauses.ts";

beforeEach(shortenPauses);

const config = parseConfig(stackSections("rented"));
const condition = (status: string, message = "") => ({ conditions: [{ type: "Ready", status, message }] });
const certificate = (name: string, status = "True") => ({
  kind: "Certificate",
  metadata: { name },
  spec: { dnsNames: [`${name}.example.com`] },
  status: condition(status, "not issued"),
});

const listed = (objects: readonly { kind: string }[], resource: string) =>
  items(objects.filter(({ kind }) => pluralOf(kind) === resource));

/** @param manager the field manager that has applied the stack */
function wait(more: { kind: string }[] = [], manager = "quorum") {
  const objects = [certificate("grafana"), certificate("metricsdemo"), ...more];
  const managedFields = [{ manager, operation: "Apply" }];
  const metadata = { name: "allow-dns", labels: { [stackLabel]: "prod" }, managedFields };
  const kubectl = fakeClient(({ verb, resource }) =>
    verb === "get" ? ok({ kind: "NetworkPolicy", metadata }) : listed(objects, resource),
  );
  return waitForCertificates(kubectl, config, "prod", 0, () => undefined);
}

test("it succeeds only if every hostname has a certificate", async () => {
  await wait([certificate("pay")]);
  await expect(wait()).rejects.toThrow(/:\n {2}pay.example.com: cert-manager has not requested one$/);
});

test("it requires none after a handover, as up has not applied the hostnames", async () => {
  await expect(wait([], "kustomize-controller")).resolves.toBeUndefined();
});

test("the reason is that of the challenge, else of the issuer, else of the certificate", async () => {
  const pending = certificate("pay", "False");
  const challenge = { kind: "Challenge", spec: { dnsName: "pay.example.com" }, status: { reason: "no such host" } };
  const issuer = {
    kind: "ClusterIssuer",
    metadata: { name: "letsencrypt" },
    spec: {},
    status: condition("False", "invalid contact"),
  };
  await expect(wait([pending, challenge])).rejects.toThrow("pay.example.com: no such host");
  await expect(wait([pending, issuer])).rejects.toThrow("pay.example.com: invalid contact");
  await expect(wait([pending])).rejects.toThrow("pay.example.com: not issued");
});

test("after a new certificate, it outlasts the two seconds for which Traefik delays a reload", async () => {
  let reads = 0;
  let isServed = false;
  const kubectl = fakeClient(({ resource }) => {
    if (resource !== "certificates") return undefined;
    const isIssued = ++reads > 1;
    if (isIssued) setTimeout(() => (isServed = true), 2000);
    return items([certificate("grafana"), certificate("metricsdemo"), certificate("pay", isIssued ? "True" : "False")]);
  });
  await waitForCertificates(kubectl, config, "prod", 600, () => undefined);
  expect(isServed).toBe(true);
});

test("a wildcard's failed DNS challenge is tried again once, and its reason names the token", async () => {
  const dns = {
    provider: "cloudflare",
    token: "unset:token",
    zones: ["example.com"],
    wildcards: ["*.preview.example.com"],
  };
  const withDns = parseConfig(merge(stackSections("rented"), { ingress: { acme: { dns } } }) as Sections);
  const challenge = {
    kind: "Challenge",
    metadata: { name: "preview", namespace: "ingress" },
    spec: { type: "DNS-01", dnsName: "preview.example.com", wildcard: true },
    status: { reason: "invalid token" },
  };
  const objects = [...["grafana", "metricsdemo", "pay"].map((name) => certificate(name)), challenge];
  const patched: string[] = [];
  const kubectl = fakeClient(({ verb, resource }) => {
    if (verb === "patch") patched.push(resource);
    return verb === "patch" ? ok(challenge) : verb === "list" ? listed(objects, resource) : undefined;
  });
  await expect(waitForCertificates(kubectl, withDns, "prod", 0, () => undefined)).rejects.toThrow(
    /The token .* quorum:ingress.acme.dns .*\n {2}\*.preview.example.com: invalid token$/,
  );
  expect(patched).toEqual(["challenges"]);
});

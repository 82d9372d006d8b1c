import { expect, it, onTestFinished, vi } from "vitest";
import { parseConfig } from "../../src/config/parse.ts";
import { checkNewCertificates } from "../../src/operations/secrets/check-certificates.ts";
import { acmeHostnames, redirectedHostnames } from "../../src/plan/ingress/index.ts";
import { mapValues } from "../../src/plan/util/index.ts";
import { ownCertificate } from "../support/own-certificate.ts";
import { objectsOf, runProgram } from "../support/run-program.ts";
import type { Sections } from "../support/stack-sections.ts";

const stack = (routes: Record<string, object>): Record<string, unknown> => ({
  edition: 4,
  controlPlane: { mode: "existing", context: "test" },
  images: { registry: "registry.example.com", digests: "allowed" },
  monitoring: { alertmanager: { unattended: true } },
  ingress: { controller: "traefik" },
  services: mapValues(routes, (ingress) => ({ image: "nginx:1.29", ingress })),
});
const redirect = {
  tls: { issuer: "letsencrypt" },
  annotations: { "nginx.ingress.kubernetes.io/from-to-www-redirect": "true" },
};
const routes = {
  one: { ...redirect, hostname: "a.example" },
  both: { ...redirect, hostname: ["www.b.example", "b.example"] },
};
const own = ownCertificate("c.example");
const withCertificate = (certificate: string) => ({ web: { hostname: "c.example", tls: { certificate } } });
const objects = objectsOf(await runProgram(stack({ ...routes, ...withCertificate(own.pem) }) as Sections));
const find = (kind: string, name: string) => objects.find((item) => item.kind === kind && item.metadata.name === name);

it("a redirected name has a certificate and no rule, in both spellings", () => {
  expect(find("Ingress", "one")?.["spec"]).toMatchObject({
    rules: [{ host: "a.example" }],
    tls: [
      { hosts: ["a.example"], secretName: "one-tls" },
      { hosts: ["www.a.example"], secretName: "one.redirect-tls" },
    ],
  });
  expect(find("Ingress", "both")?.["spec"]).toMatchObject({
    rules: [{ host: "www.b.example" }],
    tls: [{ hosts: ["www.b.example", "b.example"] }],
  });
  const config = parseConfig({ ...stack(routes), ingress: { controller: "traefik", acme: {} } });
  expect(acmeHostnames(config)).toContain("www.a.example");
});

it("a name that another service has keeps its rule", () => {
  const config = parseConfig(stack({ ...routes, api: { hostname: "b.example", path: "/api" } }));
  expect(redirectedHostnames("both", config)).toEqual([]);
});

it("an own certificate becomes the Secret of the Ingress", () => {
  expect(find("Secret", "web-certificate")).toMatchObject({
    type: "kubernetes.io/tls",
    data: { "tls.crt": btoa(own.cert), "tls.key": btoa(own.key) },
  });
  expect(find("Ingress", "web")?.["spec"]).toMatchObject({ tls: [{ secretName: "web-certificate" }] });
});

function set(value: string): void {
  const key = "services.web.ingress.tls.certificate";
  checkNewCertificates(
    [{ key, path: key.split("."), form: "unset", value }],
    parseConfig(stack(withCertificate(value))),
  );
}

it.each([
  ["has no private key", own.cert],
  ["has no certificate", own.key],
  ["does not match", own.cert + ownCertificate("c.example").key],
  ["is for d.example, and not for c.example", ownCertificate("d.example").pem],
])("a value that %s is refused", (message, value) => {
  expect(() => set(value)).toThrow(message);
  expect(() => set(value)).not.toThrow("BEGIN");
});

it("an expired certificate cannot be set, but blocks no deployment", () => {
  set((own.key + own.cert).replaceAll("\n", "\r\n"));
  vi.setSystemTime(Date.now() + 100 * 86_400_000);
  onTestFinished(() => void vi.useRealTimers());
  expect(() => set(own.pem)).toThrow("expired on");
  expect(() => parseConfig(stack(withCertificate(own.pem)))).not.toThrow();
});

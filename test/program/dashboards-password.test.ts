import { expect, test } from "vitest";
import { parseConfig } from "../../src/config/parse.ts";
import { previewShop, shopSections } from "../support/shop-stack.ts";

const address = { hostname: "dashboards.example.com", tls: { secretName: "dashboards-tls" } };
const basicAuth = { admin: "password-of-the-test" };
const sections = (own: object, ingress: object = { className: "nginx", annotations: "nginx" }, more = {}) => ({
  ...{ edition: 6, ingress },
  monitoring: { dashboards: { enabled: true, ingress: own }, ...more },
});
const signIn = { issuerUrl: "https://id.example.com", clientId: "quorum", clientSecret: "secret" };

test.each([{}, { signIn }])(
  "the Ingress of the dashboards asks for the password, and needs no proxy: %j",
  async (more) => {
    const objects = (await previewShop(sections({ ...address, basicAuth }, undefined, more))).objects.map(
      ({ object }) => object,
    );
    expect(objects.filter(({ kind }) => kind === "Ingress")).toMatchObject([
      {
        metadata: {
          name: "dashboards",
          annotations: { "nginx.ingress.kubernetes.io/auth-secret": "dashboards.basic-auth" },
        },
      },
    ]);
    expect(objects.map(({ metadata }) => metadata.name).join()).not.toContain("sign-in,");
    expect(JSON.stringify(objects)).not.toContain(basicAuth.admin);
  },
);

test.each([
  [address, undefined, "set quorum:monitoring.dashboards.ingress.basicAuth or quorum:monitoring.signIn"],
  [{ ...address, basicAuth }, { className: "alb" }, "basicAuth is set, but an Ingress needs annotations for it"],
  [{ ...address, basicAuth: {} }, undefined, "basicAuth is empty"],
  [{ hostname: address.hostname, basicAuth }, undefined, "ingress.tls is missing"],
])("%j is refused with the controller %j", (own, ingress, text) => {
  expect(() => parseConfig(shopSections(sections(own, ingress)))).toThrow(text);
});

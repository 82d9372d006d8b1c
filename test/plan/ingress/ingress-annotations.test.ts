import { expect, it } from "vitest";
import { annotationProblems } from "../../../src/plan/ingress/ingress-annotations.ts";
import type { IngressSettings } from "../../../src/plan/ingress/ingress.ts";

const nginx = "nginx.ingress.kubernetes.io";
const output = (ingress: Partial<IngressSettings>, protocol?: string) =>
  annotationProblems(
    "quorum:services.shop",
    { protocol, ingress: { hostname: "shop.example.com", path: "/", api: "Ingress", ...ingress } },
    false,
  ).map(({ key, text }) => `${key.replace("quorum:services.shop.ingress.annotations.", "")} ${text}`);

it("an annotation that the stack sets itself is rejected with the equivalent key", () => {
  const annotations = {
    [`${nginx}/proxy-body-size`]: "50m",
    [`${nginx}/rewrite-target`]: "/$1",
    [`${nginx}/auth-type`]: "basic",
    [`${nginx}/backend-protocol`]: "HTTPS",
    "cert-manager.io/cluster-issuer": "letsencrypt",
  };
  // The user can set any annotation that the stack does not.
  expect(output({ annotations })).toEqual([]);
  const all = { annotations, rewritePath: "/", basicAuth: { anna: "x" }, tls: { issuer: "letsencrypt" } };
  expect(output(all, "grpc")).toEqual([
    `${nginx}/rewrite-target is set, but quorum:services.shop.ingress.rewritePath sets it; remove it`,
    `${nginx}/auth-type is set, but quorum:services.shop.ingress.basicAuth sets it; remove it`,
    `${nginx}/backend-protocol is set, but quorum:services.shop.protocol sets it; remove it`,
    "cert-manager.io/cluster-issuer is set, but quorum:services.shop.ingress.tls.issuer sets it; remove it",
  ]);
  expect(output({ annotations: { "kubernetes.io/ingress.class": "nginx" } })).toEqual([
    "kubernetes.io/ingress.class is set, but quorum:ingress.className sets it; remove it",
  ]);
});

import { expect, it } from "vitest";
import type { ManifestSource } from "../../../src/plan/calls/manifest-source.ts";
import { annotationProblems } from "../../../src/plan/manifests/manifest-annotations.ts";

const ingress = (ingressClassName?: string) => ({
  apiVersion: "networking.k8s.io/v1",
  kind: "Ingress",
  metadata: {
    name: "reports",
    namespace: "apps",
    annotations: { "nginx.ingress.kubernetes.io/satisfy": "any", "nginx.ingress.kubernetes.io/app-root": "/" },
  },
  spec: { ...(ingressClassName !== undefined && { ingressClassName }) },
});
const output = (controller: string, className?: string) => {
  const objects = { first: [], rest: [ingress(className)] };
  const source = { key: "quorum:manifests.reports", namespace: "apps", objects } as unknown as ManifestSource;
  return annotationProblems(source, { controller }).map(({ key, text }) => `${key} ${text}`);
};

it("an Ingress of a manifest that the stack's Traefik would leave unprotected is rejected", () => {
  const problem =
    "quorum:manifests.reports has Ingress apps/reports, whose annotation nginx.ingress.kubernetes.io/satisfy is set, but the stack's Traefik ignores it, so it protects nothing; remove it: each request must pass every check";
  expect(output("traefik")).toEqual([problem]);
  expect(output("traefik", "traefik")).toEqual([problem]);
  expect(output("traefik", "nginx")).toEqual([]);
  expect(output("existing")).toEqual([]);
});

import { expect, it } from "vitest";
import { readRoutes } from "../../../src/engine/diagnosis/routes.ts";
import type { Kubectl } from "../../../src/engine/kubernetes/kubectl.ts";
import type { KubeObject, ObjectIdentity } from "../../../src/engine/runtime/objects.ts";
import { ApiError } from "../../../src/system/kube-api/api-error.ts";
import { ownCertificate } from "../../support/own-certificate.ts";

const metadata = { name: "web", namespace: "apps" };
const ingress = {
  apiVersion: "networking.k8s.io/v1",
  kind: "Ingress",
  metadata,
  spec: { ingressClassName: "nginx", tls: [{ hosts: ["shop.example.com"], secretName: "web" }] },
  status: { loadBalancer: { ingress: [{ ip: "192.0.2.1" }] } },
};
const secretFor = (name: string) => ({
  apiVersion: "v1",
  kind: "Secret",
  metadata,
  data: { "tls.crt": btoa(ownCertificate(name).cert) },
});
const httpRoute = (status: string) => ({
  apiVersion: "gateway.networking.k8s.io/v1",
  kind: "HTTPRoute",
  metadata,
  status: { parents: [{ conditions: [{ type: "Accepted", status, reason: "NotAllowedByListeners" }] }] },
});

it.each<[RegExp, KubeObject, KubeObject[] | "forbidden"]>([
  [/^$/, ingress, [secretFor("*.example.com")]],
  [/^$/, ingress, "forbidden"],
  [/not served: Ingress apps\/web has no address.*class nginx/, { ...ingress, status: {} }, []],
  [/in Secret apps\/web is missing/, ingress, []],
  [/is for example.com, and not for shop.example.com/, ingress, [secretFor("example.com")]],
  [/^$/, httpRoute("True"), []],
  [/rejected by its Gateway \(NotAllowedByListeners\)/, httpRoute("False"), []],
])("the faults of route %# match %s", async (expected, route, secrets) => {
  const get = ([first]: readonly ObjectIdentity[]) => {
    if (first?.kind !== "Secret") return Promise.resolve([route]);
    return secrets === "forbidden" ? Promise.reject(new ApiError({ reason: "Forbidden" })) : Promise.resolve(secrets);
  };
  const [state] = await readRoutes({ get } as Kubectl, [{ ...route, ...metadata, url: "https://shop.example.com" }]);
  expect(state?.faults.join()).toMatch(expected);
});

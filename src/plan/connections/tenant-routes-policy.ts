import { podLabels } from "../calls/index.ts";
import { platformParts } from "../catalog/index.ts";
import { routesLabel } from "../ingress/index.ts";
import type { PlannedPolicy } from "./network-policies.ts";

/** Lets an owner's Traefik connect to the namespaces of tenants, whose own policies name the pods and ports. */
export const tenantRoutesPolicy: PlannedPolicy = {
  place: "ingress",
  name: "allow-tenant-routes",
  why: [platformParts.traefik.key],
  spec: {
    podSelector: { matchLabels: podLabels(platformParts.traefik.pods) },
    policyTypes: ["Egress"],
    egress: [{ to: [{ namespaceSelector: { matchLabels: { [routesLabel]: "true" } } }] }],
  },
};

import { policyEnforcers } from "../../plan/enums/index.ts";
import { choice, dnsName, integer, mapping, text, strings } from "./shapes.ts";

export const policyEnforcer = choice(policyEnforcers)
  .optional()
  .describe(
    "What enforces NetworkPolicies, as some rules depend on it: Cilium, Calico, the Amazon VPC CNI plugin, another one, or nothing. Default: as recorded; see [docs/clusters/platforms.md](docs/clusters/platforms.md).",
  );

/** Pods that serve DNS. */
export const dnsPods = mapping({
  namespace: text("a namespace", "openshift-dns", dnsName, 63).describe("Namespace of the DNS pods."),
  labels: strings("labels of the pods").describe("Labels of the DNS pods."),
  port: integer(1, 65535, 53).default(53).describe("Port of the container, not of the Service."),
});

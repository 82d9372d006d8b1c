import { stringify } from "yaml";
import type { StoredCluster } from "./stored-cluster.ts";

/** The cluster record of a tenant, with the offer that the owner has deployed. */
export function tenantRecord({ objects }: StoredCluster): string {
  const { metadata } = objects.find((object) => object.metadata.name === "quorum-preemptible") ?? {};
  const { "quorum.dev/offer": offer = "" } = metadata?.["annotations"] as Record<string, string>;
  return stringify({ format: 4, offer: JSON.parse(offer) as object });
}

/** A stack on the servers of the cluster `shop`, whose owner has the file `Pulumi.live.yaml`. */
export const staging = {
  extends: "Pulumi.live.yaml",
  platform: "shared",
  controlPlane: { mode: "existing", context: "kubernetes-admin@shop" },
  namespaces: { apps: "staging", monitoring: "staging-monitoring" },
  ingress: null,
};

import type { Offer } from "../../plan/platform/index.ts";

/** The sections with which a new stack uses what the cluster's owner runs. */
export function tenantSections(offer: Offer): Record<string, unknown> {
  return {
    platform: "shared",
    ...(offer.monitoring && { monitoring: { fromOwner: true, alertmanager: { unattended: true } } }),
  };
}

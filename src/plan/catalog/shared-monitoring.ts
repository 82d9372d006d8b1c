import type { offeredMonitoring } from "../../config/schema/offer.ts";
import type { ValueOf } from "../../config/schema/slice.ts";

/** The monitoring that a cluster's owner runs for its tenants. */
export type OfferedMonitoring = ValueOf<typeof offeredMonitoring>;

/** How a stack's monitoring is shared with the other stacks of its cluster. */
export interface SharedMonitoring {
  /** Set for a tenant with `fromOwner`. */
  readonly ofOwner?: OfferedMonitoring | undefined;
  /** Set for an owner. */
  readonly forTenants?: OfferedMonitoring | undefined;
}

/** Label of a tenant's namespace whose Prometheus exchanges series with the owner's. */
export const federatedLabel = "quorum.dev/federated";

/** Label of each series that an owner has from a tenant, with the namespace of that tenant's Prometheus. */
export const tenantSeriesLabel = "quorum_tenant";

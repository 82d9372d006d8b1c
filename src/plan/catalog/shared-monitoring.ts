import type { sharedPages } from "../enums/index.ts";

/** The monitoring that a cluster's owner runs for its tenants. The schema of the offer describes each key. */
export interface OfferedMonitoring {
  readonly namespace: string;
  readonly metrics?: boolean | undefined;
  readonly logs?: { readonly store: "victoriaLogs" | "loki" } | undefined;
  readonly issuer?: string | undefined;
  readonly pages: readonly {
    readonly name: (typeof sharedPages)[number];
    readonly url?: string | undefined;
    readonly tls?: boolean | undefined;
  }[];
}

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

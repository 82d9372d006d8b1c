import type { WatchedDatabase, WatchedSite } from "../../plan/catalog/index.ts";
import type { ForwardTarget } from "../../plan/urls/index.ts";
import type { PartEndpoint } from "../../program/cluster/part-connection.ts";
import type { DatabaseClaim } from "../../plan/workloads/index.ts";
import type { TraefikAddress } from "../../engine/diagnosis/redirect-loops.ts";
import type { Member } from "../pods/live-app.ts";
import type { LogStore } from "../pods/stored-logs.ts";
import type { PublicRoute } from "../../engine/diagnosis/routes.ts";

/** Raise it if a field of `Outline` changes, or a required one is added. An outline of another format is ignored. */
export const outlineFormat = 1;

/** What `status`, `logs`, `exec`, `open` and `history` need of a stack's plan. A release stores it, so it has no value of a variable. */
export interface Outline {
  readonly format: typeof outlineFormat;
  readonly members: readonly OutlinedMember[];
  readonly namespaces: readonly StackNamespace[];
  readonly appsNamespace: string;
  /** The last directory of the repositories of the stack's builds. */
  readonly imageDirectory: string;
  /** Whether the stack has `platform: shared`. */
  readonly isShared: boolean;
  readonly hasOwnHosts: boolean;
  readonly forwardTargets: readonly ForwardTarget[];
  /** Set if a Traefik of quorum serves the stack: its own, or that of the cluster's owner. */
  readonly traefik?: (TraefikAddress & { readonly isOwn: boolean }) | undefined;
  readonly prometheus?: PartEndpoint | undefined;
  readonly logStore?: (PartEndpoint & { readonly store: LogStore }) | undefined;
}

export interface StackNamespace {
  readonly name: string;
  /** Its key in `quorum:namespaces`; undefined for the namespace of manifests or a chart. */
  readonly role?: string;
}

export interface OutlinedMember extends Member {
  /** Whether it is a job with a schedule. */
  readonly isScheduled: boolean;
  /** Whether a variable has an address that is not in its `calls`. */
  readonly hasUnknownAddress: boolean;
  /** The warnings about services that it refers to, but may not call. */
  readonly warnings: readonly string[];
  /** A regular expression for the names of the claims of each volume. */
  readonly claims: readonly string[];
  /** The requests of the blackbox exporter to this service. */
  readonly requests?: readonly Pick<WatchedSite["requests"][number], "check" | "url">[] | undefined;
  /** Set if it is a service with a hostname. */
  readonly route?: PublicRoute | undefined;
  /** Set if an exporter watches this service as a database. */
  readonly database?: { readonly engine: WatchedDatabase["engine"]; readonly port: number } | undefined;
  /** The number of pods of each workload of this service that has no autoscaler, by its name. */
  readonly replicas?: Readonly<Record<string, number>> | undefined;
  /** The backups of this service's claims. */
  readonly backups?: readonly OutlinedBackup[] | undefined;
  /** The claims of the databases of this migration. */
  readonly migrates?: readonly DatabaseClaim[] | undefined;
  /** Set if the latest release does not have it, so that nothing is wrong if it does not run. */
  readonly isOptional?: boolean;
}

export interface OutlinedBackup {
  readonly volume: string;
  readonly claim: string;
  readonly cronJob: string;
  readonly isDatabase: boolean;
}

/** Adds what may run although the latest release does not have it: the rest of an earlier release, or a service that `dev` has deployed. */
export function withOthers(latest: Outline, other: Outline): Outline {
  const union = <Item>(own: readonly Item[], more: readonly Item[], keyOf: (item: Item) => string): Item[] => {
    const known = new Set(own.map(keyOf));
    return [...own, ...more.filter((item) => !known.has(keyOf(item)))];
  };
  const optional = other.members.map((member): OutlinedMember => ({ ...member, isOptional: true, warnings: [] }));
  return {
    ...latest,
    members: union(latest.members, optional, ({ kind, namespace, name }) => `${kind}/${namespace}/${name}`),
    namespaces: union(latest.namespaces, other.namespaces, ({ name }) => name),
    forwardTargets: union(latest.forwardTargets, other.forwardTargets, ({ name }) => name),
  };
}

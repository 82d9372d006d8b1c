import type { ChartObject } from "./chart.ts";
import { groupOf } from "./kinds.ts";

/** The API group of CloudNativePG. */
export const postgresGroup = "postgresql.cnpg.io";
/** The operator gives each pod, Job and claim this label, with the name of its Cluster. */
export const postgresClusterLabel = "cnpg.io/cluster";

/** Whether an object is a Cluster of CloudNativePG. Other operators have a kind of that name too. */
export const isPostgresCluster = ({ apiVersion, kind }: Pick<ChartObject, "apiVersion" | "kind">): boolean =>
  kind === "Cluster" && groupOf(apiVersion) === postgresGroup;

interface ClusterSpec {
  readonly instances?: number;
  readonly postgresql?: { readonly synchronous?: { readonly number?: number; readonly dataDurability?: string } };
}

/** The number of instances that a Cluster should have, and the number without which no transaction commits. */
export function instancesOf({ metadata, spec }: ChartObject): { readonly desired: number; readonly needed: number } {
  if (metadata.annotations?.["cnpg.io/hibernation"] === "on") return { desired: 0, needed: 0 };
  const { instances = 1, postgresql } = (spec ?? {}) as ClusterSpec;
  const { number = 0, dataDurability = "required" } = postgresql?.synchronous ?? {};
  return { desired: instances, needed: Math.min(instances, 1 + (dataDurability === "required" ? number : 0)) };
}

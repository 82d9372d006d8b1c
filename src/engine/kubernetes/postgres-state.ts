import { instancesOf } from "../../plan/objects/index.ts";
import type { KubeObject } from "../runtime/objects.ts";

interface ClusterStatus {
  readonly phase?: string;
  readonly phaseReason?: string;
  readonly currentPrimary?: string;
  readonly targetPrimary?: string;
  readonly instancesStatus?: { readonly healthy?: readonly string[] };
}

/** What the operator reports of a Cluster of CloudNativePG. */
export interface PostgresState {
  /** The names of the instances that are ready. */
  readonly ready: readonly string[];
  /** Undefined until the first instance has started. */
  readonly primary: string | undefined;
  /** Whether transactions commit. That does not need every instance. */
  readonly takesWrites: boolean;
  /** How many instances are ready, and what the operator is doing. */
  readonly text: string;
}

/** @param isReady whether an instance's pod is ready. An operator that is down still reports the last state that it saw. */
export function postgresStateOf(cluster: KubeObject, isReady: (pod: string) => boolean = () => true): PostgresState {
  const status = (cluster["status"] ?? {}) as ClusterStatus;
  const { phase = "the operator has not processed it yet", phaseReason, currentPrimary: primary } = status;
  const reported = status.instancesStatus?.healthy ?? [];
  const ready = reported.filter(isReady);
  const { desired, needed } = instancesOf(cluster);
  const hasPrimary = primary !== undefined && primary === status.targetPrimary && ready.includes(primary);
  const doing =
    ready.length < reported.length ? "the operator has not noticed yet" : [phase, phaseReason ?? []].flat().join(": ");
  return {
    ready,
    primary,
    takesWrites: hasPrimary && ready.length >= needed,
    text: `${ready.length} of ${desired} instances ready (${doing})`,
  };
}

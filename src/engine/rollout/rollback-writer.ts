import type { GoodState } from "../kubernetes/last-good.ts";
import type { KubeObject } from "../runtime/objects.ts";

/** The writes of an automatic rollback. Each engine makes them so that its next run sees them, and deploys its change again. */
export interface RollbackWriter {
  /** Restores a workload's template, and the content of its files that have changed since. */
  revert(workload: KubeObject, state: GoodState): Promise<void>;
  /** Makes the cluster's objects equal to these of an earlier release. */
  apply(objects: readonly KubeObject[]): Promise<void>;
  /** Deletes live objects that the failed release has added. @returns those that must stay */
  remove(objects: readonly KubeObject[]): Promise<readonly KubeObject[]>;
}

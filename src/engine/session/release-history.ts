import type { KubeObject } from "../runtime/objects.ts";
import type { PulumiConfig } from "../stack-file/read-stack.ts";

/**
 * The workloads that were changed and have not worked since, by key. Each has the status with which its first page answered before that
 * change, or null if it gave no good answer.
 */
export type Unproven = Readonly<Record<string, number | null>>;

/** What a run must know of the releases before it. */
export interface ReleaseHistory {
  /** Undefined if an earlier quorum has left a release undone, which may have changed any workload. */
  readonly unproven: Unproven | undefined;
  /** The `stillDown` of the latest release. */
  readonly stillDown: readonly string[];
  /** How the app differs from the release that serves after a failed one. @default in nothing */
  readonly exceptions?: readonly string[] | undefined;
  /** Whether a workload that is down is so by itself, or by a release that has ended, and not by a change that a run could still undo. */
  readonly isBlameless: (workload: KubeObject) => boolean;
  /** Whether a workload runs a build that the release which served last does not have, as after `dev`. */
  readonly isUnreleased: (workload: KubeObject) => boolean;
  /** Whether the run may give a workload a secret that no deployed release had. Restoring its settings then proves nothing. */
  readonly hasNewSecret: (workload: KubeObject) => boolean;
  /** Whether the run deploys the app of a release, and not that of a checkout. */
  readonly restores: boolean;
  /** Whether the run must bring back every workload, as after work on hosts. */
  readonly needsAll: boolean;
  /** Whether the run follows a database's new password. Clients with the old one may then fail, and no rollback would help them. */
  readonly followsPassword?: boolean;
  /** Undefined if there is no release to which a failed run can return. */
  readonly served: ServedRelease | undefined;
}

/** Whether the run is an operation on hosts, which deploys what the cluster already runs. */
export const isWorkOnHosts = ({ needsAll, restores }: Pick<ReleaseHistory, "needsAll" | "restores">): boolean =>
  needsAll && restores;

export interface ServedRelease {
  /** The values with which the program declares its objects. @throws if it cannot be restored */
  readonly config: () => Promise<PulumiConfig>;
  /** The names of the services and jobs of this release, of all later ones, and of the run. */
  readonly members: ReadonlySet<string>;
  /** When the next release was stored, by the cluster's clock; undefined if the run is that one. */
  readonly until: string | undefined;
}

/** What a rollout has left in the cluster so far. */
export interface RolloutRecord {
  readonly unproven: Unproven;
  /** Set once a failed run has returned to the release that served: the services and jobs that have not, and all differences in words. */
  readonly returned: { readonly held: ReadonlySet<string>; readonly exceptions: readonly string[] } | undefined;
  /** Set once a run has written all its objects: the workloads that were down before, and did not recover, by key. */
  readonly stillDown: ReadonlyMap<string, KubeObject> | undefined;
  /** The keys of the workloads that had no working pod before the run, for which no unfinished run is to blame. */
  readonly downBefore: readonly string[];
}

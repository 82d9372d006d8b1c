import type { DeletionSummary } from "./inventory/delete-data.ts";
import type { Kubectl } from "./kubernetes/kubectl.ts";
import type { ObjectChange } from "./planner/changes.ts";
import type { Session } from "./session/session.ts";
import type { RolloutRecord } from "./session/release-history.ts";

/** Stack outputs that are safe to show to users. */
export type Outputs = Readonly<Record<string, unknown>>;

/** Numbers of Kubernetes objects. */
export interface Counts {
  readonly created: number;
  readonly changed: number;
  readonly deleted: number;
  readonly unchanged: number;
}

/** Deploys one stack. The direct engine and the Pulumi CLI implement it, and both enforce the policy. */
export interface Engine {
  /** `isPartial` is whether it has left out workloads, although quorum has given it no targets. */
  up(
    options: UpOptions,
  ): Promise<{ readonly outputs: Outputs; readonly summary?: Counts | undefined; readonly isPartial?: boolean }>;
  /** The outputs of the last `up`; empty if there was none. */
  outputs(showsSecrets: boolean): Promise<Outputs>;
  /**
   * Prints what `up` would change. With `json`, returns that as a document, unless the engine has printed its own.
   *
   * @param expectsNoChange compares with the cluster and not with a state, and fails if anything would change
   */
  preview(json: boolean, expectsNoChange?: boolean): Promise<object | undefined>;
  /**
   * Deletes the stack's objects, except for protected and retained ones.
   *
   * @param withData makes it delete the stack's retained data too, and replaces the session's prompt
   */
  down(guard?: RemovalGuard, withData?: ConfirmDeletion): Promise<void>;
}

/** Shows what a `down` with data deletes and what remains, and throws unless the user agrees. */
export type ConfirmDeletion = (summary: DeletionSummary) => Promise<void>;

/** Throws to stop a `down` before it deletes anything. It gets a client if the deletion needs the cluster, which must then answer. */
export type RemovalGuard = (kubectl: Kubectl | undefined) => Promise<void>;

/** What an `up` deploys. */
export interface Rollout {
  /** References of the images that the stack builds; undefined until Pulumi has built them. */
  readonly images: readonly string[] | undefined;
  /** The label `app` of each object that changes. */
  readonly changed: readonly string[];
  /** It stays up to date until the run has ended. Undefined if the engine has compared no workload. */
  readonly record?: RolloutRecord | undefined;
}

/** The plan of an `up` that has passed its checks, holds the stack's Lease, and has changed no object yet. */
export interface PlannedRollout {
  readonly kubectl: Kubectl;
  readonly changes: readonly ObjectChange[];
  /** Returns a hash of the files and settings of one of the stack's builds. It is set if Pulumi has yet to build the images. */
  readonly contextHash?: (build: string) => string | undefined;
}

export interface UpOptions extends Pick<Session, "applied" | "ready" | "beforeWrite" | "onRollout" | "history"> {
  /** Copies the workloads' images to their registry. An engine that finds nothing to change need not call it. */
  readonly mirrorImages: () => Promise<void>;
  /** Called after the engine's checks, before it changes a host; not with targets, which change no host. */
  readonly beforeHostSteps: () => Promise<void>;
  /** Whether the stack is probably up to date, so that comparing it first saves time. @default false */
  readonly expectsNoChange?: boolean;
  /** Whether its host steps finish an operation on hosts, so that a refusal of the objects must not stop them. @default false */
  readonly repairsHosts?: boolean;
}

import type { HostStepResult } from "./hosts/host-step.ts";
import type { ImageResult } from "./images/image.ts";
import type { DataLoss } from "./inventory/data-loss.ts";
import type { DeletionSummary } from "./inventory/delete-data.ts";
import type { StackHome } from "./inventory/stack-home.ts";
import type { Kubectl, KubectlTarget } from "./kubernetes/kubectl.ts";
import type { ChangePlan } from "./planner/changes.ts";
import type { NotReadyError } from "./rollout/not-ready.ts";
import type { DesiredObject, KubeObject } from "./runtime/objects.ts";
import type { ReleaseHistory, RolloutRecord } from "./session/release-history.ts";

/** Stack outputs that are safe to show to users. */
export type Outputs = Readonly<Record<string, unknown>>;

/** Numbers of Kubernetes objects. */
export interface Counts {
  readonly created: number;
  readonly changed: number;
  readonly deleted: number;
  readonly unchanged: number;
}

/** What a deployment would do. Each engine adds what only it needs later. */
export interface StackPlan {
  /** The program's objects. The digest of an image that is not built yet is unknown. */
  readonly objects: readonly DesiredObject[];
  /** The images that the stack builds, and the host steps that have to run. Both are empty if they are left to Pulumi's run. */
  readonly images: readonly ImageResult[];
  readonly hostSteps: readonly HostStepResult[];
  /** Undefined while there is no cluster, and with a `failure`. */
  readonly cluster: PlannedCluster | undefined;
  /** Why the program could not run, or its objects could not be compared. It is thrown after the checks, whose messages name the fix. */
  readonly failure?: Error | undefined;
  /** The resources of the user's own code that are deleted or replaced. */
  readonly userLosses: readonly DataLoss[];
  /** Whether images, hosts and objects match the program, and are healthy. */
  readonly isSettled: boolean;
  /** Returns a hash of the files and settings of one of the stack's builds. It is set if Pulumi has yet to build the images. */
  readonly contextHash?: (build: string) => string | undefined;
}

/** A stack in its cluster, compared with the program. */
export interface PlannedCluster {
  readonly access: KubectlTarget;
  readonly kubectl: Kubectl;
  readonly home: StackHome;
  readonly plan: ChangePlan;
}

export interface PreviewOptions {
  readonly json: boolean;
  /** Compares with the cluster and not with a state, and fails if anything would change. */
  readonly expectsNoChange: boolean;
}

/** An engine's part of the phases of a deployment, in the order in which they call it. It decides nothing by a policy, a release or a prompt. */
export interface Deployer<Plan extends StackPlan = StackPlan> {
  /** Runs the program without building an image, and compares hosts and objects. Changes neither. */
  plan(preview?: PreviewOptions): Promise<Plan>;
  /** Prints the plan of a preview. With `json`, returns it as a document, unless the engine has printed its own. */
  show(plan: Plan, preview: PreviewOptions): Promise<object | undefined>;
  /** Builds the images, and pushes those for a registry outside the cluster. */
  buildImages?(plan: Plan): Promise<Plan>;
  /** Runs the pending host steps, and gives the objects the values that only those and the builds have brought. */
  runHostSteps?(plan: Plan): Promise<Plan>;
  /** Compares the objects with the cluster as it is now. */
  compare(plan: Plan): Promise<Plan>;
  /** Says what the write changes, unless that does it itself. */
  printChanges?(plan: Plan): void;
  /** Pushes the images for the cluster's own registry. */
  pushImages?(plan: Plan): Promise<Plan>;
  /** Writes the objects, waits for them, and rolls back what has failed. */
  write(plan: Plan, options: WriteOptions): Promise<Written>;
}

/** Deploys and deletes one stack. The direct engine and the Pulumi CLI implement it. */
export interface Engine<Plan extends StackPlan = StackPlan> extends Deployer<Plan>, Partial<AsyncDisposable> {
  /** The outputs of the last `up`; empty if there was none. */
  outputs(showsSecrets: boolean): Promise<Outputs>;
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

export interface WriteOptions {
  /** @default the stack has no release */
  readonly history?: ReleaseHistory | undefined;
  /** The migrations of earlier deployments that had not ended when this one took the Lease. @default none */
  readonly earlierMigrations?: readonly KubeObject[];
  /** Gets the rollout before the first workload changes, and again once Pulumi, which builds while it writes, knows the images. */
  readonly onRollout?: ((rollout: Rollout) => Promise<void>) | undefined;
  /** Gets the outputs once the direct engine has applied all objects, while they become ready. */
  readonly onApplied?: ((outputs: unknown) => Promise<void>) | undefined;
}

/** The result of a write that has left all objects as the program has them. */
export interface Written {
  readonly outputs: Outputs;
  /** Undefined if no objects were compared. */
  readonly summary?: Counts | undefined;
  /** Whether it has left out workloads, although quorum has given it no targets. @default false */
  readonly isPartial?: boolean;
  /** The copies of policies that keep the connections of old pods open. @default none */
  readonly oldConnections?: readonly KubeObject[];
  /** The failure of the changed workloads that were down before, for which nothing is undone. @default none */
  readonly stillDown?: NotReadyError | undefined;
}

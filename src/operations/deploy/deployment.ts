import type { Flags, Run } from "../stack/run.ts";
import type { CheckoutArguments } from "../releases/check-checkout.ts";
import type { Counts, Deployer, Outputs, StackPlan, WriteOptions, Written } from "../../engine/engine.ts";
import type { HostCheck } from "../hosts/host-check.ts";
import type { RebuildArguments } from "../images/choose-rebuilds.ts";
import type { LoginProblem } from "../hosts/reach-hosts.ts";
import type { Session } from "../../engine/session/session.ts";
import type { Addition } from "../records/store.ts";
import type { StartedRelease } from "../releases/record-release.ts";
import type { PrintedLines } from "../../system/output.ts";
import type { FailedRun } from "./failed-run.ts";
import type { Migrations } from "./guard-migrations.ts";
import type { OldPodWatch } from "./killed-pods.ts";

export type DeployArguments = CheckoutArguments & RebuildArguments & Flags<"set-secrets" | "skip-backup" | "verbose">;

/** Where a deployment gets its services, jobs and images. Hosts always come from the stack file. */
export type AppSource =
  /** The stack file, and images that are built from the code beside it. */
  | { readonly from: "checkout" }
  /** The stack file, with the images of a stack or of a JSON file. */
  | { readonly from: "images"; readonly of: string }
  /** An earlier release; by default the one before the release that runs. */
  | { readonly from: "release"; readonly number?: number | undefined }
  /** What the cluster runs, of which only these secrets get new values. */
  | { readonly from: "serving"; readonly secrets: ReadonlyMap<string, string> }
  /** What the cluster runs now. */
  | { readonly from: "running" };

/** Whether the app is new, and not one that the stack has run before. */
export const isNewApp = ({ from }: AppSource): boolean => from === "checkout" || from === "images";

/** A part of a phase. It returns a new run if it changes the stack's configuration, or has a result for later steps. */
export type Step<Input = DeployRun> =
  | ((run: Input, deployment: Deployment) => DeployRun | Promise<DeployRun>)
  | ((run: Input, deployment: Deployment) => void | Promise<void>);

/** What is deployed, and how the caller differs from `up`. deployments.ts has the callers' choices. */
export interface Deployment {
  readonly app: AppSource;
  /** The steps that the caller replaces with another, or leaves out. @default none */
  readonly replaced?: ReadonlyMap<Step<never>, Step<never> | undefined>;
  /** @default false */
  readonly isPreview?: boolean;
  /** Whether the command goes on afterwards, so that this deployment neither verifies the stack nor prints its outputs. @default false */
  readonly isStage?: boolean;
  /** @default true */
  readonly recordsRelease?: boolean;
  /** Whether it ends an operation on hosts, which may restart them, and whose steps no refusal of the objects must stop. @default false */
  readonly repairsHosts?: boolean;
  /** As in `ReleaseHistory`. @default false */
  readonly needsAll?: boolean;
  readonly followsPassword?: boolean;
  /** Whether the images of a stack that is up to date need neither a copy nor a signature. @default only on a terminal */
  readonly expectsNoChange?: boolean;
  /** The jobs whose logs are shown beside those of migrations. @default none */
  readonly followedJobs?: readonly string[];
  /** Whether the URLs of the platform are printed even if nothing has changed. @default false */
  readonly listsAllUrls?: boolean;
  /** @default the stack's own engine */
  readonly openEngine?: (run: Run) => Promise<LoadedRun["deployer"]>;
  /** The caller's own work: once the hosts are checked, before the objects are written, and once they are ready. */
  readonly beforePlan?: ((run: DeployRun) => void | Promise<void>) | undefined;
  readonly beforeWrite?: () => Promise<unknown>;
  readonly beforeVerify?: (run: DeployRun) => Promise<void>;
  readonly onApplied?: WriteOptions["onApplied"];
}

/** A run with the results that only the steps of a deployment read. */
export interface DeployRun extends Run<DeployArguments> {
  /** Set by `deployStack`, which disposes it last, however the run ends. */
  readonly cleanups?: AsyncDisposableStack;
  /** Set by `checkHosts`, unless the stack uses an existing cluster. */
  readonly hosts?: HostCheck;
  /** Set by `skipUnchangedHosts`, if it has tried to log in to each host. */
  readonly loginProblems?: readonly LoginProblem[] | undefined;
  /** Set by `write`. */
  readonly outputs?: Outputs;
  readonly summary?: Counts | undefined;
}

/* The results of the phases, in their order. */

export interface LoadedRun extends DeployRun {
  /** The run before anything was selected by the stack's records. */
  readonly opened: DeployRun;
  readonly deployer: Deployer & Partial<AsyncDisposable>;
}

export interface PlannedRun extends LoadedRun {
  readonly plan: StackPlan;
}

export interface CheckedRun extends PlannedRun {
  readonly printed: PrintedLines;
  /** Asks about the losses that the user has not accepted yet; undefined if no one is asked. */
  readonly confirm: Session["confirm"];
  /** @default false */
  readonly hasChangedHosts?: boolean;
}

export type PreparedRun = CheckedRun & Required<Pick<WriteOptions, "history" | "earlierMigrations">>;

/** Disposing it ends the watch of the old pods. */
export interface WrittenRun
  extends PreparedRun, Pick<Written, "isPartial" | "oldConnections" | "stillDown">, AsyncDisposable {
  /** Undefined if the write has succeeded. */
  readonly failure?: unknown;
  readonly release: StartedRelease | undefined;
  /** The secrets whose namespace did not exist before the write. */
  readonly unsavedSecrets: readonly Addition[] | undefined;
  readonly migrations: Migrations | undefined;
  readonly oldPods: OldPodWatch | undefined;
  /** Lasts until the result is recorded. */
  readonly outages: Disposable;
}

export interface RecordedRun extends WrittenRun {
  /** Set with `stillDown`. The run ends with it, after its checks. */
  readonly end?: FailedRun;
}

import type { Flags, Run } from "../stack/run.ts";
import type { CheckoutArguments } from "../releases/check-checkout.ts";
import type { Counts, Engine, Outputs } from "../../engine/engine.ts";
import type { HostCheck } from "../hosts/host-check.ts";
import type { RebuildArguments } from "../images/choose-rebuilds.ts";
import type { LoginProblem } from "../hosts/reach-hosts.ts";

export type DeployArguments = CheckoutArguments & RebuildArguments & Flags<"set-secrets" | "skip-backup">;

/** Where a deployment gets its services, jobs and images. Hosts always come from the stack file. */
export type AppSource =
  /** The stack file, and images that are built from the code beside it. */
  | { readonly from: "checkout" }
  /** The stack file, with the images of a stack or of a JSON file. */
  | { readonly from: "images"; readonly of: string }
  /** An earlier release; by default the one before the release that runs. */
  | { readonly from: "release"; readonly number?: number | undefined }
  /** The last deployed release with all its sections, and with new values of these secrets. */
  | { readonly from: "serving"; readonly secrets: ReadonlyMap<string, string> }
  /** What the cluster runs now. */
  | { readonly from: "running" };

/** Who deploys. */
export type Caller =
  /** `up`, `preview`, `rollback`, `secret set` and `job run`. */
  | "command"
  /** Pulumi's own `up` or `preview`. Its program is already running, has fixed the stack's values, and prints its outputs. */
  | "pulumi"
  /** `dev`, which records no release. */
  | "dev"
  /** `start` on another cluster than this machine's. */
  | "start"
  /** `start` on new or on existing local hosts. It fills the local registry itself. */
  | "local-start"
  | "local-resume"
  /** An operation on hosts, which must then run their steps even if none has changed. */
  | "hosts"
  /** The same for `control-plane resize`, which has listed how the hosts differ from their plan. */
  | "resize";

/** What is deployed, and what the caller adds to the steps. */
export interface Deployment {
  readonly caller: Caller;
  readonly app: AppSource;
  /** Whether the command goes on afterwards, so that this deployment neither verifies the stack nor prints its outputs. @default false */
  readonly isStage?: boolean;
  /** As in `ReleaseHistory`. @default false */
  readonly followsPassword?: boolean;
  /** @default the stack's own engine */
  readonly openEngine?: (run: Run) => Promise<Pick<Engine, "up">>;
  /** Runs once the hosts are checked, before the engine starts. */
  readonly beforeApply?: (run: DeployRun) => Promise<void>;
  /** Runs once the objects are ready. A failed verification must not leave such work undone. */
  readonly afterApply?: (run: DeployRun) => Promise<void>;
}

/** A run with the results that only the steps of a deployment read. */
export interface DeployRun extends Run<DeployArguments> {
  /** Set by `checkHosts`, unless the stack uses an existing cluster. */
  readonly hosts?: HostCheck;
  /** Set by `skipUnchangedHosts`, if it has tried to log in to each host. */
  readonly loginProblems?: readonly LoginProblem[] | undefined;
  /** Set by `apply`. */
  readonly outputs?: Outputs;
  readonly summary?: Counts | undefined;
}

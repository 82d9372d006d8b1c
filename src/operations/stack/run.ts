import type { EngineName } from "../../engine/choose-engine.ts";
import type { ExistingChoice } from "../../engine/inventory/find-home.ts";
import type { OffNodes } from "../../engine/kubernetes/off-nodes.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import type { Session } from "../../engine/session/session.ts";
import type { Stack } from "../../engine/stack-file/load-stack.ts";
import type { Target } from "../../engine/targets.ts";
import type { Log } from "../../system/output.ts";
import type { Checkout, Release } from "../records/release.ts";
import type { StoreChanges } from "../records/store.ts";
import type { StackEngine } from "./open-engine.ts";

/** The arguments of every operation: how its stack was selected, and how the engine treats it. */
export interface StackArguments {
  readonly stack: string;
  /** The stack name as given, with organization and project if the Pulumi backend has them: `acme/shop/dev`. */
  readonly fullStack?: string | undefined;
  readonly configFile: string | undefined;
  readonly context?: string | undefined;
  readonly engine: EngineName | undefined;
  readonly existing: ExistingChoice | undefined;
  /** Restricts the change to these targets. @default the whole stack */
  readonly targets?: readonly Target[] | undefined;
  readonly timeoutSeconds: number;
  /** Whether the user has set it. */
  readonly hasTimeout?: boolean;
  readonly yes?: boolean | undefined;
  readonly "allow-empty-volumes"?: boolean | undefined;
  readonly "secret-only"?: boolean | undefined;
}

/** Arguments that are off unless the user sets them. */
export type Flags<Name extends string> = { readonly [Key in Name]?: boolean | undefined };

/** The advice of a command, as the hashes of its lines. */
export interface Advice {
  readonly all: ReadonlySet<string>;
  /** The part that was not printed. */
  readonly omitted: ReadonlySet<string>;
}

/** The app to which a run gives new secrets. */
export interface KeptApp {
  /** Whether it has the objects of one release. */
  readonly isWhole: boolean;
  /** That release, which the run copies; otherwise the latest, which gets its result. */
  readonly release: Release;
  /** The stack with the app of each later release that may have given the secrets to further pods. */
  readonly laterApps: readonly Stack[];
}

/** One run of an operation: what its steps get. `Own` has the arguments that only this operation takes. */
export interface Run<Own = object> {
  readonly options: StackArguments & Own;
  readonly stack: Stack;
  readonly log: Log;
  /** Set under plain Pulumi, which alone may run the user's code. @default the checkout's program */
  readonly program?: Session["program"];
  /** Set by `selectEngine`. */
  readonly engine?: StackEngine | undefined;
  /** Set by `findFormerName`, after `pulumi stack rename`. */
  readonly formerName?: string;
  /** Set by `omitKnownAdvice`, and filled by the log. */
  readonly advice?: Advice;
  /** Set by `skipUnchangedHosts`, if the run goes on without the hosts. */
  readonly skipsHosts?: boolean;
  /** Set if a host may be off, or fail before the run ends, and the others go on. */
  readonly offNodes?: OffNodes | undefined;
  /** Set with `skipsHosts`, if steps that only this version of quorum changes wait for a later run. */
  readonly defersHostSteps?: boolean;
  /** Set if the app is that of a release instead of the checkout's: what the new release records. */
  readonly restores?: Pick<Release, "commit" | "checkout" | "config" | "app" | "rollbackTo">;
  /** Set by `secret set`, which changes nothing else of the app. */
  readonly keptApp?: KeptApp;
  /** Set by `checkCheckout`, in a Git repository. */
  readonly checkout?: Checkout | undefined;
  /** Set once the run holds the stack's Lease: the ConfigMaps of the releases before its own, the latest first. */
  readonly storedReleases?: readonly KubeObject[] | undefined;
  /** Set if the images are another stack's. */
  readonly promotedFrom?: string;
  /** The version of each stored secret that the stack uses, by its key. */
  readonly secretVersions?: Readonly<Record<string, string>>;
  /** Set if placeholders stand for the secrets that this account may not read. */
  readonly hidesSecrets?: boolean;
  /** What the deployment adds to the store of secrets. */
  readonly storeChanges?: StoreChanges;
}

import type { Counts, Outputs } from "../engine/engine.ts";
import { Stack, workspace } from "../engine/stack-file/load-stack.ts";
import { replacedSections, type StackSource } from "../engine/stack-file/read-stack.ts";
import type { HostCheck } from "./control-plane/host-check.ts";
import type { Options } from "./options/options.ts";
import { type Log, printLine, printToStderr } from "./output.ts";
import { parseValue } from "../config/parse.ts";
import { backendAddress } from "../engine/stack-file/backend.ts";
import { findPulumi } from "../engine/stack-file/find-pulumi.ts";
import { attempt, type Problem } from "../plan/util/index.ts";
import { refuseAmbiguous, refuseOtherSelection } from "./options/choose-stack.ts";
import type { StackEngine } from "./open-engine.ts";
import type { Checkout, Release } from "./releases/release.ts";
import type { Advice } from "./releases/known-advice.ts";
import type { StoreChanges } from "./secrets/save-secrets.ts";
import type { Session } from "../engine/session/session.ts";
import type { OffNodes } from "../engine/kubernetes/off-nodes.ts";
import { stackLine } from "./stack-line.ts";

/** One run of a command: what its steps get. */
export interface Run {
  readonly options: Options;
  readonly stack: Stack;
  readonly log: Log;
  /** Set by `printEngine`. */
  readonly engine?: StackEngine;
  /** Set by `omitKnownAdvice`, and filled by the log. */
  readonly advice?: Advice;
  /** Set by `checkHosts`, unless the stack uses an existing cluster. */
  readonly hosts?: HostCheck;
  /** Set by `skipUnchangedHosts`, if it has tried to log in to each host. */
  readonly loginProblems?: readonly Problem[] | undefined;
  /** Set by `skipUnchangedHosts`, if the run goes on without the hosts. */
  readonly offNodes?: OffNodes;
  /** Set with `offNodes`, if steps that only this version of quorum changes wait for a later run. */
  readonly defersHostSteps?: boolean;
  /** Set if the app is that of a release instead of the checkout's: what the new release records. */
  readonly restores?: Pick<Release, "commit" | "checkout" | "config" | "app" | "rollbackTo">;
  /** Set by `checkCheckout`, in a Git repository, with the deployed release that it was compared with. */
  readonly checkout?: Checkout | undefined;
  readonly checkedRelease?: Release | undefined;
  /** Set if the images are another stack's. */
  readonly promotedFrom?: string;
  /** The version of each stored secret that the stack uses, by its key. */
  readonly secretVersions?: Readonly<Record<string, string>>;
  /** Set if placeholders stand for the secrets that this account may not read. */
  readonly hidesSecrets?: boolean;
  /** What the deployment adds to the store of secrets. */
  readonly storeChanges?: StoreChanges;
  /** Set by `checkCapacity`, if it leaves its check to the engine. */
  readonly checkObjects?: Session["enforcePolicy"];
  /** Set by `apply`. */
  readonly outputs?: Outputs;
  readonly summary?: Counts | undefined;
}

/** A step returns a new run if it changes the stack's configuration, or has a result for later steps. */
export type Step = ((run: Run) => Run | Promise<Run>) | ((run: Run) => void | Promise<void>);

/**
 * Reads the stack that the options name, and prints it with its cluster.
 *
 * @param announce prints that line; `printLine` for a command whose standard output is no data
 * @param files replaces the content of the stack's files
 * @throws naming the file, if it is missing or has problems; if it is unclear which stack is meant
 */
export function createRun(
  options: Options,
  log: Log = printLine,
  announce: Log = printToStderr,
  files?: StackSource,
): Run {
  const { configFile, context, registry, stackOrigin } = options;
  if (registry !== undefined && context === undefined)
    throw new Error(
      "--registry is for another cluster than the stack's; add --context NAME, or set quorum:images.registry",
    );
  if (stackOrigin === "default" && configFile === undefined) refuseAmbiguous(options.stack, workspace.root);
  const stack = new Stack({ stack: options.stack, configFile, context, registry, source: files });
  const maySelect = stackOrigin === "default" && options.hasEngine === true && options.engine !== "direct";
  const pulumi = maySelect ? findPulumi() : undefined;
  if (pulumi !== undefined && backendAddress(workspace) !== undefined)
    refuseOtherSelection(stack.name, workspace.root, pulumi);
  announce(
    stackLine(
      options,
      attempt(() => parseValue(stack.values().values["quorum:controlPlane"] ?? "{}")),
    ),
  );
  const { source } = stack.options;
  for (const warning of [...replacedSections(source), ...(source.emptyKeys?.warnings ?? [])])
    printToStderr(`warning: ${warning}`);
  return { options, stack, log };
}

/** @param steps with `false` for each one that does not apply */
export async function runSteps(run: Run, steps: readonly (Step | false)[]): Promise<Run> {
  for (const step of steps) if (step !== false) run = (await step(run)) ?? run;
  return run;
}

import type { ControlPlanePlan, StepContext } from "../../plan/control-plane/layout/index.ts";
import { formatOperation } from "../../plan/control-plane/operations/index.ts";
import type { Operation } from "../../plan/control-plane/members/index.ts";
import { chooseEngine } from "../../engine/choose-engine.ts";
import type { Options } from "../options/options.ts";
import { type OperationSettings, runOperation } from "./run-operation.ts";
import { openCli } from "../open-engine.ts";
import { say } from "../output.ts";

/** Options of an operation on hosts, and the control plane that it is for. */
export interface OperationContext {
  readonly options: Options;
  readonly plan: ControlPlanePlan;
  readonly settings: OperationSettings;
  /** Inputs for the steps of `up`. */
  readonly steps: StepContext;
}

/** Prints an operation, and runs it unless `--show` is set. @returns whether to continue afterwards */
export async function carryOut(operation: Operation, { options, settings }: OperationContext): Promise<boolean> {
  say(formatOperation(operation, options.markdown ? "markdown" : "text"));
  if (options.show) return false;
  // Before anything is undone, so that an interrupted run leaves no step that `up` would treat as done.
  await forgetSteps(operation, options);
  return runOperation(operation, settings);
}

/**
 * Makes the next `up` run steps again. The operation's scripts clear the hosts' own records; the Pulumi CLI records steps in its state, and
 * would run nothing on a new machine.
 */
export async function forgetSteps(
  { undoes: steps = [], rewinds = false }: Pick<Operation, "undoes" | "rewinds">,
  options: Options,
): Promise<void> {
  const choice = chooseEngine(options.engine);
  if (steps.length === 0 || choice.engine !== "cli") return;
  try {
    await (await openCli(choice, options, say, { runsProgram: false })).forget(steps, rewinds);
  } catch (cause) {
    throw new Error(
      `the steps to repeat cannot be recorded in the Pulumi CLI's state, so nothing was done; fix that, or deploy the stack with the direct engine afterwards (--engine direct): ${(cause as Error).message}`,
      { cause },
    );
  }
}

import type { ControlPlanePlan, StepContext } from "../../plan/control-plane/layout/index.ts";
import { formatOperation } from "../../plan/control-plane/operations/index.ts";
import type { Operation } from "../../plan/control-plane/members/index.ts";
import { type OperationSettings, runOperation } from "../hosts/run-operation.ts";
import { engineOf, openPulumiState } from "../stack/open-engine.ts";
import type { Run } from "../stack/run.ts";
import { printLine } from "../../system/output.ts";
import { workspace } from "../../engine/stack-file/load-stack.ts";
import { hostStepReferences, planControlPlane } from "../../plan/control-plane/index.ts";
import { canPrompt, confirm } from "../../system/prompt.ts";
import { withoutClusterSecrets } from "../secrets/kept-secrets.ts";

/** The arguments of every operation on hosts. */
export interface OperationArguments {
  /** Whether its steps are only printed. */
  readonly show: boolean;
  readonly markdown: boolean;
}

/** The run of an operation on hosts, and the control plane that it is for. */
export interface OperationContext<Own = object> extends Run<OperationArguments & Own> {
  readonly plan: ControlPlanePlan;
  readonly settings: OperationSettings;
  /** Inputs for the steps of `up`. */
  readonly steps: StepContext;
}

/** @throws if the stack has no hosts of its own */
export function operationContext<Own>(run: Run<OperationArguments & Own>): OperationContext<Own> {
  const { controlPlane, images } = withoutClusterSecrets(run.stack).config({ secrets: "required" });
  if (controlPlane.mode === "existing")
    throw new Error(`stack ${run.options.stack} uses an existing cluster, whose control plane quorum does not manage`);
  const plan = planControlPlane(controlPlane);
  const settings = { workspace, controlPlane, log: printLine };
  const references = hostStepReferences(controlPlane, images);
  return { ...run, plan, settings, steps: { settings: controlPlane, plan, mirror: images.mirror, images: references } };
}

/** @throws unless the user confirms, interactively or with `--yes` */
export async function confirmLosses({ options }: Run, losses: readonly string[]): Promise<void> {
  if (losses.length === 0 || options.yes === true) return;
  const what = losses.join("; ");
  if (!canPrompt()) throw new Error(`${what}: confirm it with --yes`);
  await confirm(`${what}. `);
}

/** Prints an operation, and runs it unless `--show` is set. @returns whether to continue afterwards */
export async function executeOperation(operation: Operation, context: OperationContext): Promise<boolean> {
  const { options, settings } = context;
  printLine(formatOperation(operation, options.markdown ? "markdown" : "text"));
  if (options.show) return false;
  // Before anything is undone, so that an interrupted run leaves no step that `up` would treat as done.
  await forgetSteps(operation, context);
  return runOperation(operation, settings);
}

/**
 * Makes the next `up` run steps again. The operation's scripts clear the hosts' own records; the Pulumi CLI records steps in its state, and
 * would run nothing on a new machine.
 */
export async function forgetSteps(
  { undoes: steps = [], rewinds = false }: Pick<Operation, "undoes" | "rewinds">,
  run: Run,
): Promise<void> {
  if (steps.length === 0) return;
  const choice = await engineOf(run);
  if (choice.engine !== "cli" || choice.isNew) return;
  try {
    await (await openPulumiState(run, choice)).forget(steps, rewinds);
  } catch (cause) {
    throw new Error(
      `the steps to repeat cannot be recorded in the Pulumi CLI's state, so nothing was done; fix that, or deploy the stack with the direct engine afterwards (--engine direct): ${(cause as Error).message}`,
      { cause },
    );
  }
}

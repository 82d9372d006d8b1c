import type { Deployment, DeployRun, Step } from "./deployment.ts";

/** The steps of a phase as the caller has chosen them. */
function chosen<Input extends DeployRun>(steps: readonly Step<Input>[], { replaced }: Deployment): Step<Input>[] {
  const choose = (step: Step<never> | undefined): Step<never> | undefined =>
    step !== undefined && replaced?.has(step) === true ? choose(replaced.get(step)) : step;
  return steps.flatMap((step) => (choose(step) as Step<Input> | undefined) ?? []);
}

/** Runs steps in their order. Each gets the run that the one before it has returned. */
export async function inSequence<Input extends DeployRun>(
  run: Input,
  deployment: Deployment,
  steps: readonly Step<Input>[],
): Promise<Input> {
  for (const step of chosen(steps, deployment)) run = { ...run, ...(await step(run, deployment)) };
  return run;
}

/** Starts a step at once. @returns a function that prints its lines, as they come, and waits for it */
export function startEarly<Input extends DeployRun>(
  run: Input,
  deployment: Deployment,
  step: Step<Input>,
): () => Promise<unknown> {
  let held: string[] | undefined = [];
  const log = (line: string): void => (held === undefined ? run.log(line) : void held.push(line));
  const result = inSequence({ ...run, log }, deployment, [step]);
  result.catch(() => undefined);
  return () => {
    for (const line of held ?? []) run.log(line);
    held = undefined;
    return result;
  };
}

/** Runs independent steps side by side, and prints their lines as if they ran in sequence. @throws the first one's error, once all have ended */
export async function sideBySide<Input extends DeployRun>(
  run: Input,
  deployment: Deployment,
  steps: readonly Step<Input>[],
): Promise<void> {
  const errors: unknown[] = [];
  for (const finish of steps.map((step) => startEarly(run, deployment, step)))
    await finish().catch((error: unknown) => errors.push(error));
  if (errors.length > 0) throw errors[0];
}

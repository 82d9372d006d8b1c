import type { Deployment, DeployRun } from "./deployment.ts";
import type { StackLock } from "./stack-lock.ts";

export type PhaseName = "load" | "plan" | "check" | "prepare" | "write" | "record" | "verify";

type RunPhase = <Input, Rest extends unknown[], Output>(
  name: PhaseName,
  phase: (input: Input, deployment: Deployment, ...rest: Rest) => Promise<Output>,
  input: Input,
  ...rest: Rest
) => Promise<Output>;

/** Runs the phases of a deployment. Waiting runs are told which one it is in, and `--verbose` prints the time of each. */
export function phasesOf({ options, log }: DeployRun, deployment: Deployment, lock?: StackLock): RunPhase {
  return async (name, phase, input, ...rest) => {
    const startedAt = performance.now();
    lock?.notePhase(name);
    try {
      return await phase(input, deployment, ...rest);
    } finally {
      if (options.verbose === true) log(`phase ${name}: ${((performance.now() - startedAt) / 1000).toFixed(1)} s`);
    }
  };
}

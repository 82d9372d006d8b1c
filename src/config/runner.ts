const key = "quorum-run:by";

/** The engine with which quorum's commands run the program; undefined if Pulumi's own commands run it. */
export type Runner = "cli" | "direct" | undefined;

/** Adds the runner to a stack's values, for its program to read. */
export function withRunner<Values extends Readonly<Record<string, unknown>>>(
  runner: "cli" | "direct",
  values: Values,
): Values {
  return { ...values, [key]: runner };
}

/**
 * Set for the Pulumi CLI by quorum's commands, which supervise the run themselves. It is `policy` if they could not read the cluster, and
 * otherwise `1`. They cannot add a runner to the user's own stack file.
 */
export const checkedVariable = "QUORUM_DATA_CHECKED";

export function runnerOf(values: Readonly<Record<string, string>>): Runner {
  return values[key] as Runner;
}

const partialKey = "quorum-run:partial";

/** A stack's configuration for a run that omits the objects which the user's program creates in `extend`. */
export function asPartial<Stack extends { readonly values: Readonly<Record<string, string>> }>(stack: Stack): Stack {
  return { ...stack, values: { ...stack.values, [partialKey]: "true" } };
}

export const isPartial = (values: Readonly<Record<string, string>>): boolean => partialKey in values;

const planKey = "quorum-run:plan";

/** A stack's configuration for the dry run with which an `up` begins. It refuses all that the `up` would. */
export function asPlanOfUp<Stack extends { readonly values: Readonly<Record<string, string>> }>(stack: Stack): Stack {
  return { ...stack, values: { ...stack.values, [planKey]: "true" } };
}

export const isPlanOfUp = (values: Readonly<Record<string, string>>): boolean => planKey in values;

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

/** Set for the Pulumi CLI by quorum's commands, which have checked the data. They cannot add a runner to the user's own stack file. */
export const checkedVariable = "QUORUM_DATA_CHECKED";

export function runnerOf(values: Readonly<Record<string, string>>): Runner {
  return values[key] as Runner;
}

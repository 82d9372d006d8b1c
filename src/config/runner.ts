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

export function runnerOf(values: Readonly<Record<string, string>>): Runner {
  return values[key] as Runner;
}

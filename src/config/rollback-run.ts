const key = "quorum-run:rollback";

/** Tells the program, through a stack's values, that it restores an earlier release. */
export function asRollback(values: Readonly<Record<string, unknown>>): Record<string, unknown> {
  return { ...values, [key]: "true" };
}

export function isRollback(values: Readonly<Record<string, string>>): boolean {
  return values[key] === "true";
}

const keepsJobsKey = "quorum-run:keepsJobs";

/** Like `asRollback`, for the release that runs: the one-off Jobs that exist stay as they are, instead of being suspended. */
export function keepingJobs(values: Readonly<Record<string, unknown>>): Record<string, unknown> {
  return { ...asRollback(values), [keepsJobsKey]: "true" };
}

export function keepsJobs(values: Readonly<Record<string, string>>): boolean {
  return values[keepsJobsKey] === "true";
}

const precedesKey = "quorum-run:precedesRelease";

/** Notes that the checkout is older than the release that runs, but not than the restored one, which so needs nothing that it lacks. */
export const precedingCheckout: Readonly<Record<string, string>> = { [precedesKey]: "true" };

export function isPrecedingCheckout(values: Readonly<Record<string, string>>): boolean {
  return values[precedesKey] === "true";
}

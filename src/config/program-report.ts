import type { ProgramRecord } from "./program-record.ts";

/* Under the Pulumi CLI, only Pulumi runs the user's code. In a preview with one of these variables, `deploy()` reports to the named file. */

/** For `ProgramArguments` as JSON. The program then ends. */
export const argumentsVariable = "QUORUM_REPORT_ARGUMENTS";
/** For each request that registers a resource from then on, as a line of base64. */
export const resourcesVariable = "QUORUM_REPORT_RESOURCES";

/** What it takes to declare a stack's own resources without the user's code. */
export interface ProgramOutline {
  /** The variables that the program passes to `deploy()`, with null for each output. */
  readonly variables: object;
  /** Whether the program creates further objects in `extend`. */
  readonly isPartial: boolean;
}

export interface ProgramArguments extends ProgramOutline {
  /** The known values of `config`; undefined if the program passes none, or has a `mistake`. */
  readonly record?: ProgramRecord | undefined;
  /** Set if a value of `config` is unknown: a sentence that names it, and whether it may be one of `controlPlane`. */
  readonly unknown?: { readonly line: string; readonly isOfCluster: boolean } | undefined;
  readonly mistake?: string | undefined;
  /** The refusal for a host or an API server whose address has changed. */
  readonly moved?: string | undefined;
}

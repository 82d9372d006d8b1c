import { addLineNumbers } from "../../config/stack-lines.ts";
import { refusedExitCode } from "../../engine/inventory/data-guards.ts";
import { LeaseHeldError } from "../../engine/inventory/lease.ts";
import { factLines, NotReadyError } from "../../engine/rollout/not-ready.ts";
import { describeFailure, ExitError, exitCodeOf, Interrupted } from "../../system/errors.ts";
import { NoResponseError } from "../../system/kube-api/api-error.ts";

/** How a run has ended that did not succeed. */
export interface RunEnd {
  /** `unfinished`: no one has seen the result of its write. `error`: it has ended outside the write. */
  readonly kind: "failed" | "unfinished" | "error";
  /** What serves now, and then what stays changed. */
  readonly state: readonly string[];
  /** The one thing to do next. @default the advice of a failed rollout; the message of another error has its own */
  readonly next?: string | undefined;
  /** Whether all its changes stay, as only workloads have failed that were down before. @default false */
  readonly isWritten?: boolean;
}

/** The end of a failed deployment: the cause, once; what serves; what stays changed; one next step. No other code arranges these. */
export class FailedRun extends ExitError {
  override readonly cause: Error;
  readonly end: RunEnd;

  constructor(cause: Error, end: RunEnd) {
    const failure = cause instanceof NotReadyError ? cause.failure : undefined;
    const advice = [failure?.advice, failure?.shortcut].filter((part) => part !== undefined);
    const next = end.next ?? (advice.length === 0 ? undefined : advice.join("; "));
    const causes = failure === undefined ? [describeFailure(addLineNumbers(cause), false)] : factLines(failure);
    super([...causes, ...end.state, ...(next === undefined ? [] : [next])].join("\n"), exitCodeOf(cause));
    this.cause = cause;
    this.end = { ...end, next };
    this.stack = `${this.message}\n${cause.stack ?? ""}`;
  }
}

/**
 * For a command that deploys as one of its steps, and so knows better than the deployment how to go on.
 *
 * @param stays what else that command has changed
 * @returns the error to throw
 */
export function withNextStep(error: unknown, next: string, ...stays: readonly string[]): unknown {
  if (!(error instanceof Error) || error instanceof Interrupted) return error;
  if (error instanceof FailedRun)
    return new FailedRun(error.cause, { ...error.end, state: [...error.end.state, ...stays], next });
  return new FailedRun(error, { kind: "error", state: stays, next });
}

/** Why a deployment has ended, for scripts. */
export function failureKind(error: unknown): RunEnd["kind"] | "refused" | "locked" | "unreachable" | "interrupted" {
  if (error instanceof FailedRun) return error.end.kind;
  if (error instanceof Interrupted) return "interrupted";
  if (error instanceof LeaseHeldError) return "locked";
  if (error instanceof NoResponseError) return "unreachable";
  return exitCodeOf(error) === refusedExitCode ? "refused" : "error";
}

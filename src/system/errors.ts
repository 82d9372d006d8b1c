/** The run was interrupted by a signal; completed work is kept, and the next run resumes from there. */
export class Interrupted extends Error {
  constructor() {
    super("interrupted; run the same command again to continue");
    this.name = "Interrupted";
  }
}

/** For an error that is reported later. @throws an interruption, which ends the command at once */
export function asFailure(error: unknown): Error {
  if (!(error instanceof Error) || error instanceof Interrupted) throw error;
  return error;
}

/** An error with a specific exit code. */
export class ExitError extends Error {
  readonly code: number;

  constructor(message: string, code: number) {
    super(message);
    this.name = "ExitError";
    this.code = code;
  }
}

/** Problem and fix by error code, for a path that the user specified. */
const fileErrors: Readonly<Record<string, string>> = {
  ENOENT: "does not exist, or its directory does not; create it, or use another",
  ENOTDIR: "is a file or below one, but must be a directory; move that file, or use another",
  EISDIR: "is a directory, but must be a file; use a file",
  EEXIST: "already exists and is not overwritten; move it, or use another",
  EACCES: "is not readable or writable by you; change its permissions, or use another",
};

const defects = new Set(["TypeError", "ReferenceError", "RangeError", "SyntaxError"]);

/** Formats a failure for standard error: its message, and its stack trace only with QUORUM_DEBUG=1. */
export function describeFailure(error: unknown, debug: boolean): string {
  if (!(error instanceof Error)) return String(error);
  if (debug) return error.stack ?? error.message;
  if ("code" in error && error.code === "ENOSPC") {
    return `${error.message}: the disk is full; free some space and run the command again, which continues from there`;
  }
  if ("code" in error && "path" in error && fileErrors[String(error.code)] !== undefined)
    return `${String(error.path)} ${fileErrors[String(error.code)] ?? ""}`;
  if (defects.has(error.name))
    return `${error.message} (a defect in quorum or in the stack's program; QUORUM_DEBUG=1 shows where)`;
  return error.message;
}

/** The exit code of a failed command. 130 is the shells' code for "ended by Ctrl-C". */
export function exitCodeOf(error: unknown): number {
  if (error instanceof Interrupted) return 130;
  return error instanceof ExitError ? error.code : 1;
}

import { maskSecrets } from "../secret-values.ts";

/** The body with which an API server refuses a request. */
export interface Status {
  readonly code?: number | undefined;
  readonly reason?: string | undefined;
  readonly message?: string | undefined;
  readonly details?: {
    readonly name?: string | undefined;
    readonly causes?: readonly { readonly reason?: string; readonly field?: string; readonly message?: string }[];
  };
}

/** The refusals that callers act on. `NotServed`: the kind or the path is unknown. `NotFound`: the object, or its namespace, is. */
export type ApiReason =
  "Rejected" | "Forbidden" | "Conflict" | "AlreadyExists" | "BadRequest" | "NotServed" | "NotFound" | "ServerError";

/** Admission control has the code of a missing permission, or any other, so only its words tell the two apart. */
const admission = /denied (the )?request|violates PodSecurity|(exceeded|failed) quota/;

function reasonOf({ reason, message = "", details }: Status): ApiReason {
  if (reason === "Invalid" || admission.test(message)) return "Rejected";
  if (reason === "NotFound") return details?.name === undefined ? "NotServed" : "NotFound";
  const known = ["Forbidden", "Conflict", "AlreadyExists", "BadRequest"] as const;
  return known.find((each) => each === reason) ?? "ServerError";
}

/** The API server has refused a request; `message` has no secrets. */
export class ApiError extends Error {
  override readonly name: string = "ApiError";
  readonly reason: ApiReason;
  readonly #status: Status;

  /** @param message @default the server's, as kubectl prints it */
  constructor(status: Status, message?: string) {
    const kind = status.reason ? ` (${status.reason})` : "";
    super(maskSecrets(message ?? `Error from server${kind}: ${status.message ?? ""}`).replace(/\n\s+/g, " "));
    this.#status = status;
    this.reason = reasonOf(status);
  }

  /** Not for printing: the API server repeats the values that it rejects. */
  get status(): Status {
    return this.#status;
  }
}

/** No API server has answered: there is no cluster, a part of its control plane has just failed, or the login or TLS has failed. */
export class NoResponseError extends Error {
  override readonly name = "NoResponseError";
}

/** A command in a container could not start, or has not ended with 0; `message` is its standard error, without secrets. */
export class ExecError extends ApiError {
  override readonly name: string = "ExecError";

  constructor(message: string) {
    super({ message }, message);
  }
}

const withCause = (error: unknown): unknown[] => [error, (error as Error | undefined)?.cause];

/** Whether an error, or its cause, is one of these answers of the API server. */
export const hasReason = (error: unknown, ...wanted: readonly ApiReason[]): boolean =>
  withCause(error).some((each) => each instanceof ApiError && wanted.includes(each.reason));

/** Whether a request failed because the account lacks a permission. */
export const isForbidden = (error: unknown): boolean => hasReason(error, "Forbidden");

/** Whether an error, or its cause, is a failed request to a cluster. */
export const isFailedRequest = (error: unknown): boolean =>
  withCause(error).some((each) => each instanceof ApiError || each instanceof NoResponseError);

/** Whether the API server could not reach the kubelet for a request to a pod. */
export const isNodeFailure = (error: unknown): boolean =>
  error instanceof Error && /error dialing backend|:10250\b/.test(error.message);

import { createHash } from "node:crypto";
import { calledService } from "../calls/index.ts";
import { type ReachedService, servicePortOf } from "../services/index.ts";
import { maxPauseSeconds } from "./job-checks.ts";

/** Label of a job's pods and Jobs: the job's name. */
export const jobLabel = "quorum.dev/job";

/** Annotation of the pods of a job with `before`. It is in the template, whose changes do not update a Job that exists. */
export const migrationAnnotation = "quorum.dev/migration";

export type { ReachedService as CalledService } from "../services/index.ts";

/**
 * The URL of a call `service/path`, by the Service's own port.
 *
 * @param namespace of the services, if the caller is in another
 * @throws Error if the service does not exist
 */
export function callUrl(call: string, services: Readonly<Record<string, ReachedService>>, namespace?: string): string {
  const name = calledService(call);
  const service = services[name];
  if (service === undefined) throw new Error(`the service ${name} of the call ${call} does not exist; declare it`);
  const port = servicePortOf(service);
  const host = namespace === undefined ? name : `${name}.${namespace}.svc`;
  return `http://${host}${port === 80 ? "" : `:${port}`}${call.slice(name.length)}`;
}

/** Timeout of a call in seconds, and the number of retries. */
export interface CallSettings {
  /** URL of the GET request. */
  readonly url: string;
  /** Timeout of each attempt, until the end of its response. */
  readonly timeoutSeconds: number;
  /** Maximum number of further attempts after a failed one. */
  readonly retries: number;
  /** Whether only requests that did not reach the service are retried. @default false */
  readonly onlyUnsent?: boolean | undefined;
}

/** Environment of components/programs/call.mjs. */
export function callEnvironment({ url, timeoutSeconds, retries, onlyUnsent }: CallSettings): Record<string, string> {
  return {
    CALL_URL: url,
    CALL_TIMEOUT_SECONDS: String(timeoutSeconds),
    CALL_RETRIES: String(retries),
    ...(onlyUnsent === true && { CALL_ONLY_UNSENT: "true" }),
    CALL_PAUSE_SECONDS: "1",
    CALL_LONGEST_PAUSE_SECONDS: String(maxPauseSeconds),
  };
}

/** Hex digits in the name of a Job that runs once; a run of a CronJob has eight decimal ones. */
const hashDigits = 10;

/** Name of a one-off job's Job. It changes with the content, as an existing Job is immutable. */
export function oneOffJobName(name: string, content: unknown): string {
  return `${name}-${createHash("sha256").update(JSON.stringify(content)).digest("hex").slice(0, hashDigits)}`;
}

/** Stands for that name in a preview, while the job's image is not built. */
export const provisionalJobName = (name: string): string => `${name}-after-up`;

/** A regular expression for what those two names add to the name of the job. */
export const jobNameSuffix = `(?:-[0-9a-f]{${hashDigits}}|${provisionalJobName("")})`;

/** The name of a one-off job's Job without its hash, which is the same for all its runs. */
export function withoutJobHash(name: string): string {
  return name.replace(/-[0-9a-f]+$/, "");
}

import type { Mapping } from "../plan/objects/index.ts";
import type { Job } from "./complete.ts";
import type { EditionDefaults } from "./schema/editions.ts";

/**
 * A job with the retries that its edition gives migrations and calls.
 *
 * @param given the job as in the stack file
 */
export function withRetries(
  key: string,
  job: Job,
  given: Mapping,
  { retriesMigrations, sendsCallsOnce }: EditionDefaults,
): { readonly job: Job; readonly warnings: readonly string[] } {
  const isCall = job.call !== undefined;
  // A failed migration rarely succeeds unchanged, and may have done half of its work.
  const runsOnce = (job.before.length > 0 && !retriesMigrations) || (isCall && sendsCallsOnce);
  const backoffLimit = runsOnce && !("backoffLimit" in given) ? 0 : job.backoffLimit;
  const plain = { job: { ...job, backoffLimit }, warnings: [] };
  if (!isCall) return plain;
  if (sendsCallsOnce && !("callRetries" in given && job.callRetries > 0))
    return { ...plain, job: { ...plain.job, callsOnce: true } };
  if (backoffLimit === 0 || job.callRetries === 0) return plain;
  if (sendsCallsOnce) {
    const warning = `${key}.backoffLimit has no effect, as callRetries already repeats the request; remove one of them`;
    return { job: { ...job, backoffLimit: 0 }, warnings: [warning] };
  }
  // With only the defaults, every call of an earlier edition would get this warning.
  if (!("callTimeoutSeconds" in given || "callRetries" in given || "backoffLimit" in given)) return plain;
  const times = (job.callRetries + 1) * (backoffLimit + 1);
  const warning = `${key} sends a request that fails or times out up to ${times} times, as callRetries (${job.callRetries}) and backoffLimit (${backoffLimit}) multiply; set one of them to 0, or quorum:edition to 4`;
  return { ...plain, warnings: [warning] };
}

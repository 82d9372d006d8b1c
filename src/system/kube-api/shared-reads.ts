import { ApiError } from "./api-error.ts";

let responses: Map<string, Promise<unknown>> | undefined;

/**
 * Starts a reading of the cluster: until the result is disposed, each GET is sent once, and all who ask get that response. Nothing may
 * write, or wait for a change, in that time.
 */
export function shareReads(): Disposable {
  responses = new Map();
  return { [Symbol.dispose]: () => void (responses = undefined) };
}

/** Does work that writes or waits in the middle of a reading, which then starts afresh. */
export async function unshared<Result>(work: () => Promise<Result>): Promise<Result> {
  const wasShared = responses !== undefined;
  responses = undefined;
  try {
    return await work();
  } finally {
    if (wasShared) responses = new Map();
  }
}

/** The response that the current reading has for a request. A request that got no answer, or a server's error, is sent again. */
export function sharedRead<Response>(key: string, send: () => Promise<Response>): Promise<Response> {
  const reading = responses;
  const known = reading?.get(key) as Promise<Response> | undefined;
  if (known !== undefined) return known;
  const sent = send();
  reading?.set(key, sent);
  sent.catch((error: unknown) => (error instanceof ApiError && error.reason !== "ServerError") || reading?.delete(key));
  return sent;
}

/** The phases of a pod's termination grace period, in seconds. */
export interface Termination {
  /** Before the process gets the signal: during this time every node removes the pod from the Service. */
  readonly preStopSeconds: number;
  /** The process is not ready, still serves, and asks its clients to close keep-alive connections. */
  readonly drainSeconds: number;
  /** Requests in flight may take this long once nothing new is accepted. */
  readonly finishSeconds: number;
}

const preStopSeconds = 5;
const maxDrainSeconds = 5;
/** Time for the process to exit, so that it is not killed while it writes its last log lines. */
const exitSeconds = 1;
/** Maximum that the sample app accepts. */
const maxFinishSeconds = 600;

/** Divides a grace period into phases that all fit into it. @param graceSeconds 10 or more */
export function planTermination(graceSeconds: number): Termination {
  const remaining = graceSeconds - preStopSeconds - exitSeconds;
  const drainSeconds = Math.min(maxDrainSeconds, Math.max(1, Math.floor(remaining / 4)));
  return { preStopSeconds, drainSeconds, finishSeconds: Math.min(maxFinishSeconds, remaining - drainSeconds) };
}

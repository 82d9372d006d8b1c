import { type Call, calledService, calleeOf } from "../calls/index.ts";
import type { JobKeys, ServiceKeys, Slice } from "../../config/schema/slice.ts";

/** Settings of a job that determine when it starts. */
export interface StartedJob extends Slice<JobKeys, "before?" | "call?"> {
  readonly calls?: readonly Call[] | undefined;
  /** The jobs that wait for this one. */
  readonly beforeJobs?: readonly string[] | undefined;
}

export type StartedServices = Readonly<Record<string, Slice<ServiceKeys, "after?">>>;

type Jobs = Readonly<Record<string, StartedJob>>;

/** Names of the jobs that must succeed before a service's pods start; each comes after the jobs that it waits for. */
export function jobsBefore(service: string, jobs: Jobs): string[] {
  const withEarlier = (name: string): string[] => [...jobsBeforeJob(name, jobs).flatMap(withEarlier), name];
  const named = Object.keys(jobs).filter((name) => jobs[name]?.before?.includes(service) ?? false);
  return [...new Set(named.flatMap(withEarlier))];
}

/** Names of the jobs that another job waits for. */
export function jobsBeforeJob(job: string, jobs: Jobs): string[] {
  return Object.keys(jobs).filter((name) => jobs[name]?.beforeJobs?.includes(job) ?? false);
}

/** Names of a job's callees. */
export function calleesOf({ call, calls = [] }: StartedJob): string[] {
  return [...(call === undefined ? [] : [calledService(call)]), ...calls.map(calleeOf)];
}

/**
 * Services in an order in which they can be created: those that a job connects to before those that wait for the job.
 *
 * @param settings those of the services that wait for others
 * @throws Error with the services and jobs that wait for each other
 */
export function startOrder(services: readonly string[], jobs: Jobs, settings: StartedServices = {}): string[] {
  const order = new Set<string>();
  const visit = (service: string, path: readonly string[]) => {
    if (order.has(service) || !services.includes(service)) return;
    if (path.includes(service)) throw new Error([...path.slice(path.indexOf(service)), service].join(" → "));
    for (const job of jobsBefore(service, jobs))
      for (const callee of calleesOf(jobs[job] ?? {})) visit(callee, [...path, service, job]);
    for (const other of settings[service]?.after ?? []) visit(other, [...path, service]);
    order.add(service);
  };
  for (const service of services) visit(service, []);
  return [...order];
}

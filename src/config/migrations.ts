import { calleeOf } from "../plan/calls/index.ts";
import { calleesOf, jobsBefore, migrationAnnotation, startOrder } from "../plan/jobs/index.ts";
import type { Mapping } from "../plan/objects/index.ts";
import { planResources } from "../plan/services/index.ts";
import { attempt, list, mapOf, mapValues } from "../plan/util/index.ts";
import type { Job, Workloads } from "./complete.ts";
import type { EditionDefaults } from "./schema/editions.ts";

/** The services and jobs as in the stack file. */
interface Given {
  readonly services: Mapping;
  readonly jobs: Mapping;
}

/**
 * Completes the jobs with `before`. Everything that is `like` one of their services has the same code, and so waits for them too. They
 * get that service's memory, and no deadline, as a migration that is killed leaves half of its work. They run one at a time.
 */
export function withMigrations(
  workloads: Workloads,
  given: Given,
  { protectsMigrations }: EditionDefaults,
): Workloads & { readonly warnings: string[] } {
  const { services } = workloads;
  const jobs = { ...workloads.jobs };
  const warnings: string[] = [];
  for (const [name, job] of Object.entries(workloads.jobs)) {
    if (job.before.length === 0 || job.schedule !== undefined) continue;
    const own = mapOf(given.jobs[name]);
    const { ordered, cyclic } = withRelatives(name, job, { services, jobs }, given);
    const limits = limitsOf(job, own, services);
    if (!protectsMigrations) {
      warnings.push(...editionWarnings(name, job, ordered, limits));
      continue;
    }
    const { memoryLimitMiB, hasNoDeadline } = limits;
    jobs[name] = {
      ...ordered,
      annotations: { ...job.annotations, [migrationAnnotation]: "true" },
      ...(hasNoDeadline && { activeDeadlineSeconds: Infinity }),
      ...(memoryLimitMiB && { resources: { ...job.resources, memoryLimitMiB }, namedResources: job.resources }),
    };
    for (const service of cyclic)
      warnings.push(
        `${service} gets its new code before the job ${name} has run, as that job needs it through calls or after; remove that entry if it is not needed`,
      );
  }
  return { services, jobs: protectsMigrations ? oneAtATime({ services, jobs }) : jobs, warnings };
}

/** Makes each migration wait for the one before it. Names decide where calls do not, as Pulumi does not keep the order of keys. */
function oneAtATime({ services, jobs }: Workloads): Workloads["jobs"] {
  // The stack's checks report a cycle.
  const started = attempt(() => startOrder(Object.keys(services).toSorted(), jobs, services)) ?? [];
  const all = new Set(started.flatMap((service) => jobsBefore(service, jobs).toSorted()));
  const order = [...all].filter((name) => jobs[name]?.schedule === undefined);
  return mapValues(jobs, (job: Job, name) => {
    const next = order.includes(name) ? order[order.indexOf(name) + 1] : undefined;
    return next === undefined ? job : { ...job, beforeJobs: [...(job.beforeJobs ?? []), next] };
  });
}

/** A job that also runs before the relatives of its services, except for those that it needs itself. */
function withRelatives(
  name: string,
  job: Job,
  { services, jobs }: Workloads,
  given: Given,
): { readonly ordered: Job; readonly cyclic: readonly string[] } {
  const isRelative = (settings: unknown) => job.before.includes(String(mapOf(settings)["like"]));
  const hasOwnCalls = "calls" in mapOf(given.jobs[name]);
  const called = calleesOf(hasOwnCalls ? job : { call: job.call });
  const beforeJobs = Object.keys(jobs).filter(
    (other) => jobs[other]?.before.length === 0 && isRelative(given.jobs[other]),
  );
  let ordered: Job = { ...job, beforeJobs };
  const cyclic: string[] = [];
  for (const service of Object.keys(services).toSorted()) {
    if (!isRelative(given.services[service]) || job.before.includes(service) || called.includes(service)) continue;
    // An inherited call is the service's need, and not the job's.
    const calls = ordered.calls.filter((call) => calleeOf(call) !== service);
    const wider = { ...ordered, calls, before: [...ordered.before, service] };
    const all = mapValues(jobs, (other: Job, otherName) => (otherName === name ? wider : other));
    if (attempt(() => startOrder(Object.keys(services), all, services)) === undefined) cyclic.push(service);
    else ordered = wider;
  }
  return { ordered, cyclic };
}

/** The defaults of a migration that differ from those of other jobs. */
interface Limits {
  readonly memoryLimitMiB: number | undefined;
  readonly hasNoDeadline: boolean;
}

function limitsOf(job: Job, own: Mapping, services: Workloads["services"]): Limits {
  // A call only waits, for its own timeout.
  if (job.call !== undefined) return { memoryLimitMiB: undefined, hasNoDeadline: false };
  const names = typeof own["like"] === "string" ? [own["like"]] : job.before;
  const limit = Math.max(...names.map((name) => planResources(services[name]?.resources).memoryLimitMiB));
  const isRaised = job.resources.memoryLimitMiB === undefined && limit > planResources(job.resources).memoryLimitMiB;
  return { memoryLimitMiB: isRaised ? limit : undefined, hasNoDeadline: !("activeDeadlineSeconds" in own) };
}

function editionWarnings(name: string, job: Job, ordered: Job, { memoryLimitMiB, hasNoDeadline }: Limits): string[] {
  const key = `quorum:jobs.${name}`;
  const early = [...ordered.before.slice(job.before.length), ...(ordered.beforeJobs ?? [])];
  const memory = planResources(job.resources).memoryLimitMiB;
  const limits = [
    ...(memoryLimitMiB
      ? [[`above ${memory} MiB, where its service has ${memoryLimitMiB}`, "resources.memoryLimitMiB"]]
      : []),
    ...(hasNoDeadline ? [[`after ${job.activeDeadlineSeconds} s`, "activeDeadlineSeconds"]] : []),
  ];
  return [
    early.length > 0 &&
      `${key}.before does not hold back ${list(early)}, which would run the new code of ${list(job.before)} before the job has succeeded; set quorum:edition to 4`,
    limits.length > 0 &&
      `${key} is killed ${limits.map(([when]) => when).join(", or ")}; set its ${limits.map(([, setting]) => setting).join(" and ")}, or quorum:edition to 4`,
  ].filter((warning) => warning !== false);
}

import type { Call } from "../calls/index.ts";
import { oneProblem, type Problem, problemAt, problemsBelow, suggestion } from "../util/index.ts";
import { imageNameProblem, type ImageSources } from "../images/index.ts";
import {
  callsWithoutPort,
  environmentProblems,
  type GeneratedSecrets,
  type PortedService,
  workloadNames,
} from "../services/index.ts";
import type { JobKeys, Slice } from "../../config/schema/slice.ts";
import { scheduleProblem, timeZoneProblem } from "./schedule.ts";
import { type StartedServices, startOrder } from "./start-order.ts";

/** Job settings that the checks need. Types are already checked. */
export interface CheckedJob
  extends
    Slice<JobKeys, "schedule?" | "timeZone" | "suspend" | "before?" | "activeDeadlineSeconds" | "ttlSeconds?">,
    Slice<JobKeys, "call?" | "callTimeoutSeconds" | "callRetries">,
    Slice<
      JobKeys,
      "image?" | "command?" | "secrets.env" | "secrets.generated" | "volumes?.*.backup?" | "completions?"
    > {
  readonly calls?: readonly Call[] | undefined;
  readonly env: Readonly<Record<string, string>>;
  readonly callsOnce?: boolean;
  readonly completionMode?: string | undefined;
}

/** Keys of each job that are set in the raw configuration. */
export type GivenKeys = Readonly<Record<string, readonly string[]>>;

/** Keys that only apply with a schedule. */
const scheduleKeys = ["timeZone", "concurrencyPolicy", "suspend", "startingDeadlineSeconds", "history"];
/** Keys that only have a meaning with `call`. */
const callKeys = ["callTimeoutSeconds", "callRetries"];
/** Keys that do not apply with `call`, whose script and image are fixed. */
const imageKeys = [
  ...["command", "args", "env", "envFrom", "config", "secrets", "volumes", "writable", "user"],
  ...["parallelism", "completions", "completionMode"],
];
/** Seconds that a one-off job must be retained, so that `up` sees its result. */
const minTtlSeconds = 60;
/** Longest pause between two calls, in seconds. */
export const maxPauseSeconds = 30;

/** Context that jobs are checked against; a field is undefined if its own settings are invalid. */
export interface JobContext {
  readonly images: ImageSources | undefined;
  /** quorum:security.generatedSecrets. */
  readonly generated: GeneratedSecrets | undefined;
  /** Services that jobs can call. @default none */
  readonly services?: Readonly<Record<string, PortedService & StartedServices[string]>> | undefined;
  /** The names of all services, also of invalid ones. @default those of `services` */
  readonly declared?: readonly string[];
}

/** All problems in jobs. The existence of their callees is checked with the other connections. */
export function jobProblems(
  jobs: Readonly<Record<string, CheckedJob>>,
  given: GivenKeys,
  { images, generated, services = {}, declared = Object.keys(services) }: JobContext,
): Problem[] {
  const each = Object.entries(jobs).flatMap(([name, job]) => {
    const key = `quorum:jobs.${name}`;
    const keys = given[name] ?? [];
    return [
      ...orderProblems(key, job, declared),
      ...kindProblems(key, job, keys),
      ...scheduleProblems(key, job, keys),
      ...deadlineProblems(key, job),
      ...indexProblems(key, job),
      ...backupProblems(key, job),
      ...callsWithoutPort(key, job, services),
      ...(job.image === undefined || images === undefined
        ? []
        : [imageNameProblem(`${key}.image`, job.image, images) ?? []].flat()),
      ...(generated === undefined
        ? []
        : [...environmentProblems(key, job, generated, {}), ...secretNameProblems(name, job, generated)]),
    ];
  });
  const unknown = Object.entries(services).flatMap(([name, { after = [] }]) =>
    unknownServices(`quorum:services.${name}.after`, after, declared),
  );
  return [...each, ...unknown, ...cycleProblems(jobs, services)];
}

function orderProblems(key: string, { before = [], schedule }: CheckedJob, services: readonly string[]): Problem[] {
  if (before.length > 0 && schedule !== undefined)
    return [
      problemAt(`${key}.before`, {
        value: "set",
        rule: "services cannot wait for a schedule",
        fix: "remove one of them",
      }),
    ];
  return unknownServices(`${key}.before`, before, services);
}

function unknownServices(key: string, names: readonly string[], services: readonly string[]): Problem[] {
  return names.flatMap((service, index) => {
    if (services.includes(service)) return [];
    const fix = suggestion(service, services, "declare it in quorum:services");
    return [problemAt(`${key}.${index}`, { value: `"${service}"`, rule: "there is no such service", fix })];
  });
}

function cycleProblems(jobs: Readonly<Record<string, CheckedJob>>, services: StartedServices): Problem[] {
  try {
    startOrder(Object.keys(services), jobs, services);
    return [];
  } catch (error) {
    const hasAfter = Object.values(services).some(({ after }) => after !== undefined);
    const details = {
      rule: `have services and jobs that wait for each other (${(error as Error).message})`,
      fix: hasAfter ? "remove an entry of after or before" : "remove a call, or an entry of before",
    };
    return [problemAt(hasAfter ? "quorum:services" : "quorum:jobs", details)];
  }
}

/** Conflicts between the name of a job's Secret and a Secret that is generated in the cluster. */
function secretNameProblems(name: string, { secrets }: CheckedJob, generated: GeneratedSecrets): Problem[] {
  const secret = workloadNames(name).secretEnv;
  if (Object.keys(secrets.env).length === 0 || generated[secret]?.namespace !== "apps") return [];
  const owner = `quorum:security.generatedSecrets.${secret}`;
  return oneProblem(`quorum:jobs.${name}`, {
    rule: `is a name that is not allowed: its Secret ${secret} is that of ${owner} too`,
    fix: "give one of them another name",
  });
}

function indexProblems(key: string, { completions, completionMode }: CheckedJob): Problem[] {
  if (completionMode !== "Indexed" || completions !== undefined) return [];
  const details = { rule: "is Indexed, which needs the number of indexes", fix: "set completions" };
  return [problemAt(`${key}.completionMode`, details)];
}

function kindProblems(key: string, { call, image }: CheckedJob, given: readonly string[]): Problem[] {
  if (call !== undefined && image !== undefined) {
    return [problemAt(`${key}.image`, { value: `"${image}"`, rule: "call is also set", fix: "remove one of them" })];
  }
  if (call === undefined && image === undefined) {
    return [
      problemAt(key, { rule: "has neither call nor image, but must have one of them", fix: "set call or image" }),
    ];
  }
  const [unused, other] = call === undefined ? [callKeys, "call"] : [imageKeys, "image"];
  return unused
    .filter((name) => given.includes(name))
    .map((name) =>
      problemAt(`${key}.${name}`, { value: "set", rule: `has no effect without ${other}`, fix: "remove it" }),
    );
}

function scheduleProblems(key: string, { schedule, timeZone }: CheckedJob, given: readonly string[]): Problem[] {
  if (schedule === undefined) {
    return scheduleKeys
      .filter((name) => given.includes(name))
      .map((name) =>
        problemAt(`${key}.${name}`, {
          value: "set",
          rule: "has no effect for a job that runs once",
          fix: "set schedule or remove it",
        }),
      );
  }
  return scheduleTextProblems(`${key}.schedule`, schedule, `${key}.timeZone`, timeZone);
}

/** Problems in a schedule and its time zone, for any key that sets them. */
export function scheduleTextProblems(
  scheduleKey: string,
  schedule: string,
  zoneKey: string,
  timeZone: string,
): Problem[] {
  const zone = timeZoneProblem(timeZone);
  if (zone !== undefined) return [problemAt(zoneKey, { value: `"${timeZone}"`, rule: zone })];
  const problem = scheduleProblem(schedule, timeZone);
  return problem === undefined ? [] : [problemAt(scheduleKey, { value: `"${schedule}"`, rule: problem })];
}

function deadlineProblems(key: string, job: CheckedJob): Problem[] {
  // A request that is not sent fails long before its timeout.
  const retries = job.callsOnce === true ? 0 : job.callRetries;
  const longest = maxCallSeconds(job.callTimeoutSeconds, retries);
  return problemsBelow(key, [
    job.schedule === undefined &&
      job.ttlSeconds !== undefined &&
      job.ttlSeconds < minTtlSeconds && [
        "ttlSeconds",
        {
          value: job.ttlSeconds,
          rule: `a job that runs once must be kept for at least ${minTtlSeconds}, so that up can read its result`,
          fix: "set it to that",
        },
      ],
    job.call !== undefined &&
      longest > job.activeDeadlineSeconds && [
        "activeDeadlineSeconds",
        {
          value: job.activeDeadlineSeconds,
          rule: `a request ${retries === 0 ? "" : `with ${retries} retries of ${job.callTimeoutSeconds} s each and their backoff `}takes up to ${longest} s`,
          fix: `set it to at least that, or reduce ${retries === 0 ? "" : "callRetries or "}callTimeoutSeconds`,
        },
      ],
  ]);
}

/** A backup runs next to the pod that has the volume, and a job's pods are short-lived. */
function backupProblems(key: string, { volumes = {} }: CheckedJob): Problem[] {
  return Object.entries(volumes).flatMap(([name, { backup = false }]) =>
    backup
      ? oneProblem(`${key}.volumes.${name}.backup`, {
          value: "true",
          rule: "only volumes of services are backed up",
          fix: "remove it",
        })
      : [],
  );
}

/** Maximum seconds of a call including retries, with delays of 1 s, 2 s, 4 s and so on, up to the maximum. */
export function maxCallSeconds(timeoutSeconds: number, retries: number): number {
  const pauses = Array.from({ length: retries }, (_, index) => Math.min(2 ** index, maxPauseSeconds));
  return timeoutSeconds * (retries + 1) + pauses.reduce((sum, pause) => sum + pause, 0);
}

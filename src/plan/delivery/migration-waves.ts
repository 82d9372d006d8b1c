import { calleesOf, jobsBefore, jobsBeforeJob, type StartedJob, type StartedServices } from "../jobs/index.ts";

/** The settings that order services and jobs. */
export interface OrderedApps {
  readonly services: Readonly<Record<string, StartedServices[string] & Pick<StartedJob, "calls">>>;
  readonly jobs: Readonly<Record<string, StartedJob>>;
}

/**
 * Argo CD's sync wave of each service and job: a migration follows the services that it calls and the migration before it, and precedes those that wait for it. A
 * wave must become healthy before the next begins, so a caller is never in an earlier wave than its callee, unless a migration needs it.
 */
export function migrationWaves({ services, jobs }: OrderedApps): Map<string, number> {
  const all = { ...services, ...jobs };
  const neighbours = (name: string) => [...calleesOf(all[name] ?? {}), ...(services[name]?.after ?? [])];
  const migrations = Object.keys(jobs).filter((name) => (jobs[name]?.before ?? []).length > 0);
  const needed = new Set(migrations.flatMap(neighbours));
  for (const name of needed) for (const other of neighbours(name)) needed.add(other);
  const waves = new Map(Object.keys(all).map((name) => [name, 0]));
  const latest = (names: readonly string[]) => Math.max(0, ...names.map((name) => waves.get(name) ?? 0));
  const waveOf = (name: string): number => {
    if (migrations.includes(name)) return latest([...neighbours(name), ...jobsBeforeJob(name, jobs)]) + 1;
    const awaited = [...jobsBefore(name, jobs), ...jobsBeforeJob(name, jobs)];
    const others = needed.has(name) ? (services[name]?.after ?? []) : neighbours(name);
    return Math.max(latest(others), awaited.length === 0 ? 0 : latest(awaited) + 1);
  };
  // The stack's checks refuse cycles through a migration, so the waves stop rising.
  for (let hasRisen = true; hasRisen;) {
    hasRisen = false;
    for (const [name, wave] of waves) {
      waves.set(name, waveOf(name));
      hasRisen ||= waves.get(name) !== wave;
    }
  }
  return waves;
}

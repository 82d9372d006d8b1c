import { calleesOf, type StartedJob } from "../jobs/index.ts";
import { type BackedUpService, databaseVolume, type VolumeBackupPlan, volumeBackups } from "../platform/index.ts";

/** The settings that decide which databases a job can change. */
export interface MigratedStack {
  readonly backup?: { readonly clone?: boolean | undefined } | undefined;
  readonly services: Readonly<Record<string, BackedUpService & Pick<StartedJob, "calls">>>;
}

/**
 * The backups of the databases that a job with `before` can migrate. These are the databases that it calls. If it calls none itself, as
 * with a connection pooler or a `call`, they are the nearest ones that its callees call.
 */
export function migratedDatabases({ backup, services }: MigratedStack, job: StartedJob): VolumeBackupPlan[] {
  if (backup === undefined || (job.before ?? []).length === 0) return [];
  const backups = volumeBackups(services, backup.clone).filter(
    ({ service, volume, dump }) => dump !== undefined || databaseVolume(services[service] ?? {})?.volume === volume,
  );
  const reached = new Set<string>();
  for (let next = calleesOf(job); next.length > 0;) {
    for (const name of next) reached.add(name);
    const found = backups.filter(({ service }) => reached.has(service));
    if (found.length > 0) return found;
    next = next.flatMap((name) => calleesOf(services[name] ?? {})).filter((name) => !reached.has(name));
  }
  return [];
}

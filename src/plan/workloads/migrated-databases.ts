import { type NamespaceRole, namespaceRoleOf } from "../calls/index.ts";
import { calleesOf, type StartedJob } from "../jobs/index.ts";
import { type BackedUpService, databaseVolume, type VolumeBackupPlan, volumeBackups } from "../platform/index.ts";
import { sharedClaimOf } from "../services/index.ts";

/** The settings that decide which databases a job can change. */
export interface MigratedStack {
  readonly backup?: { readonly clone?: boolean | undefined } | undefined;
  readonly services: Readonly<Record<string, BackedUpService & Pick<StartedJob, "calls">>>;
}

/**
 * The databases that a job with `before` can migrate. These are the databases that it calls. If it calls none itself, as with a connection
 * pooler or a `call`, they are the nearest ones that its callees call.
 */
function nearest<Database extends { readonly service: string }>(
  databases: readonly Database[],
  services: MigratedStack["services"],
  job: StartedJob,
): Database[] {
  if ((job.before ?? []).length === 0) return [];
  const reached = new Set<string>();
  for (let next = calleesOf(job); next.length > 0;) {
    for (const name of next) reached.add(name);
    const found = databases.filter(({ service }) => reached.has(service));
    if (found.length > 0) return found;
    next = next.flatMap((name) => calleesOf(services[name] ?? {})).filter((name) => !reached.has(name));
  }
  return [];
}

/** The backups of the databases that a job can migrate. */
export function migratedDatabases({ backup, services }: MigratedStack, job: StartedJob): VolumeBackupPlan[] {
  if (backup === undefined) return [];
  const backups = volumeBackups(services, backup.clone).filter(
    ({ service, volume, dump }) => dump !== undefined || databaseVolume(services[service] ?? {})?.volume === volume,
  );
  return nearest(backups, services, job);
}

/** The claim of a database's first pod. */
export interface DatabaseClaim {
  readonly service: string;
  readonly namespace: string;
  readonly name: string;
}

/** A known database, one with commands for its dump, or a StatefulSet, has its data in these volumes. */
export function dataVolumesOf(service: BackedUpService): string[] {
  const known = databaseVolume(service)?.volume;
  return Object.entries(service.volumes ?? {}).flatMap(([volume, { backup }]) =>
    volume === known || typeof backup === "object" || (known === undefined && service.kind === "StatefulSet")
      ? volume
      : [],
  );
}

/** For each job with `before`, the claims of the databases that it can migrate, whether they have backups or not. */
export function migratedClaims({
  services,
  jobs,
  namespaces,
}: Pick<MigratedStack, "services"> & {
  readonly jobs: Readonly<Record<string, StartedJob>>;
  readonly namespaces: Readonly<Record<NamespaceRole, string>>;
}): Map<string, DatabaseClaim[]> {
  const claims = Object.entries(services).flatMap(([service, settings]) =>
    dataVolumesOf(settings).map((volume) => ({
      service,
      namespace: namespaces[namespaceRoleOf(settings)],
      name: sharedClaimOf(service, settings.kind, volume, settings.volumes?.[volume]) ?? `${volume}-${service}-0`,
    })),
  );
  const migrations = Object.entries(jobs).filter(([, { before = [] }]) => before.length > 0);
  return new Map(migrations.map(([name, job]) => [name, nearest(claims, services, job)]));
}

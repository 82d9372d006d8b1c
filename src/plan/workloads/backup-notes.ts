import { objectsOf, podsOf } from "../calls/index.ts";
import { databaseOf } from "../images/index.ts";
import { databaseVolume } from "../platform/index.ts";
import { list } from "../util/index.ts";
import { stackBackups } from "./claim-backups.ts";

const inconsistent = "files of a running database are no consistent copy, and may restore without some rows";

/** What users need to know about the method by which each of their volumes is backed up. */
export function backupNotes(sources: Parameters<typeof stackBackups>[0]): {
  readonly warnings: readonly string[];
  readonly hints: readonly string[];
} {
  const { services, additions = {}, backup } = sources;
  const volumes = new Map(
    stackBackups({ services, backup }).map((item) => [
      `quorum:services.${item.service}.volumes.${item.volume}.backup`,
      item,
    ]),
  );
  const locked = [...volumes].filter(([, { dump }]) => dump?.database === "mongodb");
  const hints = locked.map(([key]) => `${key}: writes to MongoDB wait while it is dumped; see docs/apps/databases.md`);
  if (backup?.clone === true) return { warnings: [], hints };
  const copied = [...volumes].filter(([, { dump }]) => dump === undefined);
  const ofDatabases = copied.filter(
    ([, { service, volume }]) => databaseVolume(services[service] ?? {})?.volume === volume,
  );
  const unchosen = copied.filter(([, { service, volume }]) => services[service]?.volumes?.[volume]?.backup === true);
  const added = Object.values(additions).filter(
    (source) =>
      source.backup === true &&
      objectsOf(source)
        .filter(({ kind }) => kind === "Deployment" || kind === "StatefulSet")
        .flatMap((object) => podsOf(object)?.spec?.containers ?? [])
        .some(
          ({ image = "" }) =>
            databaseOf(image.replace(/(^|\/)bitnami\w*\/(postgres|mongo)?(ql|db)?/, "$1$2")) !== undefined,
        ),
  );
  return {
    warnings: [
      ...ofDatabases.map(([key]) => `${key} copies files, but ${inconsistent}; set it to true for a dump`),
      ...added.map(
        ({ key }) =>
          `${key}.backup copies files, but ${inconsistent}; move the database to quorum:services for a dump, or set quorum:backup.clone`,
      ),
    ],
    hints: [
      ...hints,
      ...(unchosen.length === 0
        ? []
        : [
            `${list(unchosen.map(([key]) => key))}: files are copied while they are in use, so a database among them, such as SQLite, may not restore; see docs/apps/databases.md, or write backup: files to accept that`,
          ]),
    ],
  };
}

import { parseImage } from "./parse-image.ts";

export type DatabaseEngine = "postgres" | "mysql" | "mariadb" | "mongodb";

/** A database server with the entrypoint script and the directories of its official image. */
export interface Database {
  readonly engine: DatabaseEngine;
  /** Undefined if the tag has none, such as `latest`. */
  readonly major: number | undefined;
  /** For PostgreSQL without a major version or PGDATA: the directory that contains the data directory of any version. */
  readonly dataDirectory: string;
}

/** Data directory of PostgreSQL's image up to release 17, where most users mount a volume. */
export const postgresData = "/var/lib/postgresql/data";
/** Mount path from release 18 on; the image does not start with a volume at the old path. */
export const postgresHome = "/var/lib/postgresql";

/** By the last component of the repository, so that mirrors and images such as ghcr.io/immich-app/postgres count. */
const engines: ReadonlyMap<string, DatabaseEngine> = new Map([
  ["postgres", "postgres"],
  ["pgvector", "postgres"],
  ["postgis", "postgres"],
  ["timescaledb", "postgres"],
  ["mysql", "mysql"],
  ["mariadb", "mariadb"],
  ["mongo", "mongodb"],
]);

/** Publishers whose images have the same names, but other scripts and directories. */
const otherLayouts = /(^|\/)(bitnami\w*|linuxserver|cloudnative-pg)\//;

function majorOf(engine: DatabaseEngine, name: string, tag: string): number | undefined {
  const leading = /^(\d{1,2})(?:$|[.-]|alpha|beta|rc)/.exec(tag)?.[1];
  if (engine !== "postgres") return leading === undefined ? undefined : Number(leading);
  // The tags of these two start with the version of the extension: 2.17.2-pg16.
  const isExtension = name === "pgvector" || name === "timescaledb";
  const major = Number(/(?:^|-)pg(\d\d)/.exec(tag)?.[1] ?? (isExtension ? undefined : leading));
  return major >= 9 ? major : undefined;
}

/** @see https://github.com/docker-library/postgres/pull/1259 */
function postgresDirectory(major: number | undefined): string {
  if (major === undefined) return postgresHome;
  return major <= 17 ? postgresData : `${postgresHome}/${major}/docker`;
}

/**
 * The database that an image runs; undefined for other images.
 *
 * @param image as users write it or as pods have it, such as `postgres:18-alpine`
 * @param env the container's variables; only strings count
 */
export function databaseOf(image: string, env: Readonly<Record<string, unknown>> = {}): Database | undefined {
  const { repository = "", tag = "" } = parseImage(image) ?? {};
  const name = repository.slice(repository.lastIndexOf("/") + 1);
  const engine = engines.get(name);
  if (engine === undefined || otherLayouts.test(repository)) return undefined;
  const major = majorOf(engine, name, tag);
  if (engine !== "postgres")
    return { engine, major, dataDirectory: engine === "mongodb" ? "/data/db" : "/var/lib/mysql" };
  const given = env["PGDATA"];
  const isGiven = typeof given === "string" && given !== "";
  return { engine, major, dataDirectory: isGiven ? given.replace(/(?<=.)\/+$/, "") : postgresDirectory(major) };
}

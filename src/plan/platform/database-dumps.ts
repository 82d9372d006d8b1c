import { type DatabaseEngine, databaseServer, isInDirectory, mountHolding } from "../images/index.ts";
import { servicePortOf, workloadNames } from "../services/index.ts";
import type { DumpCommands } from "./volume-backup-script.ts";
import type { BackedUpService, ClaimBackup } from "./volume-backup.ts";

/** How the database on a claim is dumped. */
export interface DatabaseDump {
  readonly database: DatabaseEngine | DumpCommands;
  /** DNS name and port of the server that has the claim. */
  readonly host: string;
  readonly port: number;
  /** The port at `host`, if that is a Service which has another one. @default port */
  readonly servicePort?: number;
  /** Whether the server may refuse to initialize a volume that has a hidden file in its root. */
  readonly needsEmptyVolume: boolean;
}

/** The volume that has the data directory of a service's known database, with that database. */
export function databaseVolume(
  service: BackedUpService,
): { readonly volume: string; readonly engine: DatabaseEngine; readonly isInRoot: boolean } | undefined {
  const { image = "", env, command = [], args = [] } = service;
  const server = databaseServer({ image, env, args: [...command, ...args].filter((word) => typeof word === "string") });
  if (server === undefined) return undefined;
  const mounts = Object.entries(service.volumes ?? {}).map(([volume, { mountPath = "" }]) => ({ volume, mountPath }));
  const found =
    mountHolding(server, mounts) ??
    // Without a version, PostgreSQL's directory is somewhere below this one.
    mounts.find(({ mountPath }) => server.major === undefined && isInDirectory(mountPath, server.dataDirectory));
  return (
    found && {
      volume: found.volume,
      engine: server.engine,
      isInRoot: isInDirectory(found.mountPath, server.dataDirectory),
    }
  );
}

/**
 * The database that a volume's backup dumps; undefined if it copies files.
 *
 * @param clone whether files are read from a clone of the volume, which is as consistent as a dump
 */
export function dumpedDatabase(
  service: BackedUpService,
  volume: string,
  clone: boolean,
): DatabaseDump["database"] | undefined {
  const { backup = false } = service.volumes?.[volume] ?? {};
  if (backup === false || backup === "files") return undefined;
  if (backup !== true) return backup;
  const known = databaseVolume(service);
  return known?.volume === volume && !clone ? known.engine : undefined;
}

/** The dump of a claim; undefined if its files are copied. */
export function dumpOf(
  { service: name, volume, ordinal }: Pick<ClaimBackup, "service" | "volume" | "ordinal">,
  service: BackedUpService,
  clone: boolean,
): DatabaseDump | undefined {
  const { port, headless = false } = service;
  const database = dumpedDatabase(service, volume, clone);
  if (database === undefined || port === undefined) return undefined;
  const host = ordinal === undefined ? name : `${name}-${ordinal}.${headless ? name : workloadNames(name).peers}`;
  const needsEmptyVolume =
    database === "postgres" ? (databaseVolume(service)?.isInRoot ?? true) : typeof database !== "string";
  const servicePort =
    ordinal === undefined && !headless
      ? servicePortOf({
          port,
          servicePort: service.servicePort,
          expose: service.expose as { readonly port: number } | undefined,
        })
      : port;
  return { database, host, port, ...(servicePort !== port && { servicePort }), needsEmptyVolume };
}

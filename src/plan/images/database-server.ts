import { type Database, databaseOf, postgresData, postgresHome } from "./databases.ts";

/** What a container runs. */
export interface ContainerProcess {
  readonly image: string;
  readonly env?: Readonly<Record<string, unknown>> | undefined;
  readonly command?: readonly string[] | undefined;
  readonly args?: readonly string[] | undefined;
}

export interface DatabaseServer extends Database {
  /** Whether the container starts the server directly: a script may do anything, and a client has no data. */
  readonly isCertain: boolean;
  /** The image's VOLUME. Without a mount at exactly this path, containerd mounts a temporary directory there. */
  readonly imageVolume: string | undefined;
}

const serverProgram = /(^|\/)(postgres|mysqld|mariadbd|mongod)$|^-/;
const directoryFlag = /(?:^|\s)(?:--datadir|--dbpath|-D|(?:--)?data[_-]directory)[=\s]+(\/\S*[^\s/])/;

/** The database of a container, with the data directory of its arguments if they have one. */
export function databaseServer({ image, env, command = [], args = [] }: ContainerProcess): DatabaseServer | undefined {
  const database = databaseOf(image, env);
  if (database === undefined) return undefined;
  const words = [...command, ...args];
  const program = words.find((word) => !word.endsWith("docker-entrypoint.sh"));
  const { engine, major, dataDirectory } = database;
  const ofPostgres = major === undefined ? undefined : major <= 17 ? postgresData : postgresHome;
  return {
    ...database,
    dataDirectory: directoryFlag.exec(words.join(" "))?.[1] ?? dataDirectory,
    isCertain: program === undefined || serverProgram.test(program),
    imageVolume: engine === "postgres" ? ofPostgres : dataDirectory,
  };
}

export const isInDirectory = (path: string, directory: string): boolean => `${path}/`.startsWith(`${directory}/`);

/** The mount that receives the files of a directory; undefined if they stay in the container. */
export function mountHolding<Mount extends { readonly mountPath: string }>(
  { dataDirectory, imageVolume }: Pick<DatabaseServer, "dataDirectory" | "imageVolume">,
  mounts: readonly Mount[],
): Mount | undefined {
  const [deepest] = mounts
    .filter(({ mountPath }) => isInDirectory(dataDirectory, mountPath))
    .sort((a, b) => b.mountPath.length - a.mountPath.length);
  const isHidden =
    imageVolume !== undefined &&
    isInDirectory(dataDirectory, imageVolume) &&
    imageVolume.length > (deepest?.mountPath.length ?? 0);
  return isHidden ? undefined : deepest;
}

import { parseImage, postgresData, postgresHome, postgresRequirements } from "../images/index.ts";
import { lines, shellText } from "../util/index.ts";
import type { ServiceKeys, Slice } from "../../config/schema/slice.ts";
import type { DatabaseDump } from "./database-dumps.ts";
import { databaseScript, drillDiskPercent, untouchedExitCode, volumeIdFile } from "./volume-backup-script.ts";

/** Mount path of a volume while it is filled. Not /data, below which MongoDB's image has volumes of its own. */
export const fillMountPath = "/mnt/volume";

/** Script that copies an archive into a volume, with the step as its argument. */
export const volumeFillScript = shellText("volume-fill.sh", {
  data: fillMountPath,
  id: volumeIdFile,
  untouched: untouchedExitCode,
  limit: drillDiskPercent,
});

/** What the script of `dumpLoadScript` reports: the start of lines for the user, its last line, and the exit code that asks for a second attempt. */
export const dumpLoadReports = { note: "note: ", loaded: "the dump is loaded", again: 75 };

/** Script that loads a dump from standard input into a server on a copy of its volume: components/programs/databases/fill.sh. */
export function dumpLoadScript(database: DatabaseDump["database"]): string {
  const own = typeof database === "string" ? [`databases/fill-${database === "mariadb" ? "mysql" : database}.sh`] : [];
  const functions = ["databases/fill.sh", ...own].map((file) => shellText(file, dumpLoadReports));
  return lines(databaseScript(database), ...functions, "fill_database");
}

/** Settings of a service that determine where existing files belong. */
export interface FilledService extends Slice<ServiceKeys, "image" | "secrets.generated"> {
  readonly env: Readonly<Record<string, string>>;
}

/** Variables of databases that only apply while their data directory is empty. */
const initialPassword =
  /^(POSTGRES_PASSWORD|(MYSQL|MARIADB)_(ROOT_)?PASSWORD|MONGO_INITDB_ROOT_PASSWORD|RABBITMQ_DEFAULT_PASS|ELASTIC_PASSWORD|DOCKER_INFLUXDB_INIT_PASSWORD)$/;

export const isInitialPassword = (variable: string): boolean => initialPassword.test(variable);

/** Generated passwords of a service that existing data do not have. */
export const newPasswords = ({ secrets }: Pick<FilledService, "secrets">): string[] =>
  Object.keys(secrets.generated).filter(isInitialPassword);

/** The release of PostgreSQL that a service runs; undefined for other images. */
export function postgresRelease(image: string): string | undefined {
  if (postgresRequirements(image) === undefined) return undefined;
  return /(?:^|pg)(\d+)/.exec(parseImage(image)?.tag ?? "")?.[1];
}

/** Directory of PostgreSQL's data, from the volume's root; undefined if it is the directory that other files go to. */
export function postgresDirectory(
  { image, env }: Pick<FilledService, "image" | "env">,
  mountPath: string,
): string | undefined {
  const release = postgresRelease(image);
  const isHome = mountPath === postgresHome && release !== undefined;
  const path = env["PGDATA"] ?? (isHome ? `${postgresHome}/${release}/docker` : postgresData);
  return path.startsWith(`${mountPath}/`) ? path.slice(mountPath.length + 1) : undefined;
}

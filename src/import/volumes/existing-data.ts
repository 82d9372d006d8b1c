import { join, resolve } from "node:path/posix";
import { databaseServer, postgresData, postgresHome, postgresRequirements } from "../../plan/images/index.ts";
import { projectRoot } from "../../system/paths.ts";
import { type ExternalVolume, isNamed, isWithin, type Mount } from "../compose/mounts.ts";
import type { Service } from "../images/built-image.ts";
import { variablesOf } from "../images/dockerfile.ts";
import { isEmpty, type ProjectFiles } from "../project/project-files.ts";
import type { Data, SharedVolume, StackVolumes, VolumeContext } from "./compose-claims.ts";

/** Files that a volume has in Docker, and that its new one starts without. */
export interface ExistingData {
  /** The source: a path, a Docker volume, or a network share. */
  readonly from: string | ExternalVolume;
  readonly volume: string;
  /** The mount path in the service. */
  readonly target: string;
}

/** Volume settings that depend on the PostgreSQL version. */
interface PostgresVolumes {
  readonly volumes: StackVolumes;
  readonly env?: Readonly<Record<string, string>>;
}

/** Whether files are known to exist, with the secrets that they were written with. */
export const hasFiles = ({ source, elsewhere, nfs }: Mount, files: ProjectFiles): boolean =>
  elsewhere !== undefined || nfs !== undefined || (source !== undefined && !isNamed(source) && !isEmpty(source, files));

/** Existing files of a service's volumes; those of a shared volume are listed for its first user. */
export function existingDataOf(
  name: string,
  {
    data,
    claims,
    files,
  }: { readonly data: readonly Data[]; readonly claims: readonly SharedVolume[]; readonly files: ProjectFiles },
): ExistingData[] {
  return data.flatMap((item) => {
    const { service, mount } = item;
    const { source, target, elsewhere, nfs } = mount;
    const holds = (user: Data) => user === item || (user.service === service && isWithin(target, user.mount.target));
    const claim = claims.find(({ users }) => users.some(holds));
    const isFirst = claim?.users[0]?.service === service;
    const isPath = source !== undefined && !isNamed(source) && (source.startsWith("/") || !isEmpty(source, files));
    const from = elsewhere ?? (isPath ? source : undefined);
    if (service.name !== name || claim === undefined || !isFirst || from === undefined || nfs !== undefined) return [];
    return [{ from, volume: claim.name, target }];
  });
}

/**
 * Mounts a new PostgreSQL volume where its version expects it.
 *
 * @param declared the volumes of the image, which tell that if its tag does not
 */
export function forPostgres(
  image: string | undefined,
  volumes: StackVolumes,
  declared: readonly string[] = [],
): PostgresVolumes {
  const needs = postgresRequirements(image ?? "") ?? (declared.includes(postgresData) ? "folder" : undefined);
  const [name, volume] = Object.entries(volumes).find(([, { mountPath }]) => mountPath === postgresData) ?? [];
  const isKept =
    name !== undefined || Object.values(volumes).some(({ mountPath }) => isWithin(postgresData, mountPath));
  if (needs === "folder" && isKept) return { volumes, env: { PGDATA: `${postgresData}/pgdata` } };
  if (name === undefined || needs === undefined) return { volumes };
  return { volumes: { ...volumes, [name]: { ...volume, mountPath: postgresHome } } };
}

/** The PGDATA of an image with another layout than the official one, which the checks of a stack expect. */
export function ownDataDirectory({ image }: Service): Record<string, string> {
  const { PGDATA } = variablesOf(image?.config.Env);
  // In a Dockerfile, it may have variables of a base image that could not be read.
  const isUnsure = image?.built !== undefined && image.config.Env?.some((pair) => pair.startsWith("PATH=")) !== true;
  return PGDATA === undefined || isUnsure || isWithin(PGDATA, postgresHome) ? {} : { PGDATA };
}

/** Moves a PGDATA that is the mount of a new volume, whose owner is root, to a directory of it. */
export function belowMount(directory: string | undefined, volumes: StackVolumes, isServer: boolean): PostgresVolumes {
  const volume = Object.values(volumes).find(
    ({ mountPath, nfs }) => mountPath === directory?.replace(/\/$/, "") && nfs === undefined,
  );
  return volume === undefined || !isServer ? { volumes } : { volumes, env: { PGDATA: `${volume.mountPath}/pgdata` } };
}

/** The arguments with which MySQL 5.6 and 5.7 accept a new volume that has lost+found. */
export function forOldMysql(
  image: string | undefined,
  {
    command,
    args = [],
  }: { readonly command: readonly string[] | undefined; readonly args: readonly string[] | undefined },
  volumes: StackVolumes,
): readonly string[] {
  const server = databaseServer({ image: image ?? "", command, args });
  const isNeeded =
    server?.engine === "mysql" &&
    /:5(\.[67]|-|@|$)/.test(image ?? "") &&
    server.isCertain &&
    Object.keys(volumes).length > 0;
  return isNeeded ? [...args, "--ignore-db-dir=lost+found"] : args;
}

/** Destination of the files that Docker has at `target`; undefined if the PostgreSQL version cannot use an older version's files. */
function destinationOf(target: string, { volumes, env = {} }: PostgresVolumes): string | undefined {
  if (target !== postgresData) return target;
  const isMoved = !Object.values(volumes).some(({ mountPath }) => mountPath === target);
  return isMoved ? undefined : (env["PGDATA"] ?? target);
}

/** Reports each volume that Docker has files for, with the command that copies them. */
export function reportData(
  { name, label }: Service,
  existing: readonly ExistingData[],
  { isPlaced, data }: { readonly isPlaced: boolean; readonly data: PostgresVolumes },
  {
    stack,
    directory,
    files,
    report,
  }: Pick<VolumeContext, "directory" | "files" | "report"> & { readonly stack: string },
): void {
  for (const { from, volume, target } of existing) {
    const what = typeof from === "string" ? from : "docker" in from ? `the Docker volume ${from.docker}` : from.share;
    const { mountPath = target } = data.volumes[volume] ?? {};
    const below = isWithin(target, mountPath) && target !== postgresData ? target.slice(mountPath.length) : "";
    const fill = `npx quorum fill --stack ${stack} ${label}/${volume}${below}`;
    const say = (text: string): void => report(name, `the volume ${volume} starts empty; ${text}`);
    if (!isPlaced && destinationOf(target, data) === undefined)
      say(`PostgreSQL needs a dump of ${what}: docs/apps/dumps.md`);
    else if (typeof from === "string" && files.names(from) === undefined)
      say(`if Compose runs on another machine, run there: ${fill} DIRECTORY`);
    else if (typeof from === "string") say(`to copy its data: ${fill} ${pathOf(from, directory)}`);
    else if ("docker" in from) say(`to copy its data: ${fill} docker:${from.docker}`);
    else say(`to copy ${what}, mount it here, then: ${fill} DIRECTORY`);
  }
}

/** A path for commands that run in the checkout's root. */
function pathOf(path: string, directory: string): string {
  if (/^[/~]/.test(path)) return path;
  const joined = join(directory, path);
  if (!joined.startsWith("..")) return `./${joined}`;
  const whole = resolve(projectRoot, joined);
  return whole.length < joined.length ? whole : joined;
}

import { podVolumeName } from "../../plan/services/index.ts";
import { fromStack } from "../compose/compose-paths.ts";
import { isFileName, isNamed, isWithin, type Mount, mountsOf, scratchOf } from "../compose/mounts.ts";
import { commandOf, replicasOf } from "../compose/services.ts";
import { publicImage } from "../images/builds.ts";
import type { Service } from "../images/built-image.ts";
import { dataOf } from "../images/known-images.ts";
import { hasSources, isDataOf, isWebServer } from "../images/mounted-code.ts";
import { configFiles } from "../project/config-files.ts";
import { exists, type ProjectFiles } from "../project/project-files.ts";
import {
  claimsOf,
  type Data,
  reportClaim,
  type StackVolumes,
  type VolumeContext,
  volumesOf,
} from "./compose-claims.ts";
import { withDeclared } from "./declared.ts";
import { type ExistingData, existingDataOf, hasFiles } from "./existing-data.ts";
import { canCopy, copyContainers } from "./image-files.ts";
import { isSkipped, volumesOfImage } from "./skipped-mounts.ts";

/** Where a service's files come from. */
export interface Storage {
  readonly volumes: StackVolumes;
  /** Additional `volumeMounts` of the container, for directories of these volumes. */
  readonly nested: readonly object[];
  /** They fill new volumes. */
  readonly initContainers: readonly object[];
  /** Files of the project, by the path at which they are mounted: from the stack file, and from the Compose file. */
  readonly config: Readonly<Record<string, { readonly file: string; readonly source: string }>>;
  /** Contents of these files, by the same paths. */
  readonly strings: Readonly<Record<string, string>>;
  readonly existing: readonly ExistingData[];
  /** Whether the service has run before, judging by its files. */
  readonly hasData: boolean;
}

/** The volumes and files of all services; a shared volume becomes one claim. */
export function storageOf(services: readonly Service[], context: VolumeContext): Map<string, Storage> {
  const { files, directory, declared, docker } = context;
  const data: Data[] = [];
  const isShared = (source: string) =>
    services.filter(({ keys }) => mountsOf(keys).some((mount) => mount.source === source)).length > 1;
  const hasWriter = (source: string) =>
    services.some(({ keys }) => mountsOf(keys).some((mount) => mount.source === source && !mount.readOnly));
  // One that only reads a directory gets the volume to which another one writes.
  const isFilled = (source: string | undefined) =>
    services.some((item) =>
      mountsOf(item.keys).some(
        (mount) =>
          mount.source === source &&
          isForData(item, mount, files) &&
          !isSkipped(item, mount, { ...context, isShared, hasWriter, report: () => undefined }),
      ),
    );
  const placed = services.map((service) =>
    [...mountsOf(service.keys), ...mountsOfImage(service, context)].flatMap((written) => {
      const mount = withDeclared(written, declared, docker);
      if (isSkipped(service, mount, { ...context, isShared, hasWriter })) return [];
      const found = configOf(service, mount, isForData(service, mount, files) || isFilled(mount.source), context);
      if (found === undefined) data.push({ service, mount });
      return found ?? [];
    }),
  );
  const claims = claimsOf(data);
  for (const claim of claims) reportClaim(claim, context);
  return new Map(
    services.map((service, index) => {
      const { name } = service;
      const own = placed[index] ?? [];
      const config = Object.fromEntries(
        own.map(([source, path]) => [path, { file: fromStack(directory, source), source }]),
      );
      const strings = Object.fromEntries(own.map(([file, source]) => [source, files.text(file) ?? ""]));
      const volumes = Object.fromEntries(claims.flatMap((claim) => volumesOf(claim, name)));
      const existing = existingDataOf(name, { data, claims, files });
      const hasData = data.some((item) => item.service === service && hasFiles(item.mount, files));
      const nested = nestedMounts(volumesOfImage(service, files), volumes);
      const mounts = data.flatMap((item) => (item.service === service ? item.mount : []));
      const initContainers = canCopy(service, files) ? copyContainers(mounts, volumes) : [];
      return [name, { volumes, nested, initContainers, config, strings, existing, hasData }];
    }),
  );
}

/** The container runtime puts an empty directory over each volume of an image, unless something is mounted at exactly that path. */
function nestedMounts(declared: readonly string[], volumes: Storage["volumes"]): object[] {
  return declared.flatMap((path) =>
    Object.entries(volumes).flatMap(([name, { mountPath }]) =>
      isWithin(path, mountPath)
        ? [{ name: podVolumeName(name), mountPath: path, subPath: path.slice(mountPath.length + 1) }]
        : [],
    ),
  );
}

/** Volumes that only the image of a service declares: Docker keeps them when it recreates the container. */
function mountsOfImage(service: Service, { files, isJob, isRead }: VolumeContext): Mount[] {
  const { keys } = service;
  // Each replica would have its own, and a job does not need it later.
  if (!isRead || isJob(service) || replicasOf(keys) !== undefined) return [];
  const data = dataOf(publicImage(keys, files));
  const declared = volumesOfImage(service, files);
  const main = declared.filter((path) =>
    data.some((item) => item === path || isWithin(item, path) || isWithin(path, item)),
  );
  const scratch = [...scratchOf(keys), "/tmp"];
  // A mount of a parent directory does not count: the container runtime puts the image's volume over it.
  const isMounted = (path: string) =>
    mountsOf(keys).some(({ target }) => target === path) ||
    scratch.some((item) => item === path || isWithin(path, item));
  return (main.length > 0 ? main : declared)
    .filter((path) => !isMounted(path))
    .map((target) => ({ source: undefined, target, readOnly: false, isTmpfs: false, isOfImage: true }));
}

const settingsPath = /\/etc\/|\.d(\/|$)/;

/** Whether a mounted directory becomes a volume, as it is written to and Git does not have its files. Outside Git, only settings, a web server's pages and files of the command are taken for the project's. */
function isForData(service: Service, mount: Mount, files: ProjectFiles): boolean {
  const { source = "", target, readOnly } = mount;
  if (readOnly) return false;
  const { keys } = service;
  const command = [...commandOf(service), JSON.stringify(keys["healthcheck"] ?? "")].join(" ");
  const isSettings =
    settingsPath.test(target) ||
    target === keys["working_dir"] ||
    (isWebServer(service, files) && hasSources(service, mount, files)) ||
    (files.names(source) ?? []).some((name) => command.includes(`${target}/${name}`));
  return isDataOf(service, target, files) || !(files.isAllTracked(source) ?? isSettings);
}

/** Files of the project, each with its mount path; undefined for data. */
function configOf(
  service: Service,
  { source, target, readOnly }: Mount,
  isData: boolean,
  { files, report }: VolumeContext,
): [string, string][] | undefined {
  const { name } = service;
  if (source === undefined || isNamed(source)) return undefined;
  const text = files.text(source);
  if (text === undefined && files.names(source) === undefined && (isFileName(target) || exists(source, files))) {
    const reason = exists(source, files) ? "is binary or too large" : "does not exist";
    report(
      name,
      `{} ${reason}, so it is not mounted; copy it in a Dockerfile, or if the app writes it: mount a volume at its directory`,
      source,
    );
    return [];
  }
  const inside = text === undefined && !isData ? configFiles(source, files) : undefined;
  const found =
    text === undefined
      ? inside?.map((file): [string, string] => [file, `${target}${file.slice(source.length)}`])
      : [[source, target] as [string, string]];
  const isOnlyRead =
    isWebServer(service, files) || (settingsPath.test(target) && (text ?? files.isTracked(source)) !== undefined);
  if (found !== undefined && !readOnly && !isOnlyRead)
    report(
      name,
      "unlike in Compose, the files of {} are read-only; if the app writes there: use a volume instead",
      target,
    );
  // A stack file allows no other characters in file names.
  return found?.map(([file, path]) => {
    const allowed = path.replace(/[^\w./-]+/g, "-");
    if (allowed !== path) report(name, `${path} is called ${allowed} here`);
    return [file, allowed];
  });
}

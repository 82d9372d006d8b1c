import { join } from "node:path/posix";
import type { Typed } from "../compose/compose-file.ts";
import { isNamed, isWithin, type Mount } from "../compose/mounts.ts";
import { conditionOf, replicasOf, waitingFor } from "../compose/services.ts";
import type { Service } from "../images/built-image.ts";
import { labelOf } from "../project/label-names.ts";
import type { ProjectFiles } from "../project/project-files.ts";
import type { Report } from "../project/todos.ts";
import type { DockerVolumes } from "./docker-volumes.ts";

/** A volume in the stack file's format. */
export interface StackVolume {
  readonly mountPath: string;
  /** Another service's claim. */
  readonly persistentVolumeClaim?: { readonly claimName: string };
  readonly [field: string]: unknown;
}

export type StackVolumes = Readonly<Record<string, StackVolume>>;

export interface VolumeContext {
  readonly files: ProjectFiles;
  /** Path of the Compose file's directory relative to the stack's file. */
  readonly directory: string;
  /** The file's top-level volumes. */
  readonly declared: Typed | undefined;
  readonly docker: DockerVolumes;
  /** Whether a service is known to run to completion. */
  readonly isJob: (service: Service) => boolean;
  /** Whether the configurations of images were read, as far as registries return them. */
  readonly isRead: boolean;
  readonly report: Report;
}

/** A process's data directory. */
export interface Data {
  readonly service: Service;
  readonly mount: Mount;
}

/** A volume and its users. */
export interface SharedVolume {
  readonly name: string;
  readonly users: readonly Data[];
}

/** Default size, as Compose files do not specify one. */
const storageGiB = 10;
/** Longest name of a volume. */
const nameLength = 30;
/** One claim for each source. A mount inside another volume is stored in that one. */
export function claimsOf(all: readonly Data[]): SharedVolume[] {
  const isInside = ({ service, mount }: Data) =>
    all.some((other) => other.service === service && isWithin(mount.target, other.mount.target));
  const keyOf = ({ service, mount: { source, target } }: Data) => {
    if (source === undefined) return `${service.name}:${target}`;
    return isNamed(source) ? source : `./${join(source)}`;
  };
  const bySource = Map.groupBy(all, keyOf);
  const taken = new Set<string>();
  return [...bySource.values()].flatMap((users) => {
    // A claim is created with its first user, so that is a job or a server if another user waits for it.
    const isAwaited = ({ service }: Data) =>
      waitingFor(
        service.name,
        users.map((user) => user.service),
      ).length > 0;
    const isDependency = ({ service }: Data) =>
      users.some((user) => conditionOf(user.service, service.name) === "service_healthy");
    const outer = users.filter((user) => !isInside(user));
    const first = outer.find(isAwaited) ?? outer.find(isDependency) ?? outer[0];
    if (first === undefined) return [];
    const { source, target, isOfImage = false } = first.mount;
    const last = (path = "") => path.split("/").at(-1) || "data";
    const names = source !== undefined && isNamed(source) ? [source] : [last(target)];
    const desired = (isOfImage ? ["data", last(target)] : names).map((item) => labelOf(item, nameLength));
    const label = (name: string) => users.map(({ service }) => `${service.label} ${name}`);
    const isFree = (name: string) => !label(name).some((item) => taken.has(item));
    let name = desired.find(isFree) ?? "";
    for (let count = 2; name === ""; count++) {
      const other = `${desired[0]?.slice(0, nameLength - 3) ?? ""}-${count}`;
      if (isFree(other)) name = other;
    }
    for (const item of label(name)) taken.add(item);
    return [{ name, users: [first, ...users.filter((user) => user !== first)] }];
  });
}

/** A pod affinity keeps the services that share a claim on one node. That is not enough for several replicas of the claim's own service. */
function needsManyWriters([first, ...others]: readonly Data[]): boolean {
  const isShared = others.some(({ service }) => service !== first?.service);
  return isShared && (replicasOf(first?.service.keys ?? {}) ?? 1) > 1;
}

export function reportClaim({ name, users }: SharedVolume, { report }: VolumeContext): void {
  const [first] = users;
  if (first === undefined) return;
  const { service, mount } = first;
  if (mount.nfsOptions !== undefined && mount.nfsOptions.length > 0)
    report(
      service.name,
      `{} is mounted without the options ${mount.nfsOptions.join()}; if the server needs them: a PersistentVolume with mountOptions, and its claim`,
      name,
    );
  if (needsManyWriters(users) && mount.nfs === undefined)
    report(
      service.name,
      "its replicas share {}, which needs a StorageClass with ReadWriteMany; without one, remove replicas and accessMode",
      name,
    );
}

/** A claim as the volumes of one of its users. */
export function volumesOf({ name, users }: SharedVolume, serviceName: string): [string, StackVolume][] {
  const [first] = users;
  const access = needsManyWriters(users) && { accessMode: "ReadWriteMany" };
  return users
    .filter(({ service }) => service.name === serviceName)
    .map((user, index): [string, StackVolume] => {
      const { target: mountPath, readOnly, nfs } = user.mount;
      if (nfs !== undefined)
        return [index === 0 ? name : `${name}-${index + 1}`, { mountPath, nfs, ...(readOnly && { readOnly }) }];
      if (user === first) return [name, { mountPath, storageGiB, ...access, ...(readOnly && { readOnly }) }];
      const claimName = `${first?.service.label ?? ""}-${name}`;
      const fields = { mountPath, persistentVolumeClaim: { claimName }, ...(readOnly && { readOnly }) };
      return [index === 0 ? name : `${name}-${index + 1}`, fields];
    });
}

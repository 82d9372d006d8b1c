import { oneProblem, type Problem, problemAt } from "../util/index.ts";
import type { JobKeys, Slice } from "../../config/schema/slice.ts";
import { workloadNames } from "./workload.ts";

/** The mounts in the container of a service or a job. */
export interface MountedDirectories extends Slice<JobKeys, "volumes?.*.mountPath" | "writable?" | "tmp?"> {
  /** Its volumes other than PersistentVolumeClaims. */
  readonly mounts?: Readonly<Record<string, { readonly mountPath: string }>> | undefined;
  readonly config?: Readonly<Record<string, unknown>> | undefined;
  readonly secrets?: { readonly files?: Readonly<Record<string, unknown>> | undefined } | undefined;
}

/**
 * Directories that only contain files of a service or a job, each with its configuration key. Files with an absolute
 * path are mounted separately.
 */
export function fileDirectories(
  name: string,
  { config = {}, secrets: { files = {} } = {} }: Pick<MountedDirectories, "config" | "secrets">,
): [path: string, key: string][] {
  const { configPath, secretsPath } = workloadNames(name);
  const all: [path: string, key: string, files: object][] = [
    [configPath, "config", config],
    [secretsPath, "secrets", files],
  ];
  return all.flatMap(([path, key, own]) =>
    Object.keys(own).some((file) => !file.startsWith("/")) ? [[path, key]] : [],
  );
}

/**
 * Duplicate mount paths, which the API server rejects. Mounts below another one are valid.
 *
 * @param key such as `quorum:services.web`
 * @param name of the service or the job
 * @param checked whether its claims have already been compared with each other, and with the directories of its files
 */
export function mountProblems(key: string, name: string, item: MountedDirectories, checked: boolean): Problem[] {
  const { volumes = {}, mounts = {}, writable = [], config = {}, secrets: { files = {} } = {} } = item;
  const taken = new Map<string, string>([
    ...(item.tmp === "image" ? [] : [["/tmp", "every pod has that by default"] as const]),
    ...fileDirectories(name, item).map(([path, of]) => [path, `it contains the files of ${of}`] as const),
  ]);
  const locations: (readonly [at: string, path: string])[] = [
    ...Object.entries({ ...volumes, ...mounts }).map(
      ([volume, { mountPath }]) => [`volumes.${volume}.mountPath`, mountPath] as const,
    ),
    ...writable.flatMap((directory, index) =>
      ["/", "/tmp"].includes(directory) ? [] : [[`writable.${index}`, directory] as const],
    ),
    ...Object.entries({ config, "secrets.files": files }).flatMap(([field, all]) =>
      Object.keys(all).flatMap((file) => (file.startsWith("/") ? [[`${field}.${file}`, file] as const] : [])),
    ),
  ];
  const hidden: Problem[] =
    item.tmp === "image" && !writable.includes("/")
      ? oneProblem(`${key}.tmp`, {
          value: "image",
          rule: "writable does not include the image",
          fix: "add / to writable, or remove tmp",
        })
      : [];
  const twice = locations.flatMap(([at, path], index): Problem[] => {
    const other = checked && index < Object.keys(volumes).length ? undefined : taken.get(path);
    taken.set(path, other ?? `${key}.${at} already has that path`);
    return other === undefined
      ? []
      : [problemAt(`${key}.${at}`, { value: `"${path}"`, rule: other, fix: "set another, or remove one of them" })];
  });
  return [...hidden, ...twice];
}

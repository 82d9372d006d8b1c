import type { Problem } from "../util/index.ts";
import { typeProblems } from "./type-problems.ts";

/** Keys of a service or a job whose values are in Kubernetes' own format. */
export interface KubernetesSources {
  /** The `valueFrom` of each variable. */
  readonly envValueFrom?: Readonly<Record<string, unknown>> | undefined;
  readonly envFrom?: readonly unknown[] | undefined;
  /** Volumes other than PersistentVolumeClaims. */
  readonly mounts?: Readonly<Record<string, { readonly source: unknown }>> | undefined;
}

/**
 * Fields that Kubernetes does not have.
 *
 * @param key such as `quorum:services.web`
 */
export function sourceProblems(key: string, { envValueFrom = {}, envFrom, mounts = {} }: KubernetesSources): Problem[] {
  return [
    ...Object.entries(envValueFrom).flatMap(([name, from]) =>
      typeProblems(`${key}.env.${name}.valueFrom`, from, "core.v1.EnvVarSource"),
    ),
    ...typeProblems(`${key}.envFrom`, envFrom, { list: "core.v1.EnvFromSource" }),
    ...Object.entries(mounts).flatMap(([name, { source }]) =>
      typeProblems(`${key}.volumes.${name}`, source, "core.v1.Volume"),
    ),
  ];
}

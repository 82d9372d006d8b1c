import { type DatabaseEngine, databaseOf } from "../../plan/images/index.ts";
import { isInitialPassword } from "../../plan/platform/index.ts";
import { setPasswords } from "../../engine/kubernetes/database-logins.ts";
import type { Kubectl } from "../../engine/kubernetes/kubectl.ts";
import { type LivePodSpec, specOf, templateOf } from "../../engine/kubernetes/live-fields.ts";
import { getMany, type KubectlReader } from "../../engine/kubernetes/read-objects.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import { secretReads } from "./secret-usage.ts";

type Container = LivePodSpec["containers"][number];

/** A value of a Secret that a server has copied into its volume: a new value in the Secret does not change it there. */
export interface StoredPassword {
  readonly workload: KubeObject;
  readonly container: Container;
  /** Undefined for a server whose passwords quorum cannot change. */
  readonly engine: DatabaseEngine | undefined;
  readonly key: string;
  /** Undefined if the container reads it from a file. */
  readonly variable: string | undefined;
}

/** A generated Secret in one namespace. */
export interface SecretInNamespace {
  readonly name: string;
  readonly keys: readonly string[];
  readonly namespace: string;
}

/**
 * The values of a Secret that servers have stored.
 *
 * @param engines databases with an image of their own, by the name of their workload
 */
export async function storedPasswords(
  kubectl: KubectlReader,
  secrets: readonly SecretInNamespace[],
  engines: Readonly<Record<string, DatabaseEngine>> = {},
): Promise<StoredPassword[]> {
  const read: StoredPassword[] = [];
  const workloads = await Promise.all(
    secrets.map(({ namespace }) => getMany(kubectl, ["deployments", "statefulsets"], namespace)),
  );
  for (const [index, secret] of secrets.entries())
    for (const workload of workloads[index] ?? [])
      for (const container of containersWithClaims(workload)) {
        const own = container.name === workload.metadata.name ? engines[container.name] : undefined;
        const engine = databaseOf(container.image ?? "")?.engine ?? own;
        read.push(
          ...secretReads(secret, container, templateOf(workload).spec?.volumes).map((item) => ({
            ...item,
            workload,
            container,
            engine,
          })),
        );
      }
  // A database's initialization can store any value. Apps name their variables as their database does, but only log in with them.
  const isOfClient = ({ key, variable }: StoredPassword) =>
    read.some((item) => item.engine !== undefined && item.key === key && item.variable === variable);
  return read.filter(
    (item) => item.engine !== undefined || (isInitialPassword(item.variable ?? "") && !isOfClient(item)),
  );
}

function containersWithClaims(workload: KubeObject): Container[] {
  const { containers = [], volumes = [] } = templateOf(workload).spec ?? {};
  const claims = [
    ...volumes
      .filter((volume) => volume.persistentVolumeClaim ?? volume.hostPath ?? volume.nfs)
      .map(({ name }) => name),
    ...(specOf(workload).volumeClaimTemplates ?? []).map(({ metadata }) => metadata.name),
  ];
  return containers.filter(({ volumeMounts = [] }) => volumeMounts.some(({ name }) => claims.includes(name)));
}

/** Whether `changePasswords` can change it. */
export const isChangeable = ({ engine, variable = "" }: StoredPassword): boolean =>
  engine !== undefined && isInitialPassword(variable);

/**
 * Changes the passwords in each pod of their databases; it can be repeated. The values go through standard input.
 *
 * @param values by key of the Secret
 * @throws if a database has no running pod, or rejects the change
 */
export async function changePasswords(
  kubectl: Kubectl,
  passwords: readonly StoredPassword[],
  values: Readonly<Record<string, string>>,
  log: (line: string) => void,
): Promise<void> {
  for (const all of Map.groupBy(passwords, ({ container }) => container).values()) {
    const [{ workload, container, engine }] = all as [StoredPassword & { engine: DatabaseEngine }];
    const byVariable = Object.fromEntries(all.map(({ variable = "", key }) => [variable, values[key] ?? ""]));
    await setPasswords(kubectl, { workload, container: container.name, engine }, byVariable);
    log(`${workload.metadata.namespace ?? "default"}/${workload.metadata.name}: the database has the new password`);
  }
}

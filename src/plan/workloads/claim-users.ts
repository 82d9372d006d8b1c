import { databaseServer, type DatabaseServer, knownImage, type KnownImages, mountHolding } from "../images/index.ts";
import type { ChartObject } from "../objects/index.ts";
import { listOf, mapOf, valueAt } from "../util/index.ts";

/** A claim as a container mounts it. */
export interface ClaimMount {
  /** Name of the volume in the pod. */
  readonly volume: string;
  readonly mountPath: string;
  readonly subPath: string;
  /** One claim, or one for each pod of a StatefulSet. */
  readonly claims: readonly string[];
  readonly isTemplate: boolean;
}

/** A container of a Deployment, a StatefulSet or a DaemonSet, with its claims. */
export interface ClaimUser {
  readonly workload: ChartObject;
  readonly container: string;
  readonly image: string;
  readonly mounts: readonly ClaimMount[];
  readonly database: DatabaseServer | undefined;
  /** Data directory of a known image; `mount` is undefined if it is on no claim. */
  readonly data: { readonly directory: string; readonly mount: ClaimMount | undefined } | undefined;
}

/** Values can be unknown in a preview, and of any type in a render by someone else. */
const textOf = (value: unknown): string => (typeof value === "string" ? value : "");
const at = (value: unknown, path: string): unknown => valueAt(value, path.split("."));

export const isServing = ({ apiVersion, kind }: Pick<ChartObject, "apiVersion" | "kind">): boolean =>
  apiVersion === "apps/v1" && ["Deployment", "StatefulSet", "DaemonSet"].includes(kind);

/** The containers of the workloads among these objects. */
export function claimUsers(objects: readonly ChartObject[], known: KnownImages): ClaimUser[] {
  return objects.filter(isServing).flatMap((workload) =>
    listOf(at(workload, "spec.template.spec.containers"))
      .map(mapOf)
      .map((container): ClaimUser => {
        const image = textOf(container["image"]);
        const [command, args] = [listOf(container["command"]).map(textOf), listOf(container["args"]).map(textOf)];
        const variables = listOf(container["env"]).map(
          (item) => [textOf(at(item, "name")), at(item, "value")] as const,
        );
        const database = databaseServer({ image, command, args, env: Object.fromEntries(variables) });
        const all = listOf(container["volumeMounts"]).map((mount) => mountOf(workload, mount));
        const directory = database?.dataDirectory ?? knownDirectory(image, [...command, ...args], all, known);
        const holder =
          directory === undefined
            ? undefined
            : mountHolding({ dataDirectory: directory, imageVolume: database?.imageVolume }, all);
        const mounts = all.filter(({ claims }) => claims.length > 0);
        const data =
          directory === undefined ? undefined : { directory, mount: mounts.find((mount) => mount === holder) };
        return { workload, container: textOf(container["name"]), image, mounts, database, data };
      }),
  );
}

/** Undefined if the arguments name a claim's directory, which is then probably the data directory. */
function knownDirectory(
  image: string,
  words: readonly string[],
  mounts: readonly ClaimMount[],
  known: KnownImages,
): string | undefined {
  const isNamed = mounts.some(({ mountPath, claims }) => claims.length > 0 && words.join(" ").includes(mountPath));
  // A mirror replaces the registry.
  const found = knownImage(image, known) ?? knownImage(image.slice(image.indexOf("/") + 1), known);
  return isNamed ? undefined : found?.data;
}

/** More pods than this add nothing to a message. */
const maxPods = 100;

function mountOf(workload: ChartObject, mount: unknown): ClaimMount {
  const volume = textOf(at(mount, "name"));
  const isTemplate = listOf(at(workload, "spec.volumeClaimTemplates")).some(
    (template) => at(template, "metadata.name") === volume,
  );
  const source = listOf(at(workload, "spec.template.spec.volumes")).find((item) => at(item, "name") === volume);
  const numberAt = (path: string) => [at(workload, path)].find((value) => typeof value === "number");
  // A StatefulSet that is scaled to zero still has its first claim.
  const pods = Math.min(maxPods, Math.max(1, numberAt("spec.replicas") ?? 1));
  const first = numberAt("spec.ordinals.start") ?? 0;
  const claims = isTemplate
    ? Array.from({ length: pods }, (_, index) => `${volume}-${workload.metadata.name}-${first + index}`)
    : [textOf(at(source, "persistentVolumeClaim.claimName"))].filter((name) => name !== "");
  const mountPath = textOf(at(mount, "mountPath")).replace(/\/+$/, "");
  return { volume, mountPath, subPath: textOf(at(mount, "subPath")), claims, isTemplate };
}

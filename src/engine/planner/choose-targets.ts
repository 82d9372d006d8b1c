import { refuseUnmatched, type Target } from "../targets.ts";
import type { InventoryEntry } from "../inventory/inventory.ts";
import { referredFiles } from "../kubernetes/last-good.ts";
import { type DesiredObject, identityOf, keyOf, type KubeObject, type ObjectIdentity } from "../runtime/objects.ts";
import { unknown } from "../runtime/registration.ts";
import { linkNodes, type Wave } from "../runtime/waves.ts";
import { type LivePodTemplate, specOf, templateOf } from "../kubernetes/live-fields.ts";

/** The part of a stack that `--target` selects. */
export interface Chosen {
  /** The program's waves in their order, with only the selected objects. */
  readonly waves: readonly Wave[];
  /** Keys of objects that are not targets but dependencies of one: they are missing in the cluster, or pods read them. */
  readonly needed: ReadonlySet<string>;
  /** Inventory entries that are not targets, and stay unchanged. */
  readonly others: readonly InventoryEntry[];
}

/**
 * @param known inventory entries of the stack
 * @param exists whether an object need not be created, because it exists or is a finished Job
 * @throws naming a target that matches no object
 */
export function chooseTargets(
  waves: readonly Wave[],
  targets: readonly Target[],
  known: readonly InventoryEntry[],
  exists: (desired: DesiredObject) => boolean,
): Chosen {
  const program = waves.flatMap(({ objects }) => objects);
  const isNamed = (object: ObjectIdentity, urn?: string) => targets.some(({ names }) => names(object, urn));
  refuseUnmatched(targets, [
    ...program.map(({ object, urn }) => ({ object: identityOf(object), urn })),
    ...known.map((object) => ({ object })),
  ]);
  const chosen = new Set(program.filter(({ object, urn }) => isNamed(identityOf(object), urn)));
  const needed = new Set<string>();
  const needs = requestsOf(program);
  // The loop also visits objects that are added in the meantime.
  for (const desired of chosen)
    for (const { other, isRead } of needs.get(desired) ?? []) {
      if (chosen.has(other) || (!isRead && exists(other))) continue;
      chosen.add(other);
      needed.add(other.key);
    }
  const inProgram = new Map(program.map((desired) => [desired.key, desired]));
  return {
    waves: waves.map(({ objects, gates }) => ({
      objects: objects.filter((desired) => chosen.has(desired)),
      gates: gates.filter((desired) => chosen.has(desired)),
    })),
    needed,
    others: known.filter((entry) => !isNamed(entry, inProgram.get(keyOf(entry))?.urn)),
  };
}

interface Need {
  readonly other: DesiredObject;
  /**
   * Whether pods read its content at startup. They are replaced when the content's hash in an annotation changes; if only the hash were
   * updated, they would keep the old content when the new content is applied.
   */
  readonly isRead: boolean;
}

/** Dependencies of each object: those of the program, and objects that its pods refer to by name. */
function requestsOf(program: readonly DesiredObject[]): Map<DesiredObject, Need[]> {
  const byKey = new Map(program.map((desired) => [desired.key, desired]));
  return new Map(
    linkNodes(program).map(({ desired, before }) => {
      const referred = referredObjects(desired.object).flatMap((identity) => byKey.get(keyOf(identity)) ?? []);
      return [
        desired,
        [
          ...[...before].map((node) => ({ other: node.desired, isRead: false })),
          ...referred.map((other) => ({ other, isRead: ["ConfigMap", "Secret"].includes(other.object.kind) })),
        ],
      ];
    }),
  );
}

/** API groups whose objects have standard pod specs. */
const withPods = /^(v1|apps\/.+|batch\/.+)$/;

/** The objects that the pods of a workload refer to by name. */
export function referredObjects(desired: KubeObject): ObjectIdentity[] {
  if (!withPods.test(desired.apiVersion)) return [];
  const object = withoutUnknowns(desired) as KubeObject;
  const { namespace } = object.metadata;
  const template =
    object.kind === "Pod" ? (object as LivePodTemplate) : templateOf(specOf(object).jobTemplate ?? object);
  const { serviceAccountName, imagePullSecrets = [], volumes = [] } = template.spec ?? {};
  const named = (kind: string, name: string | undefined) =>
    name === undefined ? [] : [{ apiVersion: "v1", kind, namespace, name }];
  return [
    ...referredFiles(template, namespace),
    ...named("ServiceAccount", serviceAccountName),
    ...imagePullSecrets.flatMap(({ name }) => named("Secret", name)),
    ...volumes.flatMap(({ persistentVolumeClaim: claim }) => named("PersistentVolumeClaim", claim?.claimName)),
  ];
}

function withoutUnknowns(value: unknown): unknown {
  if (Array.isArray(value)) return value.filter((item) => item !== unknown).map(withoutUnknowns);
  if (typeof value !== "object" || value === null) return value;
  const known = Object.entries(value).filter(([, item]) => item !== unknown);
  return Object.fromEntries(known.map(([field, item]) => [field, withoutUnknowns(item)]));
}

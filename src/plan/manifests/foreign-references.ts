import { type Addition, type Additions, objectsOf } from "../calls/index.ts";
import { type ChartObject, describe } from "../objects/index.ts";
import { calledByApiServers } from "./manifest-services.ts";

interface Reference {
  readonly kind: "Service" | "ServiceAccount";
  readonly name: string;
  readonly namespace: string;
}

/**
 * Warnings for manifests that assume a specific namespace, as most operators' do: their bindings and webhooks refer to
 * it, but the referenced objects are in another namespace.
 */
export function foreignReferenceWarnings({ additions = {} }: { readonly additions?: Additions | undefined }): string[] {
  const all = Object.values(additions).flatMap(objectsOf);
  return Object.values(additions).flatMap((one) => {
    const misled = objectsOf(one).flatMap((object) =>
      referencesOf(object)
        .filter((to) => !has(all, to) && has(objectsOf(one), { ...to, namespace: placeOf(one) }))
        .map((to) => ({ object, to })),
    );
    const [first] = misled;
    if (first === undefined) return [];
    const { object, to } = first;
    return [
      `${one.key} has ${to.kind} ${placeOf(one)}/${to.name}, but ${describe(object)} refers to ${to.namespace}/${to.name}; set namespace: ${to.namespace} in the entry`,
    ];
  });
}

/** Namespace in which an entry's objects expect its ServiceAccounts and Services, if it differs from the actual one. */
export function referredNamespace(one: Addition): string | undefined {
  const objects = objectsOf(one);
  const isOwn = (to: Reference) => !has(objects, to) && has(objects, { ...to, namespace: placeOf(one) });
  return objects.flatMap(referencesOf).find(isOwn)?.namespace;
}

const placeOf = ({ namespace, ownNamespace = namespace }: Addition) => ownNamespace;

function has(objects: readonly ChartObject[], to: Reference): boolean {
  return objects.some(
    ({ kind, metadata }) => kind === to.kind && metadata.name === to.name && metadata.namespace === to.namespace,
  );
}

/** The ServiceAccounts of a binding, and the Services that API servers call. */
function referencesOf(object: ChartObject): Reference[] {
  const subjects = (object["subjects"] ?? []) as readonly Partial<Reference>[];
  const accounts = subjects.filter(({ kind }) => kind === "ServiceAccount");
  return [
    ...accounts.map((one) => ({ ...one, kind: "ServiceAccount" as const })),
    ...calledByApiServers(object).map((one) => ({ ...one, kind: "Service" as const })),
  ].flatMap(({ kind, name, namespace }) =>
    name === undefined || namespace === undefined ? [] : [{ kind, name, namespace }],
  );
}

import { type ManifestSource, type ManifestSources, objectsOf } from "../calls/index.ts";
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
export function foreignReferenceWarnings({
  additions = {},
}: {
  readonly additions?: ManifestSources | undefined;
}): string[] {
  const all = Object.values(additions).flatMap(objectsOf);
  return Object.values(additions).flatMap((source) => {
    const misled = objectsOf(source).flatMap((object) =>
      referencesOf(object)
        .filter((to) => !has(all, to) && has(objectsOf(source), { ...to, namespace: namespaceOf(source) }))
        .map((to) => ({ object, to })),
    );
    const [first] = misled;
    if (first === undefined) return [];
    const { object, to } = first;
    return [
      `${source.key} has ${to.kind} ${namespaceOf(source)}/${to.name}, but ${describe(object)} refers to ${to.namespace}/${to.name}; set namespace: ${to.namespace} in the entry`,
    ];
  });
}

/** Namespace in which an entry's objects expect its ServiceAccounts and Services, if it differs from the actual one. */
export function referredNamespace(item: ManifestSource): string | undefined {
  const objects = objectsOf(item);
  const isOwn = (to: Reference) => !has(objects, to) && has(objects, { ...to, namespace: namespaceOf(item) });
  return objects.flatMap(referencesOf).find(isOwn)?.namespace;
}

const namespaceOf = ({ namespace, ownNamespace = namespace }: ManifestSource) => ownNamespace;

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
    ...accounts.map((account) => ({ ...account, kind: "ServiceAccount" as const })),
    ...calledByApiServers(object).map((item) => ({ ...item, kind: "Service" as const })),
  ].flatMap(({ kind, name, namespace }) =>
    name === undefined || namespace === undefined ? [] : [{ kind, name, namespace }],
  );
}

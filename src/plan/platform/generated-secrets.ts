import {
  type AppNamespaceRole,
  isAppNamespaceRole,
  type NamespaceRole,
  namespaceRoleOf,
  type SecuredPods,
} from "../calls/index.ts";
import { byKey } from "../util/index.ts";

/** A generated Secret, as configured. */
export interface GeneratedSecretSettings {
  readonly namespace: NamespaceRole;
  readonly keys: readonly string[];
  /** Length of each value, in letters and digits. */
  readonly length: number;
}

/** A Secret whose values are generated in the cluster. */
export interface GeneratedSecret {
  /** Name of the Secret. */
  readonly name: string;
  /** Its keys, each of which gets a random value. */
  readonly keys: readonly string[];
  /** Characters of each value. */
  readonly length: number;
}

/** Name and label `app` of the generator. */
export const generatorName = "generated-secrets";
/** Label of a Secret that was generated in the cluster, with the name of its stack. */
export const generatedLabel = "quorum.dev/generated-for";

/** The Secrets of each namespace, in the order of their names. */
export function planGeneratedSecrets(
  settings: Readonly<Record<string, GeneratedSecretSettings>>,
): { readonly place: NamespaceRole; readonly secrets: readonly GeneratedSecret[] }[] {
  const byNamespaceRole = Map.groupBy(Object.entries(settings).sort(byKey), ([, { namespace }]) => namespace);
  return [...byNamespaceRole].sort(byKey).map(([place, entries]) => ({
    place,
    secrets: entries.map(([name, { keys, length }]) => ({ name, keys: [...new Set(keys)].sort(), length })),
  }));
}

/** The Secrets that volume backups save: those of the services, on which their data can depend. */
export function backedUpSecrets(
  settings: Readonly<Record<string, GeneratedSecretSettings>>,
): readonly GeneratedSecret[] {
  return planGeneratedSecrets(settings).find(({ place }) => place === "apps")?.secrets ?? [];
}

/** A Job that creates Secrets. */
export interface Generator {
  readonly place: NamespaceRole;
  /** Name of its objects, and label `app` of its pods. */
  readonly name: string;
}

/**
 * The Job that creates the Secrets of a place. Its ServiceAccount can write Secrets, which developers cannot; but
 * developers can create pods in the services' namespaces, and those can use any ServiceAccount of their namespace.
 */
export function generatorOf(place: NamespaceRole): Generator {
  return isAppNamespaceRole(place)
    ? { place: "monitoring", name: `${generatorName}-${place}` }
    : { place, name: generatorName };
}

/** Every Job that creates Secrets. */
export function generators(settings: Readonly<Record<string, GeneratedSecretSettings>>): Generator[] {
  return planGeneratedSecrets(settings).map(({ place }) => generatorOf(place));
}

/** Settings of a service or a job that determine which generated secrets its pods use. */
interface UserOfSecrets extends SecuredPods {
  readonly secrets: { readonly generated: Readonly<Record<string, string>> };
}

/**
 * Secrets of the services' default namespace that pods in another namespace use, by the purpose of that namespace: a
 * service that shares a password with its caller need not know the privileges of the caller's pods.
 */
export function secretCopies(users: readonly UserOfSecrets[]): Partial<Record<AppNamespaceRole, string[]>> {
  const otherUsers = users.filter(
    (user) => namespaceRoleOf(user) !== "apps" && Object.keys(user.secrets.generated).length > 0,
  );
  const names = (all: readonly UserOfSecrets[]) =>
    all.flatMap(({ secrets }) => Object.values(secrets.generated).map((reference) => reference.split("/")[0] ?? ""));
  return Object.fromEntries(
    [...Map.groupBy(otherUsers, namespaceRoleOf)].map(([namespaceRole, all]) => [
      namespaceRole,
      [...new Set(names(all))].sort(),
    ]),
  );
}

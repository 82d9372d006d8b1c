import { ownerLabel } from "../../../components/platform/stack-labels.ts";
import { hasReason, isForbidden, type Kubectl } from "../../engine/kubernetes/kubectl.ts";
import { getOne } from "../../engine/kubernetes/read-objects.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import { secretStoreEntry, secretStoreName } from "../../plan/platform/index.ts";
import { attempt, isMapping, mapOf, parseJson, secretHash, valueAt } from "../../plan/util/index.ts";
import { personName } from "../../system/lock.ts";
import { rememberSecrets } from "../../system/secret-values.ts";
import type { StackId } from "./release-store.ts";

/** A value in the store. */
export interface StoredValue {
  readonly value: string;
  /** When it was stored, in ISO 8601. This is also its version. */
  readonly time: string;
  readonly user: string;
  /** Whether `secret set` has stored it, rather than a deployment. */
  readonly isSet: boolean;
  /** The values that it replaced, the latest first, by which a stale local copy is recognized. */
  readonly replaced: readonly { readonly hash: string; readonly time: string }[];
}

/** The content of one namespace's store, by the keys of the stack file. */
export type StoredValues = Readonly<Record<string, StoredValue>>;

/** The stores of a stack's namespaces, taken together. */
export interface Store {
  readonly values: ReadonlyMap<string, StoredValue & { readonly namespace: string }>;
  /** The namespaces whose Secrets this account may not read. */
  readonly forbidden: readonly string[];
}

const format = 1;
const keptHashes = 20;
const maxAttempts = 10;
/** Not the stack's label, with which an object that the program lacks is deleted. */
const storeLabel = "quorum.dev/secrets-of";

/** @throws if a store was edited, or has the format of a newer quorum */
export async function readStore(kubectl: Kubectl, id: StackId, namespaces: readonly string[]): Promise<Store> {
  const name = secretStoreName(id.stack);
  const forbidden: string[] = [];
  const read = (some: readonly string[]): Promise<KubeObject[]> =>
    kubectl
      .get(some.map((namespace) => ({ apiVersion: "v1", kind: "Secret", namespace, name })))
      .catch(async (error: unknown) => {
        if (!isForbidden(error)) throw error;
        if (some.length > 1) return (await Promise.all(some.map((namespace) => read([namespace])))).flat();
        forbidden.push(...some);
        return [];
      });
  const entries = (await read([...new Set(namespaces)]))
    .filter(({ metadata }) => metadata.labels?.[ownerLabel] === id.owner)
    .flatMap((object) => {
      const { namespace = "" } = object.metadata;
      return Object.entries(valuesOf(object)).map(([key, stored]) => [key, { ...stored, namespace }] as const);
    });
  // A service that moves to another namespace has its values in both for a moment.
  return { values: new Map(entries.sort(([, a], [, b]) => a.time.localeCompare(b.time))), forbidden };
}

/** Changes the store of a namespace, which must exist. If another run has written in the meantime, `change` is called again. */
export async function updateStore(
  kubectl: Kubectl,
  { stack, owner = "", name = secretStoreName(stack) }: StackId & { readonly name?: string },
  namespace: string,
  change: (values: StoredValues) => StoredValues,
): Promise<void> {
  let sent: string | undefined;
  for (let attempts = 1; ; attempts++) {
    const live = await getOne(kubectl, "secrets", namespace, name);
    if (live !== undefined && live.metadata.labels?.[ownerLabel] !== owner)
      throw new Error(
        `Secret ${namespace}/${name} belongs to another repository; give stack ${stack} its own namespaces in quorum:namespaces`,
      );
    // An API server that fails may have stored it without answering, and the repeated request then conflicts with it.
    if (sent !== undefined && valueAt(live, ["data", secretStoreEntry]) === sent) return;
    const before = live === undefined ? {} : valuesOf(live);
    const secrets = change(before);
    if (JSON.stringify(secrets) === JSON.stringify(before)) return;
    const labels = { "app.kubernetes.io/managed-by": "quorum", [storeLabel]: stack, [ownerLabel]: owner };
    const metadata = { name, namespace, labels, resourceVersion: live?.metadata["resourceVersion"] };
    sent = Buffer.from(JSON.stringify({ format, secrets })).toString("base64");
    const object = { apiVersion: "v1", kind: "Secret", metadata, data: { [secretStoreEntry]: sent } };
    try {
      await kubectl[live === undefined ? "create" : "update"](object, { validation: "Ignore", idempotent: true });
      return;
    } catch (error) {
      const isConflict = hasReason(error, "Conflict", "AlreadyExists");
      if (!isConflict || attempts === maxAttempts) throw error;
    }
  }
}

function valuesOf(object: KubeObject): StoredValues {
  const { namespace = "", name } = object.metadata;
  return parseStore(String(valueAt(object, ["data", secretStoreEntry])), `Secret ${namespace}/${name}`);
}

/** @param encoded the store's entry in Base64 @throws if it was edited, or has the format of a newer quorum */
export function parseStore(encoded: string, place: string): StoredValues {
  const { format: found, secrets } = mapOf(attempt(() => parseJson(Buffer.from(encoded, "base64").toString(), place)));
  if (Number(found) > format)
    throw new Error(
      `the secrets in ${place} have format ${Number(found)}, but this quorum reads ${format}; update quorum`,
    );
  const isValid = (item: unknown) =>
    isMapping(item) &&
    typeof item["value"] === "string" &&
    typeof item["time"] === "string" &&
    Array.isArray(item["replaced"]);
  if (found !== format || !isMapping(secrets) || !Object.values(secrets).every(isValid))
    throw new Error(
      `the secrets in ${place} cannot be read; it may have their only copy, so save it first (kubectl get secret -o yaml), then delete it, and set them again with npx quorum secret set`,
    );
  const values = secrets as StoredValues;
  rememberSecrets(Object.values(values).map(({ value }) => value));
  return values;
}

/** The entry for a new value of a key, which remembers the one before it. An equal value keeps its version. */
export function nextValue(
  key: string,
  value: string,
  before: StoredValue | undefined,
  { isSet }: Pick<StoredValue, "isSet">,
): StoredValue {
  if (before?.value === value) {
    const { time, user, replaced } = before;
    return { value, time, user, isSet: isSet || before.isSet, replaced };
  }
  const replaced =
    before === undefined ? [] : [{ hash: hashOf(key, before.value), time: before.time }, ...before.replaced];
  const user = personName();
  return { value, time: new Date().toISOString(), user, isSet, replaced: replaced.slice(0, keptHashes) };
}

/** The version under which a key has or had this value; undefined if it never had. */
export function versionOf(key: string, value: string, stored: StoredValue): string | undefined {
  if (stored.value === value) return stored.time;
  return stored.replaced.find(({ hash }) => hash === hashOf(key, value))?.time;
}

const hashOf = (key: string, value: string): string => secretHash({ value }, `store/${key}`);

/** `by ana on 2026-03-01 14:05 UTC`. */
export const storedBy = ({ user, time }: StoredValue): string =>
  `by ${user} on ${time.slice(0, 16).replace("T", " ")} UTC`;

/** What a deployment has decided about the store. */
export interface StoreChanges {
  /** The version of each of the stack's keys when its value was chosen; undefined if it was not stored. */
  readonly seen: ReadonlyMap<string, string | undefined>;
  readonly additions: readonly Addition[];
}

/** A value that is to be stored. */
export interface Addition {
  readonly key: string;
  readonly namespace: string;
  readonly stored: StoredValue;
}

import { isOurs, plainHome } from "../../engine/inventory/stack-home.ts";
import { list, withoutKeys } from "../../plan/util/index.ts";
import type { Run } from "../stack/run.ts";
import { openStore, type StackStore } from "./stack-store.ts";
import { type Addition, type StoreChanges, updateStore } from "../records/store.ts";

/**
 * Stores the new secrets of a deployment that has passed its checks, so that a refused one changes nothing.
 *
 * @param additions @default all of the run
 * @returns those whose namespace the deployment has yet to create
 */
export async function saveSecrets(run: Run, additions = run.storeChanges?.additions ?? []): Promise<Addition[]> {
  const { storeChanges } = run;
  return storeChanges === undefined || additions.length === 0
    ? []
    : save(run, await openStore(run.stack), storeChanges, additions);
}

/** @returns the additions whose namespace is not the stack's yet */
async function save(
  { log }: Run,
  { kubectl, id, values }: StackStore,
  { seen }: StoreChanges,
  additions: readonly Addition[],
): Promise<Addition[]> {
  const byNamespace = Map.groupBy(additions, ({ namespace }) => namespace);
  const own = (
    await kubectl.get([...byNamespace.keys()].map((name) => ({ apiVersion: "v1", kind: "Namespace", name })))
  )
    .filter(({ metadata }) => isOurs(metadata.labels, plainHome(id.stack, id.owner)))
    .map(({ metadata }) => metadata.name);
  for (const namespace of own) {
    const added = byNamespace.get(namespace) ?? [];
    await updateStore(kubectl, id, namespace, (before) => {
      // A value that `secret set` has stored since then stays.
      const open = added.filter(({ key }) => [undefined, seen.get(key)].includes(before[key]?.time));
      return { ...before, ...Object.fromEntries(open.map(({ key, stored }) => [key, stored])) };
    });
    for (const { key } of added) {
      const earlier = values.get(key)?.namespace ?? namespace;
      if (earlier !== namespace) await updateStore(kubectl, id, earlier, (before) => withoutKeys(before, key));
    }
    log(`stored in the cluster, for every clone: ${list(added.map(({ key }) => key))}`);
  }
  return additions.filter(({ namespace }) => !own.includes(namespace));
}

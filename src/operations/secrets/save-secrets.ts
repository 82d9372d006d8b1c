import { isOurs, plainHome } from "../../engine/inventory/stack-home.ts";
import type { UpOptions } from "../../engine/engine.ts";
import { list, withoutKeys } from "../../plan/util/index.ts";
import { Interrupted } from "../../system/errors.ts";
import type { Run } from "../stack/run.ts";
import { openStore, type StackStore } from "./stack-store.ts";
import { type Addition, type StoreChanges, storedBy, updateStore } from "../records/store.ts";

/**
 * Runs a deployment, and stores its new secrets once it has passed the checks, so that a refused one changes nothing. Those of a new
 * namespace are stored afterwards, also if the deployment fails.
 *
 * @param record records the release, and may refuse it too
 * @throws before the first change, if a value was stored in the meantime
 */
export async function savingSecrets<Result>(
  run: Run,
  record: UpOptions["onRollout"],
  deploy: (onRollout: UpOptions["onRollout"]) => Promise<Result>,
): Promise<Result> {
  const { storeChanges: changes } = run;
  if (changes === undefined) return deploy(record);
  let remaining: readonly Addition[] = [];
  let isSaved = false;
  try {
    return await deploy(async (rollout) => {
      if (isSaved) return record?.(rollout);
      isSaved = true;
      const store = await openStore(run.stack);
      refuseOvertaken(run, store, changes);
      await record?.(rollout);
      remaining = await save(run, store, changes, changes.additions);
    });
  } finally {
    if (remaining.length > 0)
      await openStore(run.stack)
        .then((store) => save(run, store, changes, remaining))
        .catch((error: unknown) => {
          if (!(error instanceof Interrupted))
            run.log(`warning: the secrets are not stored; run the command again: ${(error as Error).message}`);
        });
  }
}

/** A build takes minutes, in which a colleague may have replaced a key. */
function refuseOvertaken({ stack }: Run, { values }: StackStore, { seen }: StoreChanges): void {
  for (const [key, version] of seen) {
    const now = values.get(key);
    if (now === undefined || now.time === version || now.value === stack.options.knownSecrets?.get(key)) continue;
    throw new Error(
      `secret ${key} was stored ${storedBy(now)}, after this run had chosen its value; no object was changed, so run the command again`,
    );
  }
}

/** @returns the additions whose namespace is not the stack's yet */
async function save(
  { log }: Run,
  { kubectl, id, values }: StackStore,
  { seen }: StoreChanges,
  additions: readonly Addition[],
): Promise<Addition[]> {
  if (additions.length === 0) return [];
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

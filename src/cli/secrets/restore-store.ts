import type { Config } from "../../config/parse.ts";
import type { Kubectl } from "../../engine/kubernetes/kubectl.ts";
import { list } from "../../plan/util/index.ts";
import type { Log } from "../output.ts";
import { nextValue, parseStore, updateStore } from "./store.ts";

/** The store of a namespace that a backup is restored into. */
export interface StoreRestore {
  readonly kubectl: Kubectl;
  readonly config: Pick<Config, "owner">;
  readonly stack: string;
  readonly namespace: string;
  readonly log: Log;
}

/**
 * Adds the values of a backup that the store lacks. A value that differs may have replaced a revoked one, and so stays.
 *
 * @param saved the store's entry in the backup, in Base64
 * @param replaces whether differing values are restored too
 */
export async function restoreStore(
  { kubectl, config, stack, namespace, log }: StoreRestore,
  saved: string,
  replaces: boolean,
): Promise<void> {
  const values = Object.entries(parseStore(saved, "the backup"));
  let [restored, kept] = [[] as string[], [] as string[]];
  await updateStore(kubectl, { stack, owner: config.owner }, namespace, (before) => {
    const differing = values.filter(([key, { value }]) => before[key]?.value !== value);
    const taken = differing.filter(([key]) => replaces || before[key] === undefined);
    restored = taken.map(([key]) => key);
    kept = differing.map(([key]) => key).filter((key) => !restored.includes(key));
    const entries = taken.map(([key, stored]) => {
      const current = before[key];
      return [key, current === undefined ? stored : nextValue(key, stored.value, current, { isSet: true })] as const;
    });
    return { ...before, ...Object.fromEntries(entries) };
  });
  if (kept.length > 0) log(`${list(kept)}: differs from the backup, and stays; to restore it, add --with-secrets`);
  if (restored.length > 0)
    log(`${list(restored)}: gets the value of the backup, which npx quorum up --stack ${stack} gives to the pods`);
}

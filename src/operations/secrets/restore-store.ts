import type { Config } from "../../config/parse.ts";
import type { Kubectl } from "../../engine/kubernetes/kubectl.ts";
import { list } from "../../plan/util/index.ts";
import type { Log } from "../../system/output.ts";
import { nextValue, parseStore, updateStore } from "../records/store.ts";

/** The store of a namespace that a backup is restored into. */
export interface StoreRestore {
  readonly kubectl: Kubectl;
  readonly config: Pick<Config, "owner">;
  readonly stack: string;
  readonly namespace: string;
  readonly log: Log;
}

const contains = (value: string, password: string): boolean =>
  value.includes(password) || value.includes(encodeURIComponent(password));

/**
 * Adds the values of a backup that the store lacks. A value that differs may have replaced a revoked one, and so stays.
 *
 * @param saved the store's entry in the backup, in Base64
 * @param replaces whether differing values are restored too
 * @param passwords the keys of passwords that databases of this cluster have. They stay, with the values that contain them, such as URLs.
 */
export async function restoreStore(
  { kubectl, config, stack, namespace, log }: StoreRestore,
  saved: string,
  replaces: boolean,
  passwords: readonly string[] = [],
): Promise<void> {
  const values = Object.entries(parseStore(saved, "the backup"));
  let [restored, kept, inUse] = [[] as string[], [] as string[], [] as string[]];
  await updateStore(kubectl, { stack, owner: config.owner }, namespace, (before) => {
    const differing = values.filter(([key, { value }]) => before[key]?.value !== value);
    const outdated = differing.flatMap(([key, { value }]) => {
      const current = before[key]?.value;
      return passwords.includes(key) && current !== undefined ? [{ old: value, current }] : [];
    });
    const hasPassword = (key: string, value: string): boolean =>
      outdated.some(({ old, current }) => contains(value, old) && contains(before[key]?.value ?? "", current));
    inUse = differing.flatMap(([key, { value }]) => (hasPassword(key, value) ? key : []));
    const taken = differing.filter(([key]) => (replaces && !inUse.includes(key)) || before[key] === undefined);
    restored = taken.map(([key]) => key);
    kept = differing.map(([key]) => key).filter((key) => !restored.includes(key) && !inUse.includes(key));
    const entries = taken.map(([key, stored]) => {
      const current = before[key];
      return [key, current === undefined ? stored : nextValue(key, stored.value, current, { isSet: true })] as const;
    });
    return { ...before, ...Object.fromEntries(entries) };
  });
  if (inUse.length > 0) log(`${list(inUse)}: stays, as a database of this cluster has that password`);
  if (kept.length > 0) log(`${list(kept)}: differs from the backup, and stays; to restore it, add --with-secrets`);
  if (restored.length > 0)
    log(`${list(restored)}: gets the value of the backup, which npx quorum up --stack ${stack} gives to the pods`);
}

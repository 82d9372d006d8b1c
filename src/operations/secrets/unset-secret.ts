import { basename } from "node:path";
import { list, withoutKeys } from "../../plan/util/index.ts";
import { engineOf } from "../stack/open-engine.ts";
import { canPrompt, confirm } from "../../system/prompt.ts";
import type { Run } from "../stack/run.ts";
import { LocalSecrets } from "../records/local-secrets.ts";
import { findKey } from "./secret-input.ts";
import { secretsOf, storeNamespaceOf } from "../records/secret-keys.ts";
import { openStore, releasedSecrets, type StackStore } from "./stack-store.ts";
import { updateStore } from "../records/store.ts";
import { reachCluster, unreadHosts } from "../stack/reach-cluster.ts";
import { accessError } from "../../engine/kubernetes/require-access.ts";

/** `secret unset`: removes a value from the store and from this checkout's file. No pod changes. */
export async function unsetSecret(run: Run, name: string): Promise<void> {
  const { stack, log } = run;
  const store = (await reachCluster(run)) ? await openStore(stack) : undefined;
  const unread = await unreadHosts(run);
  if (unread !== undefined) log(`warning: a value in the stack's store stays, as ${unread}`);
  const local = new LocalSecrets(stack);
  const declared = secretsOf(stack).filter(({ form }) => form !== "plain");
  const keys = new Set([...(store?.values.keys() ?? []), ...local.keys, ...declared.map(({ key }) => key)]);
  const { key } = findKey(
    name,
    [...keys].map((each) => ({ key: each })),
    "npx quorum secret list has the names",
  );
  const file = basename(stack.options.source.file);
  const form = declared.find((secret) => secret.key === key)?.form;
  if (form === "encrypted" && (await engineOf(run)).engine === "cli")
    throw new Error(`${key} is encrypted in ${file}; delete it there, and run npx quorum up --stack ${stack.name}`);
  const namespace = store?.values.get(key)?.namespace;
  if (namespace === undefined && !local.keys.includes(key)) {
    const denied = store?.forbidden ?? [];
    const secret = declared.find((each) => each.key === key);
    const own = secret && store && storeNamespaceOf(secret, store.config);
    if (denied.includes(own ?? "")) throw accessError({ verb: "get", resource: "secrets", namespace: own });
    throw new Error(
      `${key} has no stored value${denied.length === 0 ? "" : ` that this account may read`}; npx quorum secret list shows those that have one`,
    );
  }
  if (store !== undefined && namespace !== undefined) {
    await confirmIfReleased(run, store, key);
    await updateStore(store.kubectl, store.id, namespace, (before) => withoutKeys(before, key));
    log(`${key}: removed from the store in namespace ${namespace}`);
  }
  if (local.keys.includes(key)) {
    local.write(new Map([[key, undefined]]));
    log(`${key}: removed from ${local.fileName}`);
  }
  if (form !== undefined)
    log(
      `pods that have the value keep it; to take it from them, delete the key in ${file}, and run npx quorum up --stack ${stack.name}`,
    );
}

/** @throws unless the user accepts that a rollback lacks the value */
async function confirmIfReleased({ options, log }: Run, store: StackStore, key: string): Promise<void> {
  const numbers = (await releasedSecrets(store))
    .filter(({ secrets }) => secrets.some((secret) => secret.key === key))
    .map(({ release }) => String(release.number))
    .reverse();
  if (numbers.length === 0) return;
  const loss = `${key} is needed for a rollback to release ${list(numbers, "or")}`;
  if (options.yes === true) log(`warning: ${loss}`);
  else if (canPrompt()) await confirm(`${loss}. `);
  else throw new Error(`${loss}; to remove it nevertheless, add --yes`);
}

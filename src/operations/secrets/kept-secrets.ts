import type { Stack } from "../../engine/stack-file/load-stack.ts";
import { list } from "../../plan/util/index.ts";
import type { Run } from "../stack/run.ts";
import { leavingSecrets } from "./leaving-secrets.ts";
import { LocalSecrets } from "../records/local-secrets.ts";
import { readRunningValues, secretsChangedBy } from "./running-values.ts";
import {
  clusterForm,
  placeholdersFor,
  secretsOf,
  staysOnMachine,
  storeNamespaceOf,
  withValues,
} from "../records/secret-keys.ts";
import { openIfReachable, openStore } from "./stack-store.ts";
import { type Addition, nextValue, storedBy, versionOf } from "../records/store.ts";

/**
 * Chooses the secrets for a rollback or an operation on hosts, which change none. Each has the value with which the stack runs, whatever
 * the checkout has. One that does not run now has its stored value; only if there is none, it has the checkout's. Changes nothing.
 *
 * @param run with the app that is to be deployed
 * @throws if this account may not read the values, or if one would change nevertheless
 */
export async function keepRunningSecrets(run: Run, { isRollback = false } = {}): Promise<Run> {
  const all = secretsOf(run.stack);
  const local = new LocalSecrets(run.stack);
  // Nothing is built.
  const ofBuilds = all.filter(
    ({ key, form }) => key.startsWith("images.builds.") && form === "unset" && !local.find(key),
  );
  const secrets = all.filter((secret) => !staysOnMachine(secret));
  const stack = withValues(run.stack, placeholdersFor(ofBuilds));
  if (secrets.length === 0) return { ...run, stack };
  const store = await openStore(stack);
  const running = await readRunningValues(run, store.kubectl, secrets);
  const values = new Map<string, string>();
  const secretVersions: Record<string, string> = {};
  const additions: Addition[] = [];
  const waiting: string[] = [];
  for (const secret of secrets) {
    const { key, form } = secret;
    const [stored, namespace] = [store.values.get(key), storeNamespaceOf(secret, store.config)];
    const given = form === "unset" ? local.find(key)?.value : undefined;
    const value = running.get(key)?.value ?? stored?.value ?? (given && clusterForm(secret, given, store.config));
    if (value === undefined) continue;
    values.set(key, value);
    if (form !== "unset") continue;
    const entry = stored ?? nextValue(key, value, undefined, { isSet: false });
    if (stored === undefined && namespace !== undefined) additions.push({ key, namespace, stored: entry });
    if (entry.value !== value) waiting.push(key);
    const version = namespace && versionOf(key, value, entry);
    if (version !== undefined) secretVersions[key] = version;
  }
  const kept = { ...run, stack: withValues(stack, values), secretVersions };
  const unverified = secrets.filter(({ key }) => !running.has(key));
  const changed = await secretsChangedBy(kept, store.kubectl, unverified);
  if (changed.length > 0)
    throw new Error(
      `this would change ${list(changed)}, as the stack runs with another value of ${list(
        unverified.map(({ key }) => key),
        "or",
      )}, which cannot be read from it; set the value that runs with npx quorum secret set --stage, or deploy the new one with npx quorum up`,
    );
  const leaving = await leavingSecrets(run, store);
  const seen = new Map([...secrets, ...leaving].map(({ key }) => [key, store.values.get(key)?.time]));
  const storeChanges = { seen, additions: [...additions, ...leaving] };
  if (isRollback && waiting.length > 0)
    run.log(`the running value of ${list(waiting)} stays; the next up deploys the stored one`);
  return { ...kept, storeChanges };
}

/** Another `secret set` has replaced the value that this one has stored. */
export class SupersededSecret extends Error {}

/** The run with the values that `secret set` has just stored. */
export async function withNewSecrets(run: Run, values: ReadonlyMap<string, string>): Promise<Run> {
  const store = await openStore(run.stack);
  // The store may have an earlier value of a secret that Pulumi has encrypted.
  const isEncrypted = run.engine?.engine === "cli" && run.engine.backend === "user";
  const versions = [...values].flatMap(([key, value]) => {
    const stored = store.values.get(key);
    if (stored === undefined || isEncrypted) return [];
    if (stored.value !== value)
      throw new SupersededSecret(`secret ${key} was stored again ${storedBy(stored)}, and that value counts`);
    return [[key, stored.time] as const];
  });
  const secretVersions = { ...run.secretVersions, ...Object.fromEntries(versions) };
  return { ...run, stack: withValues(run.stack, values), secretVersions };
}

/** The stack for a command that needs the values of no secrets but those of SSH. Others are placeholders, unless this machine has them. */
export function withoutClusterSecrets(stack: Stack): Stack {
  const local = new LocalSecrets(stack);
  const absent = secretsOf(stack).filter(
    ({ key, form }) => form === "unset" && !key.startsWith("controlPlane.ssh") && local.find(key) === undefined,
  );
  return withValues(stack, placeholdersFor(absent));
}

/** The stack with the stored passwords of `images.pull` that this machine lacks, for the steps that ask registries before a deployment. */
export async function withPullPasswords(run: Run): Promise<Stack> {
  const { stack } = run;
  const local = new LocalSecrets(stack);
  const wanted = secretsOf(stack).filter(
    ({ key, form }) => key.startsWith("images.pull") && form === "unset" && !local.find(key),
  );
  const store = wanted.length === 0 ? undefined : await openIfReachable(run, wanted);
  const stored = [...(store?.values ?? [])].filter(([key]) => wanted.some((secret) => secret.key === key));
  return withValues(stack, new Map(stored.map(([key, { value }]) => [key, value])));
}

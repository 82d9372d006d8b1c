import { isEphemeral } from "../../config/ephemeral.ts";
import { defaultsOf } from "../../config/schema/editions.ts";
import { list } from "../../plan/util/index.ts";
import { Interrupted } from "../../system/errors.ts";
import { engineOf } from "../stack/open-engine.ts";
import type { Flags, Run } from "../stack/run.ts";
import { leavingSecrets } from "./leaving-secrets.ts";
import { LocalSecrets, type LocalValue } from "../records/local-secrets.ts";
import { readRunningValues, type RunningValue } from "./running-values.ts";
import {
  clusterForm,
  placeholdersFor,
  type SecretKey,
  secretsOf,
  staysOnMachine,
  storeNamespaceOf,
  withValues,
} from "../records/secret-keys.ts";
import { openIfReachable, releasedSecrets, type StackStore } from "./stack-store.ts";
import { type Addition, nextValue, storedBy, type StoredValue, versionOf } from "../records/store.ts";
import { isFailedRequest, isForbidden } from "../../engine/kubernetes/kubectl.ts";

/** The values that a secret has in the store, in a Secret of the stack if the store lacks it, and on this machine. */
interface Candidates {
  readonly key: string;
  readonly stored: StoredValue | undefined;
  readonly running: RunningValue | undefined;
  readonly local: LocalValue | undefined;
}

/**
 * Chooses the secrets for a deployment of the checkout: the cluster's values, and local ones for keys that it lacks. Changes nothing.
 *
 * @throws if a local value differs from the cluster's, from edition 4 on
 */
export const chooseSecrets = (run: Run): Promise<Run> => withSecrets(run, false);

/** The same, but with placeholders if this account may not read Secrets. */
export const previewSecrets = (run: Run): Promise<Run> => withSecrets(run, true);

async function withSecrets(run: Run, mayHide: boolean): Promise<Run> {
  const { stack, log } = run;
  const declared = secretsOf(stack);
  const local = new LocalSecrets(stack);
  warnOfUnusedLines(run, local, declared);
  if (declared.every(staysOnMachine)) return run;
  const isCli = declared.some(({ form }) => form === "encrypted") && (await engineOf(run)).engine === "cli";
  const open = declared.filter(({ form }) => form === "unset" || (form === "encrypted" && !isCli));
  const secrets = open.filter((secret) => !staysOnMachine(secret));
  const needed = secrets.filter(({ key }) => local.find(key) === undefined);
  const store = await openIfReachable(run, needed);
  const config = stack.config();
  const isHidden = (secret: SecretKey) =>
    store?.forbidden.includes(storeNamespaceOf(secret, config) ?? config.namespaces.apps) === true;
  if (mayHide && declared.some(isHidden))
    return { ...run, stack: withValues(stack, placeholdersFor(open)), hidesSecrets: true };
  const hidden = secrets.filter(isHidden).map(({ key }) => key);
  if (needed.some(isHidden))
    throw new Error(
      `this account may not read the stored values of ${list(hidden)}, so nothing was changed; use an account that may read the stack's Secrets`,
    );
  if (hidden.length > 0) log(`warning: this account may not read the stored values of ${list(hidden)}`);
  const unstored = secrets.filter((secret) => store?.values.has(secret.key) === false && !isHidden(secret));
  const running = store && (await readRunningValues(run, store.kubectl, unstored).catch(noneOnFailure));
  const candidates = secrets.map((secret): Candidates => {
    const { key } = secret;
    const [found, given] = [running?.get(key), local.find(key)];
    // A plain value in a pod's template may be the very one that this secret replaces.
    const inSecret =
      found?.isInSecret === true ? { ...found, value: clusterForm(secret, found.value, config) } : undefined;
    const own = given && { ...given, value: clusterForm(secret, given.value, config) };
    return { key, stored: store?.values.get(key), running: inSecret, local: own };
  });
  const values = chooseValues(run, candidates);
  const entries = candidates.flatMap(({ key, stored, running: found }, index): Addition[] => {
    const [value, namespace] = [values.get(key), storeNamespaceOf(secrets[index] as SecretKey, config)];
    if (value === undefined || namespace === undefined || hidden.includes(key)) return [];
    const before = stored ?? (found && nextValue(key, found.value, undefined, { isSet: false }));
    return [{ key, namespace, stored: nextValue(key, value, before, { isSet: false }) }];
  });
  const isNew = ({ key, namespace, stored }: Addition) =>
    store?.values.get(key)?.value !== stored.value || store.values.get(key)?.namespace !== namespace;
  const leaving = store === undefined ? [] : await leavingSecrets(run, store);
  if (store !== undefined) await warnOfUnusedValues(run, store, declared);
  const seen = new Map([...secrets, ...leaving].map(({ key }) => [key, store?.values.get(key)?.time]));
  return {
    ...run,
    stack: withValues(stack, values),
    secretVersions: Object.fromEntries(entries.map(({ key, stored }) => [key, stored.time])),
    storeChanges: { seen, additions: [...entries.filter(isNew), ...leaving] },
  };
}

/** The deployment itself reports the problems of its program. After a failed read, a local value could replace a running one unnoticed. */
function noneOnFailure(error: unknown): undefined {
  if (error instanceof Interrupted || (isFailedRequest(error) && !isForbidden(error))) throw error;
}

/** @throws with all local values that differ from the cluster's, unless they are accepted or the edition only warns */
function chooseValues(
  { stack, options, log }: Run<Flags<"set-secrets">>,
  all: readonly Candidates[],
): Map<string, string> {
  // The stacks of pull requests share one source, and no one sets their values one by one.
  const isAccepted = options["set-secrets"] === true || isEphemeral(stack.options.source.values);
  const { refusesOtherSecrets } = defaultsOf(stack.config().edition);
  const set = `npx quorum secret set KEY --stack ${stack.name}`;
  const refused: string[] = [];
  const values = new Map<string, string>();
  for (const { key, stored, running, local } of all) {
    const current = (stored ?? running)?.value;
    const chosen = local?.value ?? current;
    if (chosen !== undefined) values.set(key, chosen);
    if (local === undefined || current === undefined || local.value === current) continue;
    const isOld = stored !== undefined && versionOf(key, local.value, stored) !== undefined;
    const other = stored === undefined ? `that of ${running?.object ?? ""}` : `the one stored ${storedBy(stored)}`;
    const difference = `${key}: ${local.source} has ${isOld ? "an earlier" : "another"} value than ${other}`;
    if (isAccepted) log(`secret ${key} gets the value of ${local.source}`);
    else if (refusesOtherSecrets) refused.push(`  ${difference}`);
    else if (isOld || stored?.isSet === true) {
      values.set(key, current);
      log(`warning: secret ${difference}, which stays; delete the local value, or add --set-secrets to deploy it`);
    } else
      log(
        `warning: secret ${difference}, and replaces it; from quorum:edition 4 on, that needs ${set}, or --set-secrets`,
      );
  }
  if (refused.length === 0) return values;
  throw new Error(
    `local secrets differ from those of stack ${stack.name}, so nothing was changed; delete the local values to keep the stack's, or replace those with ${set}, or with --set-secrets:\n${refused.join("\n")}`,
  );
}

function warnOfUnusedLines({ stack, log }: Run, local: LocalSecrets, declared: readonly SecretKey[]): void {
  // The file also has the values of other programs' keys, and of sections that `--context` replaces.
  const all = [...declared, ...secretsOf(stack.with({ context: undefined }))].filter(({ form }) => form !== "plain");
  const unused = local.keys.filter((key) => !/^[\w-]+:/.test(key) && !all.some((secret) => secret.key === key));
  if (unused.length > 0)
    log(
      `warning: nothing uses ${list(unused)} in ${local.fileName}; write { secure: unset } at that key of the stack file, or delete the line`,
    );
}

async function warnOfUnusedValues(
  { stack, log }: Run,
  store: StackStore,
  declared: readonly SecretKey[],
): Promise<void> {
  const undeclared = [...store.values.keys()].filter((key) => !declared.some((secret) => secret.key === key));
  if (undeclared.length === 0) return;
  const released = (await releasedSecrets(store)).flatMap(({ secrets }) => secrets.map(({ key }) => key));
  for (const key of undeclared.filter((each) => !released.includes(each)))
    log(
      `warning: nothing uses the stored secret ${key}; remove it with npx quorum secret unset '${key}' --stack ${stack.name}`,
    );
}

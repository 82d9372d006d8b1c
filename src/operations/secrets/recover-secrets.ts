import { withObjects } from "../../engine/stack-file/with-objects.ts";
import { resticProgram } from "../../local/restic.ts";
import { claimRepository } from "../../plan/platform/index.ts";
import { list } from "../../plan/util/index.ts";
import { stackBackups } from "../../plan/workloads/index.ts";
import { refuseIfInterrupted } from "../../system/process.ts";
import { hasServed } from "../records/release.ts";
import { type SecretKey, storeNamespaceOf, withValues } from "../records/secret-keys.ts";
import type { Addition } from "../records/store.ts";
import type { Run } from "../stack/run.ts";
import { isBackedUp, isOfBackups, secretsToKeep } from "./copy-secrets.ts";
import { type BackedUpValues, readBackedUpValues } from "./read-backup.ts";
import { openIfReachable, releasedSecretsIfPermitted } from "./stack-store.ts";

/**
 * A step after `chooseSecrets`. Takes the secrets that were lost with a cluster or a namespace from the latest backup, before anything is
 * deployed. Changes nothing: the deployment stores them, or reports those that are still missing.
 */
export async function recoverSecrets(run: Run): Promise<Run> {
  const { stack, log, storeChanges } = run;
  const config = stack.config();
  const missing = secretsToKeep(run).filter(({ key }) => stack.options.knownSecrets?.has(key) !== true);
  const [credentials, others] = [missing.filter(isOfBackups), missing.filter((secret) => !isOfBackups(secret))];
  if (config.backup === undefined || storeChanges === undefined || others.length === 0) return run;
  const lost = await withoutNewSecrets(run, others);
  if (lost.length === 0) return run;
  if (credentials.length > 0) {
    const own = missing.filter((secret) => !isBackedUp(secret, config));
    if (own.length < missing.length)
      log(`if stack ${stack.name} was lost, set only ${keysOf(own)}: up then takes the other secrets from its backup`);
    return run;
  }
  const backups = await readBackups(run);
  const found = lost.flatMap((secret) => {
    const backup = backups.find(({ values }) => Object.hasOwn(values, secret.key));
    const stored = backup?.values[secret.key];
    return backup === undefined || stored === undefined ? [] : [{ ...secret, stored, time: backup.time }];
  });
  for (const [time, secrets] of Map.groupBy(found, (secret) => secret.time))
    log(`${keysOf(secrets)}: from the backup of ${new Date(time).toISOString().slice(0, 16).replace("T", " ")} UTC`);
  const absent = lost.filter((secret) => !found.some(({ key }) => key === secret.key));
  if (backups.length > 0 && absent.length > 0) log(`warning: the latest backup lacks ${keysOf(absent)}`);
  const additions = found.flatMap((secret): Addition[] => {
    const namespace = storeNamespaceOf(secret, config);
    return namespace === undefined ? [] : [{ key: secret.key, namespace, stored: secret.stored }];
  });
  return {
    ...run,
    stack: withValues(stack, new Map(found.map(({ key, stored }) => [key, stored.value]))),
    secretVersions: {
      ...run.secretVersions,
      ...Object.fromEntries(additions.map(({ key, stored }) => [key, stored.time])),
    },
    storeChanges: { ...storeChanges, additions: [...storeChanges.additions, ...additions] },
  };
}

const keysOf = (secrets: readonly SecretKey[]): string => list(secrets.map(({ key }) => key));

/** A secret that the deployed release does not have was not lost. A backup may still have a value of it that was removed on purpose. */
async function withoutNewSecrets(run: Run, secrets: readonly SecretKey[]): Promise<readonly SecretKey[]> {
  const store = await openIfReachable(run, secrets);
  const served = store && (await releasedSecretsIfPermitted(store)).find(({ release }) => hasServed(release));
  return secrets.filter(({ key }) => served?.secrets.some((secret) => secret.key === key) ?? true);
}

/** The secrets in the latest backup of each volume that can be read, the newest first. */
async function readBackups({ stack, log }: Run): Promise<BackedUpValues[]> {
  const { backup: settings } = stack.config({ secrets: "available" });
  const claims = stackBackups(await withObjects(stack.config())).filter(({ namespace }) => namespace === undefined);
  if (settings === undefined || claims.length === 0) return [];
  const restic = resticProgram();
  const results = await Promise.allSettled(
    claims.map(async ({ claim }) =>
      readBackedUpValues(await restic, claimRepository(settings.repository, stack.name, claim), settings),
    ),
  );
  refuseIfInterrupted();
  const failures = results.flatMap((result) => (result.status === "rejected" ? (result.reason as Error).message : []));
  for (const failure of new Set(failures)) log(`warning: a backup may have the missing secrets, but ${failure}`);
  const backups = results.flatMap((result) => (result.status === "fulfilled" ? (result.value ?? []) : []));
  if (backups.length + failures.length === 0)
    log(`quorum:backup.repository has no backup of stack ${stack.name} with secrets`);
  return backups.sort((a, b) => b.time - a.time);
}

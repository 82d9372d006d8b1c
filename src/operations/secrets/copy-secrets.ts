import type { Config } from "../../config/parse.ts";
import { withObjects } from "../../engine/stack-file/with-objects.ts";
import { appNamespaceRoles } from "../../plan/calls/index.ts";
import { copiedSecretsName, secretStoreName } from "../../plan/platform/index.ts";
import { stackBackups } from "../../plan/workloads/index.ts";
import { type SecretKey, secretsOf, staysOnMachine, storeNamespaceOf } from "../records/secret-keys.ts";
import { nextValue, updateStore } from "../records/store.ts";
import { openStackCluster } from "../stack/open-cluster.ts";
import { ignoreOutage } from "../stack/open-engine.ts";
import type { Run } from "../stack/run.ts";

/** The secrets that are lost with the cluster. A stack in a Pulumi backend has its own in its file. */
export function secretsToKeep({ stack, engine }: Run): SecretKey[] {
  if (engine?.engine === "cli" && engine.backend === "user") return [];
  const forms = engine?.engine === "direct" ? ["unset", "encrypted"] : ["unset"];
  return secretsOf(stack).filter((secret) => forms.includes(secret.form) && !staysOnMachine(secret));
}

/** Whether a secret is needed to open the backups. */
export const isOfBackups = ({ path: [section] }: SecretKey): boolean => section === "backup";

/** Whether every backup of a volume has a secret. By default it has those that developers can read anyway, as they can open the backups. */
export function isBackedUp(secret: SecretKey, config: Config): boolean {
  const open = [appNamespaceRoles.restricted, appNamespaceRoles.baseline].map((role) => config.namespaces[role]);
  return (
    !isOfBackups(secret) &&
    (config.backup?.allSecrets === true || open.includes(storeNamespaceOf(secret, config) ?? ""))
  );
}

/** A step after a deployment. A backup's pod can only read the store of its own namespace, so it gets a copy of the other values. */
export async function copySecretsForBackups(run: Run): Promise<void> {
  const { stack, log } = run;
  if (stack.config().backup === undefined) return;
  const secrets = secretsToKeep(run);
  const { config, kubectl } = await openStackCluster(stack);
  const backups = stackBackups(await withObjects(config)).filter(({ namespace }) => namespace === undefined);
  const name = copiedSecretsName(secretStoreName(stack.name));
  for (const namespace of new Set(backups.map(({ place }) => config.namespaces[place]))) {
    const copied = secrets.filter((each) => isBackedUp(each, config) && storeNamespaceOf(each, config) !== namespace);
    await updateStore(kubectl, { stack: stack.name, owner: config.owner, name }, namespace, (before) => {
      const entries = copied.flatMap(({ key }) => {
        const value = stack.options.knownSecrets?.get(key);
        return value === undefined ? [] : [[key, nextValue(key, value, before[key], { isSet: false })] as const];
      });
      // An earlier release may lack secrets that the next deployment of the checkout needs.
      return { ...(run.restores !== undefined && before), ...Object.fromEntries(entries) };
    }).catch((error: unknown) => {
      ignoreOutage(error);
      log(
        `warning: the backups in namespace ${namespace} may lack secrets of other namespaces; run the command again: ${(error as Error).message}`,
      );
    });
  }
}

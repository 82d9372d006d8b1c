import { randomText } from "../../../components/programs/generate-secrets.mjs";
import type { Config } from "../../config/parse.ts";
import type { DatabaseEngine } from "../../plan/images/index.ts";
import { boundedName, generatedLabel, type GeneratedSecretSettings, volumeBackups } from "../../plan/platform/index.ts";
import { didYouMean, list, mapOf, mapValues } from "../../plan/util/index.ts";
import { entryOf } from "../gitops/entries.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import { getMany, getOne } from "../../engine/kubernetes/read-objects.ts";
import { readinessOf } from "../../engine/kubernetes/readiness.ts";
import { restartWorkload } from "../../engine/kubernetes/restart.ts";
import { pause } from "../../system/process.ts";
import { templateOf } from "../../engine/kubernetes/live-fields.ts";
import { usesSecret } from "./secret-usage.ts";
import { printJson, printLine } from "../../system/output.ts";
import { changePasswords, isChangeable, type SecretInNamespace, storedPasswords } from "./stored-passwords.ts";
import type { StackArguments } from "../stack/run.ts";
import { isForbidden, type Kubectl, type Permission } from "../../engine/kubernetes/kubectl.ts";
import { restartPermissions } from "../../engine/kubernetes/require-access.ts";
import { stackNamespaces } from "../records/plan-outline.ts";

type Strings = Readonly<Record<string, string>>;

/** A stack's generated secrets, and a client for their cluster. */
export interface SecretRun {
  readonly kubectl: Kubectl;
  readonly stack: string;
  readonly secrets: Readonly<Record<string, GeneratedSecretSettings>>;
  readonly namespaces: Readonly<Record<string, string>>;
  /** Those of the namespaces that the stack creates. @default all */
  readonly existing?: readonly string[];
  /** Databases with an image of their own, by the name of their service. @default none */
  readonly engines?: Readonly<Record<string, DatabaseEngine>>;
  readonly timeoutSeconds: number;
  readonly log: (line: string) => void;
}

const pollMilliseconds = 500;

export function secretRunOf(config: Config, kubectl: Kubectl, { stack, timeoutSeconds }: StackArguments): SecretRun {
  const engines = volumeBackups(config.services).flatMap(({ service, dump }) =>
    typeof dump?.database === "string" ? [[service, dump.database] as const] : [],
  );
  const { security, namespaces } = config;
  const secrets = security.generatedSecrets;
  const existing = stackNamespaces(config).map(({ name }) => name);
  return {
    kubectl,
    stack,
    secrets,
    namespaces,
    existing,
    engines: Object.fromEntries(engines),
    timeoutSeconds,
    log: printLine,
  };
}

/**
 * Rotates a generated secret, in the databases that have stored it too, and restarts the pods that use it. Values are never printed or
 * passed as arguments. After an interruption, run it again.
 *
 * @param secretOnly whether servers may keep the old value
 * @param nameClients gets the passwords that servers had, before the Secret loses them
 * @throws with the existing secrets, if the name is not one of them or the secret does not exist yet; if a server has stored a value that
 * cannot be changed there; if pods do not start with the new values
 */
export async function rotateSecret(
  run: SecretRun,
  name: string,
  secretOnly = false,
  nameClients?: (passwords: readonly string[]) => Promise<void>,
): Promise<void> {
  const { kubectl, log } = run;
  const { namespace, settings } = find(run, name);
  if ((await getOne(kubectl, "secrets", namespace, name)) === undefined)
    throw new Error(
      `Secret ${namespace}/${name} does not exist yet; create it with npx quorum up --stack ${run.stack}`,
    );
  const keys = [...new Set(settings.keys)].sort();
  const namespaces = await namespacesOfSecret(run, name);
  const inNamespaces = namespaces.map((item) => ({ name, keys, namespace: item }));
  const stored = await storedPasswords(kubectl, inNamespaces, run.engines);
  const fixed = stored.find((item) => !isChangeable(item));
  if (fixed !== undefined && !secretOnly)
    throw new Error(
      `${referenceOf(fixed.workload)} reads ${name}/${fixed.key} ${fixed.variable === undefined ? "from a file" : `as ${fixed.variable}`} and may have stored it in its volume, where quorum cannot change it, so a new value would lock its clients out; run the command with --secret-only, then give the server the new value: kubectl get secret ${name} -n ${namespace} -o jsonpath='{.data.${fixed.key}}' | base64 -d`,
    );
  let data = Object.fromEntries(keys.map((key) => [key, Buffer.from(randomText(settings.length)).toString("base64")]));
  const passwords = stored.filter(isChangeable);
  // The only copy of a database's password must not be in this process.
  const pending = boundedName(`quorum-rotate-${name}`, 253);
  if (passwords.length > 0) {
    data = {
      ...data,
      ...((await getOne(kubectl, "secrets", namespace, pending))?.["data"] as typeof data | undefined),
    };
    await writeSecret(kubectl, pending, namespace, data);
    await changePasswords(
      kubectl,
      passwords,
      mapValues(data, (value) => Buffer.from(value, "base64").toString()),
      log,
    );
  }
  if (stored.length > 0 && nameClients !== undefined) {
    const old = mapOf((await getOne(kubectl, "secrets", namespace, name))?.["data"]);
    const replaced = stored.map(({ key }) => key).filter((key) => key in old && old[key] !== data[key]);
    await nameClients(replaced.map((key) => Buffer.from(String(old[key]), "base64").toString()));
  }
  for (const item of namespaces) {
    await writeSecret(kubectl, name, item, data);
    log(`${item}/${name}: ${item === namespace ? `new values for ${list(keys)}` : "the same"}`);
  }
  const restarted = await restartUsers(run, inNamespaces);
  if (passwords.length > 0) await kubectl.delete("secrets", { name: pending, namespace }, { wait: true });
  await waitForRestarts(run, restarted);
}

/** What a rotation needs. An operator can change the Secrets of the platform, but not restart its pods. */
export async function rotationPermissions(run: SecretRun, name: string): Promise<Permission[]> {
  const needs = (await namespacesOfSecret(run, name)).map(async (namespace) => [
    { verb: "patch", resource: `secrets/${name}`, namespace },
    ...restartPermissions(await usersOf(run.kubectl, namespace, name)),
  ]);
  return (await Promise.all(needs)).flat();
}

/** @param data in Base64 */
export async function writeSecret(kubectl: Kubectl, name: string, namespace: string, data: Strings): Promise<void> {
  const secret = { apiVersion: "v1", kind: "Secret", metadata: { name, namespace }, data };
  await kubectl.applyOne(secret, { manager: "quorum-rotate", force: true });
}

/** The namespace of a Secret, and those that have a copy, because their pods run with more privileges. */
export async function namespacesOfSecret(run: SecretRun, name: string): Promise<string[]> {
  const { secrets, namespaces, existing } = run;
  const own = find(run, name).namespace;
  const others = [namespaces["appsBaseline"], namespaces["appsPrivileged"]].filter((item) => item !== undefined);
  if (secrets[name]?.namespace !== "apps" || others.length === 0) return [own];
  const found = await labelledSecrets(
    run,
    others.filter((namespace) => existing?.includes(namespace) !== false),
  );
  return [own, ...others.filter((namespace) => found.includes(`${namespace}/${name}`))];
}

/** Workloads of a namespace whose pods are being replaced. */
export interface Restarted {
  readonly namespace: string;
  readonly users: readonly KubeObject[];
}

/** Starts to replace the pods that use these Secrets. */
export async function restartUsers(
  { kubectl, log }: SecretRun,
  secrets: readonly SecretInNamespace[],
): Promise<Restarted[]> {
  const restarted: Restarted[] = [];
  for (const [namespace, all] of Map.groupBy(secrets, (item) => item.namespace)) {
    const users = await usersOf(kubectl, namespace, ...all.map(({ name }) => name));
    if (users.length === 0) {
      log("no Deployment, StatefulSet or DaemonSet uses it, so no pod is replaced; jobs read it in their next run");
      continue;
    }
    // Flux reverts annotations of other managers, which would replace the pods twice.
    const byFlux = users.some((user) => entryOf(user)?.tool === "flux");
    await Promise.all(
      users.map((user) => restartWorkload(kubectl, user, byFlux ? "flux-client-side-apply" : undefined)),
    );
    log(`${list(users.map(referenceOf))}: ${users.length === 1 ? "its" : "their"} pods are being replaced`);
    restarted.push({ namespace, users });
  }
  return restarted;
}

export async function waitForRestarts(run: SecretRun, restarted: readonly Restarted[]): Promise<void> {
  for (const { namespace, users } of restarted) await waitFor(run, namespace, users);
  if (restarted.length > 0) run.log("all pods run with the new values");
}

/** Prints one line per generated secret: whether it exists, and which workloads use it. The values that users set come first. */
export async function listSecrets(
  run: SecretRun,
  json = false,
  values: readonly { readonly value: object; readonly line: string }[] = [],
): Promise<void> {
  const { kubectl, log, namespaces, secrets, stack } = run;
  const describe = async ([name, { keys, namespace: namespaceRole }]: [string, GeneratedSecretSettings]) => {
    const namespace = namespaces[namespaceRole] ?? namespaceRole;
    const secret = await getOne(kubectl, "secrets", namespace, name);
    const created = (secret?.metadata["creationTimestamp"] as string | undefined) ?? null;
    const usedBy = created === null ? [] : (await usersOf(kubectl, namespace, name)).map(referenceOf);
    return { namespace, name, keys, created, usedBy };
  };
  const sorted = Object.entries(secrets).sort(([a], [b]) => (a < b ? -1 : 1));
  const [found, unconfigured] = await Promise.all([Promise.all(sorted.map(describe)), orphans(run)]);
  if (json) return printJson({ secrets: found, unconfigured, values: values.map(({ value }) => value) });
  for (const { line } of values) log(line);
  if (found.length === 0 && values.length === 0)
    log(`stack ${stack} has no generated secrets; configure them in quorum:security.generatedSecrets`);
  for (const { namespace, name, keys, created, usedBy } of found) {
    const used = usedBy.length === 0 ? "" : `  used by ${list(usedBy)}`;
    log(`${namespace}/${name}  ${keys.join(", ")}  ${created === null ? "not created yet" : `made ${created}`}${used}`);
  }
  for (const orphan of unconfigured)
    log(
      `${orphan}  no longer configured; its values cannot be generated again, so only if no pod and no stored data need them, delete it with kubectl delete secret`,
    );
}

function find({ secrets, namespaces, stack }: SecretRun, name: string) {
  const settings = secrets[name];
  if (settings !== undefined) return { settings, namespace: namespaces[settings.namespace] ?? settings.namespace };
  const names = Object.keys(secrets);
  const near = didYouMean(name, names);
  throw new Error(
    `"${name}" is not in quorum:security.generatedSecrets of stack ${stack}; ${near === undefined ? `there ${names.length === 1 ? "is" : "are"} ${list(names) || "none"}; change a value that you have given with npx quorum secret set` : `did you mean ${near}?`}`,
  );
}

/** The stack's labeled Secrets as `namespace/name`. An account that cannot list all namespaces gets those of `required`. */
async function labelledSecrets({ kubectl, stack }: SecretRun, required: readonly string[]): Promise<string[]> {
  const read = (namespace?: string) => kubectl.list("secrets", { namespace, labels: `${generatedLabel}=${stack}` });
  const found = await read().catch(async (error: unknown) => {
    if (!isForbidden(error)) throw error;
    return (await Promise.all(required.map(read))).flat();
  });
  return found.map(({ metadata }) => `${metadata.namespace}/${metadata.name}`);
}

async function orphans(run: SecretRun): Promise<string[]> {
  const { secrets, namespaces } = run;
  const rolesOf = (namespaceRole: string) =>
    namespaceRole === "apps" ? ["apps", "appsBaseline", "appsPrivileged"] : [namespaceRole];
  const desired = Object.entries(secrets).flatMap(([name, { namespace }]) =>
    rolesOf(namespace).map((namespaceRole) => `${namespaces[namespaceRole] ?? namespaceRole}/${name}`),
  );
  return (await labelledSecrets(run, [namespaces["apps"] ?? "apps"])).filter((each) => !desired.includes(each));
}

async function usersOf(kubectl: Kubectl, namespace: string, ...secrets: string[]): Promise<KubeObject[]> {
  const workloads = await getMany(kubectl, ["deployments", "statefulsets", "daemonsets"], namespace);
  return workloads.filter((each) => secrets.some((secret) => usesSecret(templateOf(each).spec, secret)));
}

function referenceOf({ kind, metadata }: KubeObject): string {
  return `${kind.toLowerCase()}/${metadata.name}`;
}

async function waitFor(run: SecretRun, namespace: string, users: readonly KubeObject[]): Promise<void> {
  const ends = performance.now() + run.timeoutSeconds * 1000;
  for (;;) {
    const found = await Promise.all(users.map((user) => run.kubectl.find(user, user.metadata)));
    const waiting = users.flatMap((user, index) => {
      const each = found[index];
      if (each === undefined)
        throw new Error(`${referenceOf(user)} in ${namespace} was deleted while its pods were being replaced`);
      const { ready, reason } = readinessOf(each);
      return ready ? [] : [`${referenceOf(each)}: ${reason}`];
    });
    if (waiting.length === 0) return;
    if (performance.now() > ends) {
      throw new Error(
        `not all pods run with the new values after ${run.timeoutSeconds} s (${waiting.join("; ")}); check the reason with kubectl describe, then run the command again`,
      );
    }
    await pause(pollMilliseconds);
  }
}

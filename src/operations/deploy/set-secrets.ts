import { basename } from "node:path";
import { ownerLabel, stackLabel } from "../../../components/platform/stack-labels.ts";
import { sectionPrefix } from "../../config/stack-keys.ts";
import type { CliChoice } from "../../engine/choose-engine.ts";
import { isOurs, plainHome } from "../../engine/inventory/stack-home.ts";
import { isForbidden, ApiError } from "../../engine/kubernetes/kubectl.ts";
import { expectSuccess } from "../../engine/pulumi-cli/pulumi-stack.ts";
import { workspace } from "../../engine/stack-file/load-stack.ts";
import { list, mapOf, mapValues, valueAt } from "../../plan/util/index.ts";
import { runProcess } from "../../system/process.ts";
import { rememberSecrets } from "../../system/secret-values.ts";
import { planControlPlane } from "../../plan/control-plane/index.ts";
import { hasApiServer } from "../hosts/closed-ports.ts";
import { isEncrypting } from "../gitops/encrypt.ts";
import { refuseDelivered } from "../gitops/refuse-delivered.ts";
import { engineOf } from "../stack/open-engine.ts";
import type { Flags, Run } from "../stack/run.ts";
import { ensureOwner } from "./open-stack.ts";
import { LocalSecrets } from "../records/local-secrets.ts";
import { findKey, type NewValue, readEnvValues, readValue } from "../secrets/secret-input.ts";
import { clusterForm, secretsOf, staysOnMachine, storeNamespaceOf, withValues } from "../records/secret-keys.ts";
import { openStore, type StackStore } from "../secrets/stack-store.ts";
import { nextValue, updateStore } from "../records/store.ts";
import { reachCluster, unreadHosts } from "../stack/reach-cluster.ts";
import { changingPasswords, replacingLocalPasswords } from "./change-passwords.ts";
import { checkDeployable, deploySecrets, refuseOldValues, requireSecretAccess } from "./deploy-secrets.ts";
import { requireAccess } from "../../engine/kubernetes/require-access.ts";
import { secretStoreName } from "../../plan/platform/index.ts";
import { checkNewCertificates } from "../secrets/check-certificates.ts";

type SetArguments = Flags<"stage"> & { readonly "env-file"?: readonly string[] | undefined };

/**
 * `secret set`: stores values where the stack's engine reads them, and replaces the pods that use them.
 *
 * @throws without `--stage`, if pods keep an old value
 */
export async function setSecrets(given: Run<SetArguments>, name: string): Promise<void> {
  const hasCluster = await reachCluster(given);
  const engine = await engineOf(given);
  const values = await readNewValues(given, name);
  const up = `npx quorum up --stack ${given.stack.name}`;
  if (engine.engine === "cli" && engine.backend === "user") {
    const mayHavePods = hasCluster && !(engine.isNew && engine.isUnchecked);
    if (!mayHavePods) {
      await encrypt(given, engine, values);
      return given.log(`no pod has changed; run ${up}`);
    }
    const run = { ...given, engine };
    await requireSecretAccess(run, values);
    const { hasPassword } = await changingPasswords(run, values, {
      check: () => checkDeployable(run, values),
      save: () => encrypt(given, engine, values),
    });
    return deploySecrets(
      { ...given, engine: { ...engine, isNew: false }, stack: given.stack.reload() },
      values,
      up,
      hasPassword,
    );
  }
  if (values.every(staysOnMachine)) return writeLocal(given, values, "as only the machine that deploys uses it");
  if (isEncrypting(given.stack.config().delivery.secrets)) {
    const save = (): void => writeLocal(given, values, "from which npx quorum render --for encrypts it");
    if (!hasCluster) return replacingLocalPasswords(given, values, save);
    await changingPasswords(given, values, { save });
    return refuseOldValues(given, values, "render the stack, and deliver that");
  }
  if (!hasCluster) {
    await replacingLocalPasswords(given, values, () =>
      writeLocal(given, values, "as this checkout has no cluster for the stack yet; up takes it from there"),
    );
    const unread = await unreadHosts(given);
    if (unread === undefined) return;
    const doubt = `if the stack is deployed, it keeps its values, as ${unread}`;
    // The secrets of a new stack can be set in any order, so also before its SSH key.
    const { controlPlane } = given.stack.config({ secrets: "available" });
    const lacksKey = controlPlane.mode === "kubeadm" && controlPlane.ssh.privateKey?.startsWith("unset:") === true;
    if (given.options.stage === true) return given.log(`warning: ${doubt}`);
    if (lacksKey) {
      if (!(await hasApiServer(planControlPlane(controlPlane)))) return given.log(`warning: ${doubt}`);
      throw new Error(
        `the hosts run Kubernetes, and its pods keep the old value, as this checkout has no SSH key\nrun npx quorum secret set controlPlane.ssh.privateKey --stack ${given.stack.name}, and then this command again`,
      );
    }
    throw new Error(`${doubt}\nset the value again once a host answers; for a stack that is not deployed, add --stage`);
  }
  await refuseDelivered(given.stack, () => "it has its own source of secrets; see docs/delivery/gitops.md#secrets");
  const run = ensureOwner({ ...given, engine });
  await requireSecretAccess(run, values);
  const store = await openStore(run.stack);
  const namespaces = [...new Set(values.flatMap((secret) => storeNamespaceOf(secret, store.config) ?? []))];
  const { saved: outside, hasPassword } = await changingPasswords(run, values, {
    check: async () => {
      await requireStores(store, namespaces);
      await checkDeployable(run, values);
    },
    save: () => storeValues(run, store, values),
  });
  if (outside.length > 0)
    writeLocal(run, outside, "as the cluster's store does not keep this kind of secret; keep a copy");
  const stored = values.filter((value) => !outside.includes(value));
  removeLocalCopies(run, stored);
  await deploySecrets(run, values, outside.every(staysOnMachine) ? up : `${up} --set-secrets`, hasPassword);
}

async function readNewValues(run: Run<SetArguments>, name: string): Promise<NewValue[]> {
  const { stack, options } = run;
  const files = options["env-file"] ?? [];
  if ((name === "") === (files.length === 0))
    throw new Error("secret set needs either a NAME or --env-file FILE; npx quorum secret list has the names");
  const secrets = secretsOf(stack).filter(({ form }) => form === "unset" || form === "encrypted");
  const read = async () => {
    const file = basename(stack.options.source.file);
    const secret = findKey(
      name,
      [...secrets, ...secretsOf(stack).filter(({ form }) => form === "program")],
      `first add it to ${file}, such as services.SERVICE.secrets.env.NAME: { secure: unset }`,
    );
    if (secret.form === "program")
      throw new Error(
        `${secret.key} is in the config that your program passes to deploy(); change it there, and run pulumi up`,
      );
    return [{ ...secret, value: await readValue(secret.key) }];
  };
  const variables = mapOf(valueAt(stack.sections(), [`${sectionPrefix}:security`, "envFileVariables"]));
  const values =
    files.length > 0 ? await readEnvValues(run, files, secrets, mapValues(variables, String)) : await read();
  rememberSecrets(values.map(({ value }) => value));
  // A value that its key does not accept would stop every colleague's deployment.
  const config = withValues(stack, new Map(values.map(({ key, value }) => [key, value]))).config({
    secrets: "available",
  });
  checkNewCertificates(values, config);
  return values;
}

/** The Pulumi CLI writes its ciphertexts into the stack file. */
async function encrypt(
  { stack, options, log }: Run,
  { pulumi, isNew }: CliChoice,
  values: readonly NewValue[],
): Promise<void> {
  const { file } = stack.options.source;
  const name = options.fullStack ?? stack.name;
  const run = async (args: readonly string[], input?: string) =>
    expectSuccess(
      args.slice(0, 2).join(" "),
      await runProcess(pulumi, [...args, "--non-interactive"], {
        cwd: workspace.root,
        ...(input !== undefined && { input }),
      }),
    );
  if (isNew) await run(["stack", "init", name, "--no-select"]);
  // The CLI removes one line break from the end of its input.
  for (const { key, value } of values)
    await run(
      ["config", "set", "--secret", "--path", `${sectionPrefix}:${key}`, "--stack", name, "--config-file", file],
      `${value}\n`,
    );
  log(`${list(values.map(({ key }) => key))}: encrypted into ${basename(file)}; commit that file`);
}

function writeLocal({ stack, log }: Run, values: readonly NewValue[], reason: string): void {
  const local = new LocalSecrets(stack);
  local.write(new Map(values.map(({ key, value }) => [key, value])));
  log(`${list(values.map(({ key }) => key))}: written to ${local.fileName}, ${reason}`);
}

/** The stack has one copy. A line of the file would differ from it now, or after the next change. */
function removeLocalCopies({ stack, log }: Run, values: readonly NewValue[]): void {
  const local = new LocalSecrets(stack);
  const copies = values.map(({ key }) => key).filter((key) => local.keys.includes(key));
  // The file of stacks for pull requests serves all of them.
  if (copies.length === 0 || stack.config().ephemeral === true) return;
  local.write(new Map(copies.map((key) => [key, undefined])));
  log(`${list(copies)}: removed from ${local.fileName}`);
}

/** @returns the values that no store takes */
async function storeValues({ log }: Run, store: StackStore, values: readonly NewValue[]): Promise<NewValue[]> {
  const { kubectl, config, id } = store;
  const byNamespace = Map.groupBy(values, (secret) => storeNamespaceOf(secret, config));
  const namespaces = [...byNamespace.keys()].filter((namespace) => namespace !== undefined);
  if (namespaces.length > 1) await requireStores(store, namespaces);
  for (const namespace of namespaces) await ensureNamespace(store, namespace);
  for (const [namespace, added] of byNamespace) {
    if (namespace === undefined) continue;
    await updateStore(kubectl, id, namespace, (before) => {
      const entries = added.map((secret) => {
        const { key, value } = secret;
        return [key, nextValue(key, clusterForm(secret, value, config), before[key], { isSet: true })] as const;
      });
      return { ...before, ...Object.fromEntries(entries) };
    });
    log(`${list(added.map(({ key }) => key))}: stored in namespace ${namespace}`);
  }
  return byNamespace.get(undefined) ?? [];
}

/** An operator may write the stores of some namespaces, and must not save only a part of the values. */
async function requireStores({ kubectl, id }: StackStore, namespaces: readonly string[]): Promise<void> {
  const name = secretStoreName(id.stack);
  const live = await kubectl.get(
    namespaces.map((namespace) => ({ apiVersion: "v1", kind: "Secret", namespace, name })),
  );
  const permissions = namespaces.map((namespace) => {
    const verb = live.some(({ metadata }) => metadata.namespace === namespace) ? "update" : "create";
    return { verb, resource: `secrets/${name}`, namespace };
  });
  await requireAccess(kubectl, permissions);
}

/** Before the first `up`, creates a namespace with the stack's labels, by which that takes it over. @throws if it belongs to others */
async function ensureNamespace({ kubectl, id }: StackStore, name: string): Promise<void> {
  const labels = { [stackLabel]: id.stack, [ownerLabel]: id.owner ?? "" };
  const namespace = { apiVersion: "v1", kind: "Namespace", metadata: { name, labels } };
  try {
    const [live] = await kubectl.get([{ apiVersion: "v1", kind: "Namespace", name }]);
    if (live === undefined) await kubectl.apply([namespace], { dryRun: false });
    else if (!isOurs(live.metadata.labels, plainHome(id.stack, id.owner)))
      throw new Error(
        `namespace ${name} does not belong to stack ${id.stack} of this repository, so nothing is stored there; set another in quorum:namespaces`,
      );
  } catch (error) {
    // An operator may have a role only inside the namespace.
    if (!(error instanceof ApiError) || !isForbidden(error)) throw error;
  }
}

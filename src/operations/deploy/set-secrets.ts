import { basename } from "node:path";
import { ownerLabel, stackLabel } from "../../../components/platform/stack-labels.ts";
import { sectionPrefix } from "../../config/stack-keys.ts";
import type { CliChoice } from "../../engine/choose-engine.ts";
import { isOurs, plainHome } from "../../engine/inventory/stack-home.ts";
import { isForbidden, KubectlError } from "../../engine/kubernetes/kubectl.ts";
import { expectSuccess } from "../../engine/pulumi-cli/pulumi-stack.ts";
import { workspace } from "../../engine/stack-file/load-stack.ts";
import { list } from "../../plan/util/index.ts";
import { Interrupted } from "../../system/errors.ts";
import { runProcess } from "../../system/process.ts";
import { rememberSecrets } from "../../system/secret-values.ts";
import { deployStack } from "./deploy-stack.ts";
import { isEncrypting } from "../gitops/encrypt.ts";
import { refuseDelivered } from "../gitops/refuse-delivered.ts";
import { engineOf } from "../stack/open-engine.ts";
import { otherChanges } from "../releases/release-changes.ts";
import { withoutSecrets } from "../records/release-secrets.ts";
import type { Flags, Run } from "../stack/run.ts";
import { ensureOwner } from "./steps.ts";
import { LocalSecrets } from "../records/local-secrets.ts";
import { findKey, type NewValue, readEnvValues, readValue } from "../secrets/secret-input.ts";
import { clusterForm, secretsOf, staysOnMachine, storeNamespaceOf, withValues } from "../records/secret-keys.ts";
import { openStore, releasedSecrets, type StackStore } from "../secrets/stack-store.ts";
import { nextValue, updateStore } from "../records/store.ts";
import { reachCluster, unreadHosts } from "../stack/reach-cluster.ts";

type SetArguments = Flags<"stage"> & { readonly "env-file"?: readonly string[] | undefined };

/** `secret set`: stores values where the stack's engine reads them, and replaces the pods that use them. */
export async function setSecrets(given: Run<SetArguments>, name: string): Promise<void> {
  const hasCluster = await reachCluster(given);
  const engine = await engineOf(given);
  const values = await readNewValues(given, name);
  if (engine.engine === "cli" && engine.backend === "user") return encrypt(given, engine, values);
  if (values.every(staysOnMachine)) return writeLocal(given, values, "as only the machine that deploys uses it");
  if (isEncrypting(given.stack.config().delivery.secrets))
    return writeLocal(given, values, "from which npx quorum render --for encrypts it");
  const unread = await unreadHosts(given);
  if (unread !== undefined) given.log(`warning: if the stack is deployed, it keeps its values, as ${unread}`);
  if (!hasCluster)
    return writeLocal(given, values, "as this checkout has no cluster for the stack yet; up takes it from there");
  await refuseDelivered(given.stack, () => "it has its own source of secrets; see docs/delivery/gitops.md#secrets");
  const run = ensureOwner({ ...given, engine });
  const store = await openStore(run.stack);
  const outside = await storeValues(run, store, values);
  if (outside.length > 0)
    writeLocal(run, outside, "as the cluster's store does not keep this kind of secret; keep a copy");
  const stored = values.filter((value) => !outside.includes(value));
  removeLocalCopies(run, stored);
  await replacePods(
    run,
    store,
    values.filter((secret) => !staysOnMachine(secret)),
  );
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
      secrets,
      `first add it to ${file}, such as services.SERVICE.secrets.env.NAME: { secure: unset }`,
    );
    return [{ ...secret, value: await readValue(secret.key) }];
  };
  const values = files.length > 0 ? await readEnvValues(run, files, secrets) : await read();
  rememberSecrets(values.map(({ value }) => value));
  // A value that its key does not accept would stop every colleague's deployment.
  withValues(stack, new Map(values.map(({ key, value }) => [key, value]))).config({ secrets: "available" });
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
  log(`${list(values.map(({ key }) => key))}: encrypted into ${basename(file)}`);
  log(`no pod has changed; commit that file, and run npx quorum up --stack ${stack.name}`);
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
  for (const namespace of byNamespace.keys()) if (namespace !== undefined) await ensureNamespace(store, namespace);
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
    if (!(error instanceof KubectlError) || !isForbidden(error)) throw error;
  }
}

/** Deploys the app that runs with the new values, as the checkout may have other code. */
async function replacePods(run: Run<SetArguments>, store: StackStore, values: readonly NewValue[]): Promise<void> {
  const { stack, options, log } = run;
  if (values.length === 0) return;
  const accepts = values.some((secret) => storeNamespaceOf(secret, store.config) === undefined) ? " --set-secrets" : "";
  const up = `npx quorum up --stack ${stack.name}${accepts}`;
  const releases = options.stage === true ? [] : await releasedSecrets(store);
  const [latest] = releases;
  const used = values.filter(({ key }) => latest?.secrets.some((secret) => secret.key === key));
  if (latest === undefined || used.length === 0)
    return log(`no pod has changed; ${up} deploys ${values.length === 1 ? "it" : "them"}`);
  const others = otherChanges(latest.release.config, withoutSecrets(stack.sections()));
  if (others.length > 0 || latest.release.result !== "deployed") {
    const reason =
      others.length > 0
        ? `the stack file differs from the running release in ${list(others)}`
        : `release ${latest.release.number} is ${latest.release.result}`;
    return log(`warning: the pods keep the old value, as ${reason}; ${up} deploys the new one`);
  }
  const secrets = new Map(used.map((secret) => [secret.key, clusterForm(secret, secret.value, store.config)]));
  await deployStack(
    { ...run, stack: stack.with({ allowsTags: false }) },
    { from: "running", secrets },
    { isStage: true },
  ).catch((error: unknown) => {
    if (error instanceof Error && !(error instanceof Interrupted))
      error.message += `\nthe new value is stored, but may not run yet; set it again, or run ${up}`;
    throw error;
  });
  log(`the pods run with the new ${used.length === 1 ? "value" : "values"}`);
}

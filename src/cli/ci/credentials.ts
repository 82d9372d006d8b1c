import { stringify } from "yaml";
import { systemNamespace } from "../../engine/inventory/inventory.ts";
import type { Kubectl } from "../../engine/kubernetes/kubectl.ts";
import { getOne } from "../../engine/kubernetes/read-objects.ts";
import { groupOf, isClusterScoped, type KubeObject } from "../../engine/runtime/objects.ts";
import { renderForReview } from "../../engine/session/render-program.ts";
import { workspace } from "../../engine/stack-file/load-stack.ts";
import { programFile } from "../../program/project/entry-point.ts";
import { type Account, type Role, roles } from "../../plan/security/index.ts";
import { count, list, listOf, mapOf, parseJson, planTable, valueAt } from "../../plan/util/index.ts";
import { writePrivate } from "../../system/files.ts";
import { pause } from "../../system/process.ts";
import { openSession } from "../../operations/stack/open-engine.ts";
import { type Options, readWords } from "../options/options.ts";
import type { Run } from "../../operations/stack/run.ts";
import { accountName, ciHolders, issuerHolder } from "../../engine/kubernetes/ci-kubeconfig.ts";
import { createRun } from "../create-run.ts";
import { reachCluster } from "../../operations/stack/reach-cluster.ts";
import { openStackCluster } from "../../operations/stack/open-cluster.ts";
import { requireAccess } from "../../engine/kubernetes/require-access.ts";
import { listAccounts, type ListedAccount, removeAccount, writeAccount } from "../../operations/access/accounts.ts";
import { groupsHolder } from "../../operations/access/share-releases.ts";
import { printJson, printLine } from "../../system/output.ts";
import { revokeStateCredential } from "../../operations/access/state-credential.ts";
import { offerOf } from "../../plan/platform/index.ts";
import { usesClusterRegistry } from "../../plan/images/index.ts";
import { ephemeralKey, isEphemeral, poolSize } from "../../config/ephemeral.ts";
import { poolOf } from "../../operations/previews/find-namespace.ts";
import { preparePool, removePool } from "../../operations/previews/prepare-pool.ts";
import { namespacesOf } from "../../plan/previews/index.ts";

const waitSeconds = 60;
const stateHolder = "pulumi";
const reservedNames = [stateHolder, groupsHolder, issuerHolder];

/** `npx quorum credentials create | list | revoke`: the accounts with which people and CI reach one stack. */
export async function credentials(argv: string[]): Promise<number> {
  const { subcommand, words, options } = readWords("credentials", argv);
  const [holder = ""] = words;
  if (subcommand !== "list" && !/^[a-z0-9]([a-z0-9-]{0,38}[a-z0-9])?$/.test(holder))
    throw new Error(
      `the name is "${holder}", but it must have at most 40 lowercase letters, digits and inner hyphens; use one such as ana or on-call`,
    );
  const role = subcommand === "create" ? readRole(holder, options) : undefined;
  if (role !== undefined) checkRecipient(holder, options);
  const run = createRun(options);
  const hasPool = poolSize(run.stack.sections()) !== undefined;
  if (hasPool && role !== undefined && holder !== "deploy")
    throw new Error(`the name is "${holder}", but the stacks in prepared namespaces have one account; use deploy`);
  if (!(await reachCluster(run, { mustKnow: true }))) throw undeployed(run);
  const { config, kubectl } = await openStackCluster(run.stack, { mustOwn: !hasPool });
  if (config.owner === undefined) throw undeployed(run);
  const id = { stack: run.stack.name, owner: config.owner };
  if (subcommand === "list") {
    printAccounts(await listAccounts(kubectl, id), options);
    return 0;
  }
  const verb = role === undefined ? "delete" : "patch";
  await requireAccess(kubectl, [
    { verb, resource: "clusterrolebindings" },
    { verb, resource: "secrets", namespace: systemNamespace },
  ]);
  const name = accountName(holder, id.stack, id.owner);
  // The ServiceAccounts of its stacks would outlive the credential.
  if (role === undefined && holder === "deploy" && isEphemeral(run.stack.sections()))
    await removePool(run, kubectl, poolOf(run.stack));
  if (role !== undefined && hasPool) await createForPool(run, kubectl, name);
  else if (role !== undefined) await create(run, kubectl, { holder, name, role });
  else if (holder === stateHolder) await revokeStateCredential(run, kubectl);
  else if (await removeAccount(kubectl, name)) run.log(`stack ${id.stack} no longer has credentials for ${holder}`);
  else if (ciHolders.includes(holder)) run.log(`stack ${id.stack} has no credentials for ${holder}`);
  // After a typing error, the person would keep their access.
  else
    throw new Error(
      `stack ${id.stack} has no credentials for ${holder}; npx quorum credentials list --stack ${id.stack} has the names`,
    );
  return 0;
}

const undeployed = ({ stack }: Run): Error =>
  new Error(
    stack.sections()[ephemeralKey] === true
      ? `${ephemeralKey} is true, but stacks that create their own namespaces need an administrator's account; set it to { namespaces: 3 }, and this command prepares that many`
      : `stack ${stack.name} is not deployed yet; run npx quorum up --stack ${stack.name} once with your own account`,
  );

function readRole(holder: string, options: Options): Role {
  if (reservedNames.includes(holder)) throw new Error(`the name ${holder} is reserved for quorum; choose another`);
  const own = ciHolders.includes(holder) ? holder : undefined;
  const given = options.role ?? own;
  const role = roles.find((each) => each === given);
  if (role === undefined)
    throw new Error(`--role is ${given === undefined ? "missing" : `"${given}"`}; set it to ${list(roles, "or")}`);
  if (own !== undefined && (role !== own || options.group !== undefined))
    throw new Error(`the name ${holder} is for CI's token with the role ${holder}; choose another`);
  return role;
}

function checkRecipient(holder: string, { out, group: groups }: Options): void {
  if (groups === undefined && out === undefined)
    throw new Error(`--out is missing; name the file for the kubeconfig, such as --out .quorum/${holder}.kubeconfig`);
  if (groups !== undefined && out !== undefined)
    throw new Error(
      "--out is set, but the members of a --group log in with their own kubeconfig; remove one of the two",
    );
  const builtIn = groups?.find((group) => group.startsWith("system:"));
  if (builtIn !== undefined)
    throw new Error(
      `--group is "${builtIn}", but that is a built-in group of Kubernetes; use one of your identity provider`,
    );
}

function printAccounts(accounts: readonly ListedAccount[], { stack, json }: Options): void {
  if (json) return printJson({ stack, accounts });
  const rows = accounts.map(({ name, role, groups, created }) => [
    name,
    name === groupsHolder ? "as in the stack file" : role,
    groups.length === 0 ? "a token" : `members of ${list(groups)}`,
    created.slice(0, 10),
  ]);
  printLine(
    rows.length === 0
      ? `stack ${stack} has no credentials`
      : planTable(["name", "role", "for", "created"], rows, "text"),
  );
}

async function create(
  run: Run<Options>,
  kubectl: Kubectl,
  { holder, name, role }: Pick<Account, "name" | "role"> & { readonly holder: string },
): Promise<void> {
  const { stack, out, group: groups } = run.options;
  const config = run.stack.config();
  const { platform, controlPlane } = config;
  const { apps, registry } = config.namespaces;
  const tenant = offerOf(config) && { apps, registry: usesClusterRegistry(config.images) ? registry : undefined };
  const { namespaces, resources } = await reachOf(run, kubectl, role);
  const found = await kubectl.get(
    [systemNamespace, ...(namespaces ?? [])].map((each) => ({ apiVersion: "v1", kind: "Namespace", name: each })),
  );
  if (found.length <= (namespaces?.length ?? 0)) throw undeployed(run);
  const ownsCluster = platform === "owned";
  const existed = await writeAccount(kubectl, { name, role, groups, namespaces, resources, ownsCluster, tenant });
  if (out === undefined) run.log(`each member of ${list(groups ?? [])} ${describe(role, namespaces)}`);
  else {
    writePrivate(out, await kubeconfigOf(kubectl, name));
    run.log(`${out} ${describe(role, namespaces)}`);
    if (existed) run.log(`earlier kubeconfigs of ${holder} stay valid, with the same permissions`);
    const path = controlPlane.mode === "existing" ? controlPlane.kubeconfig : undefined;
    run.log(
      ciHolders.includes(holder)
        ? `store it as the secret KUBECONFIG of ${role === "deploy" ? `the environment ${stack}` : `the environments ${stack}-preview and ${stack}-drift`}, and delete the file`
        : `give it to ${holder}, who ${path === undefined ? "sets KUBECONFIG to its path" : `saves it as ${path}`}, and delete your copy`,
    );
  }
  if (role === "deploy" && tenant?.registry !== undefined)
    run.log("it can also change the images of all stacks in the cluster's registry");
  run.log(`it does not expire; to end it: npx quorum credentials revoke ${holder} --stack ${stack}`);
}

async function createForPool(run: Run<Options>, kubectl: Kubectl, name: string): Promise<void> {
  const { stack, out = "" } = run.options;
  const pool = await preparePool(run, kubectl, name);
  await writeAccount(kubectl, { name, role: "deploy", namespaces: [], resources: [], isConfined: true });
  writePrivate(out, await kubeconfigOf(kubectl, name));
  run.log(`${out} can deploy ${count(pool.size, "stack")} at a time, in ${list(namespacesOf(pool))}`);
  run.log(
    "store it as the secret KUBECONFIG of the environment ephemeral, and delete the file; docs/delivery/previews.md says what every branch can then do",
  );
  run.log(
    `it does not expire; to end it, and delete these stacks: npx quorum credentials revoke deploy --stack ${stack}`,
  );
}

function describe(role: Role, namespaces: readonly string[] | undefined): string {
  const where =
    namespaces === undefined
      ? "the whole cluster, as the stack has objects for all of it"
      : `the namespace${namespaces.length === 1 ? "" : "s"} ${list(namespaces)}`;
  if (role === "deploy") return `can change everything in ${where}`;
  return role === "preview"
    ? `can read ${where}; it can read no Secret, and change nothing`
    : `has the role ${role} in ${where}`;
}

/** The namespaces and the resources of a stack's objects, as far as a role applies to them. */
async function reachOf(run: Run, kubectl: Kubectl, role: Role): Promise<Pick<Account, "namespaces" | "resources">> {
  const { config } = await openSession(run, "available");
  const rendered = await renderForReview({ config, program: programFile(workspace), log: () => undefined });
  const objects = rendered.objects.map(({ object }) => object);
  if (role !== "deploy" && role !== "preview") {
    const defined = objects.filter(({ kind, metadata }) => kind === "Role" && metadata.name === `quorum-${role}`);
    return { namespaces: defined.flatMap(({ metadata }) => metadata.namespace ?? []), resources: [] };
  }
  if (rendered.isPartial === true)
    run.log(`warning: the account may lack rights for the program's own objects: ${rendered.note ?? ""}`);
  const own = objects.flatMap(({ kind, metadata }) => (kind === "Namespace" ? metadata.name : []));
  const isOutside = (object: KubeObject) =>
    object.kind !== "Namespace" && (isClusterScoped(object) || !own.includes(object.metadata.namespace ?? ""));
  const served = [...Map.groupBy(objects, ({ apiVersion }) => apiVersion)].map(async ([apiVersion, all]) => {
    const path = `/${apiVersion.includes("/") ? "apis" : "api"}/${apiVersion}`;
    const resources = listOf(mapOf(parseJson(await kubectl.read(path), path))["resources"]).map(mapOf);
    return resources
      .filter(({ kind, name }) => all.some((object) => object.kind === kind) && !String(name).includes("/"))
      .map(({ name }) => ({ group: groupOf(apiVersion), name: String(name) }));
  });
  return { namespaces: objects.some(isOutside) ? undefined : own, resources: (await Promise.all(served)).flat() };
}

/** The user's own context, as stack files name it, with the account's token instead of the user's credentials. */
async function kubeconfigOf(kubectl: Kubectl, account: string): Promise<string> {
  const own = mapOf(
    parseJson(await kubectl.program.call(["config", "view", "--minify", "--flatten", "-o", "json"]), "the kubeconfig"),
  );
  const context = valueAt(own, ["contexts", "0", "name"]);
  const cluster = valueAt(own, ["clusters", "0", "name"]);
  for (let waited = 0; waited < waitSeconds; waited++, await pause(1000)) {
    const token = valueAt(await getOne(kubectl, "secrets", systemNamespace, account), ["data", "token"]);
    if (typeof token !== "string") continue;
    return stringify({
      apiVersion: "v1",
      kind: "Config",
      clusters: own["clusters"],
      users: [{ name: account, user: { token: Buffer.from(token, "base64").toString() } }],
      contexts: [{ name: context, context: { cluster, user: account } }],
      "current-context": context,
    });
  }
  throw new Error(
    `the cluster has put no token into the Secret ${systemNamespace}/${account} within ${waitSeconds} s; check its kube-controller-manager, and run the command again`,
  );
}

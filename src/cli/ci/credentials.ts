import { stringify } from "yaml";
import { systemNamespace } from "../../engine/inventory/inventory.ts";
import type { Kubectl } from "../../engine/kubernetes/kubectl.ts";
import { getOne } from "../../engine/kubernetes/read-objects.ts";
import { groupOf, identityOf, isClusterScoped, keyOf, type KubeObject } from "../../engine/runtime/objects.ts";
import { renderForReview } from "../../engine/session/render-program.ts";
import { workspace } from "../../engine/stack-file/load-stack.ts";
import { programFile } from "../../program/project/entry-point.ts";
import { ciAccountObjects, type CiPurpose } from "../../plan/security/index.ts";
import { contentHash, list, listOf, mapOf, parseJson, valueAt } from "../../plan/util/index.ts";
import { writePrivate } from "../../system/files.ts";
import { pause } from "../../system/process.ts";
import { openSession } from "../../operations/stack/open-engine.ts";
import { readWords } from "../options/options.ts";
import type { Run } from "../../operations/stack/run.ts";
import { ciAccountName } from "../../engine/kubernetes/ci-kubeconfig.ts";
import { createRun } from "../create-run.ts";
import { reachCluster } from "../../operations/stack/reach-cluster.ts";
import { openStackCluster } from "../../operations/stack/open-cluster.ts";

const accountLabel = "quorum.dev/ci-account";
const accountKinds = [
  ...["ServiceAccount", "Secret"].map((kind) => ({ apiVersion: "v1", kind })),
  ...["Role", "RoleBinding", "ClusterRole", "ClusterRoleBinding"].map((kind) => ({
    apiVersion: "rbac.authorization.k8s.io/v1",
    kind,
  })),
];
const waitSeconds = 60;

/** `npx quorum credentials create|revoke PURPOSE`: a kubeconfig for CI that reaches one stack, and its end. */
export async function credentials(argv: string[]): Promise<number> {
  const { subcommand, words, options } = readWords("credentials", argv);
  const purpose = words[0] as CiPurpose;
  const { out } = options;
  if (subcommand === "create" && out === undefined)
    throw new Error(`--out is missing; name the file for the kubeconfig, such as --out .quorum/${purpose}.kubeconfig`);
  const run = createRun(options);
  const stack = run.stack.name;
  const undeployed = `stack ${stack} is not deployed yet; run npx quorum up --stack ${stack} once with your own account`;
  if (!(await reachCluster(run, { mustKnow: true }))) throw new Error(undeployed);
  const { config, kubectl } = await openStackCluster(run.stack, { mustOwn: true });
  if (config.owner === undefined) throw new Error(undeployed);
  const name = ciAccountName(purpose, stack, config.owner);
  const labels = { [accountLabel]: labelValueOf(name) };
  const existing = await kubectl.listByLabel(accountKinds, `${accountLabel}=${labels[accountLabel]}`);
  if (out === undefined) {
    await kubectl.remove(existing.map(identityOf), waitSeconds);
    run.log(`stack ${stack} ${existing.length === 0 ? "has no" : "no longer has"} credentials for ${purpose}`);
    return 0;
  }
  const { namespaces, resources } = await reachOf(run, kubectl);
  const found = await kubectl.get(
    [systemNamespace, ...(namespaces ?? [])].map((each) => ({ apiVersion: "v1", kind: "Namespace", name: each })),
  );
  if (found.length <= (namespaces?.length ?? 0)) throw new Error(undeployed);
  const objects = ciAccountObjects({ name, labels, purpose, systemNamespace, namespaces, resources }) as KubeObject[];
  await kubectl.apply(objects, { dryRun: false });
  const keys = new Set(objects.map((object) => keyOf(identityOf(object))));
  await kubectl.remove(
    existing.map(identityOf).filter((identity) => !keys.has(keyOf(identity))),
    waitSeconds,
  );
  writePrivate(out, await kubeconfigOf(kubectl, name));
  run.log(`${out} ${describe(purpose, namespaces)}`);
  run.log(
    `store it as the secret KUBECONFIG of ${purpose === "deploy" ? `the environment ${stack}` : `the environments ${stack}-preview and ${stack}-drift`}, and delete the file`,
  );
  run.log(`it does not expire; to end it: npx quorum credentials revoke ${purpose} --stack ${stack}`);
  return 0;
}

/** A label's value has at most 63 characters. */
const labelValueOf = (name: string): string =>
  name.length <= 63 ? name : `${name.slice(0, 46)}-${contentHash({ name }).slice(0, 16)}`;

function describe(purpose: CiPurpose, namespaces: readonly string[] | undefined): string {
  const where =
    namespaces === undefined
      ? "the whole cluster, as the stack has objects for all of it"
      : `the namespace${namespaces.length === 1 ? "" : "s"} ${list(namespaces)}`;
  return purpose === "deploy"
    ? `can change everything in ${where}`
    : `can read ${where}; it can read no Secret, and change nothing`;
}

/** The namespaces and the resources of a stack's objects. */
async function reachOf(
  run: Run,
  kubectl: Kubectl,
): Promise<Pick<Parameters<typeof ciAccountObjects>[0], "namespaces" | "resources">> {
  const { config } = await openSession(run, "available");
  const rendered = await renderForReview({ config, program: programFile(workspace), log: () => undefined });
  if (rendered.isPartial === true)
    run.log(`warning: the account may lack rights for the program's own objects: ${rendered.note ?? ""}`);
  const objects = rendered.objects.map(({ object }) => object);
  const own = objects.flatMap(({ kind, metadata }) => (kind === "Namespace" ? metadata.name : []));
  const isOutside = (object: KubeObject) =>
    object.kind !== "Namespace" && (isClusterScoped(object) || !own.includes(object.metadata.namespace ?? ""));
  const served = [...Map.groupBy(objects, ({ apiVersion }) => apiVersion)].map(async ([apiVersion, all]) => {
    const path = `/${apiVersion.includes("/") ? "apis" : "api"}/${apiVersion}`;
    const resources = listOf(mapOf(parseJson(await kubectl.call(["get", "--raw", path]), path))["resources"]).map(
      mapOf,
    );
    return resources
      .filter(({ kind, name }) => all.some((object) => object.kind === kind) && !String(name).includes("/"))
      .map(({ name }) => ({ group: groupOf(apiVersion), name: String(name) }));
  });
  return { namespaces: objects.some(isOutside) ? undefined : own, resources: (await Promise.all(served)).flat() };
}

/** The user's own context, as stack files name it, with the account's token instead of the user's credentials. */
async function kubeconfigOf(kubectl: Kubectl, account: string): Promise<string> {
  const own = mapOf(
    parseJson(await kubectl.call(["config", "view", "--minify", "--flatten", "-o", "json"]), "the kubeconfig"),
  );
  const context = valueAt(own, ["contexts", "0", "name"]);
  const cluster = valueAt(own, ["clusters", "0", "name"]);
  for (let waited = 0; waited < waitSeconds; waited++, await pause(1000)) {
    const token = valueAt(await getOne(kubectl, "secret", systemNamespace, account), ["data", "token"]);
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

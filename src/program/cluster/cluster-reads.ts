import { writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseJson } from "../../plan/util/index.ts";
import { hasReason, KubectlError } from "../../system/kubectl-errors.ts";
import { KubectlClient, resourceName } from "../../system/kubectl.ts";
import { toolPath } from "../../local/tools.ts";
import { inTemporaryDirectory } from "../../system/files.ts";
import { projectRoot } from "../../system/paths.ts";

/** Connection settings of a stack's cluster. */
export interface StackCluster {
  /** Content of a kubeconfig, or the path of a file. */
  readonly kubeconfig?: string | undefined;
  readonly context?: string | undefined;
}

/** Timeout of a request, so that a preview does not wait for a cluster that is down. */
const timeoutSeconds = 10;

/** Provides kubectl for a stack's cluster. If the kubeconfig is a string, it is written to a temporary file. */
export async function withCluster<Result>(
  { kubeconfig, context }: StackCluster,
  use: (kubectl: KubectlClient) => Promise<Result>,
): Promise<Result> {
  const path = await toolPath("kubectl");
  const isText = kubeconfig?.includes("\n") === true || kubeconfig?.trimStart().startsWith("{") === true;
  // Pulumi runs a program in the directory of its `main`.
  const named = kubeconfig?.startsWith(".quorum/") === true ? join(projectRoot, kubeconfig) : kubeconfig;
  if (!isText) return use(new KubectlClient({ path, access: { kubeconfig: named, context }, timeoutSeconds }));
  return inTemporaryDirectory(join(tmpdir(), "quorum-"), async (directory) => {
    const file = join(directory, "kubeconfig");
    writeFileSync(file, kubeconfig, { mode: 0o600 });
    const access = { kubeconfig: file, context };
    return await use(new KubectlClient({ path, access, timeoutSeconds, cluster: "the stack's cluster" }));
  });
}

/** The result of `kubectl get`; undefined if the object, its kind or the path does not exist. */
async function read<Value>(
  kubectl: KubectlClient,
  subject: string,
  args: readonly string[],
): Promise<Value | undefined> {
  try {
    return parseJson(await kubectl.call(["get", ...args]), "kubectl's output") as Value;
  } catch (error) {
    if (!(error instanceof KubectlError)) throw error;
    if (hasReason(error, "NotFound", "NotServed")) return undefined;
    throw new Error(`${subject} cannot be read: ${error.message}`, { cause: error });
  }
}

/** An object of the cluster; undefined if it or its kind does not exist. */
export function readObject<Value>(
  kubectl: KubectlClient,
  { apiVersion, kind, name }: { readonly apiVersion: string; readonly kind: string; readonly name: string },
  namespace: string,
): Promise<Value | undefined> {
  const args = [resourceName({ apiVersion, kind }), name, "-n", namespace, "-o", "json"];
  return read(kubectl, `${kind} ${namespace}/${name}`, args);
}

/** Kinds of an API, given as `group/version`; empty if the cluster does not serve it. */
export async function readKinds(kubectl: KubectlClient, apiVersion: string): Promise<string[]> {
  const found = await readPath<{ resources: { kind: string }[] }>(kubectl, `/apis/${apiVersion}`);
  return (found?.resources ?? []).map(({ kind }) => kind);
}

/** The API server's response at a path; undefined if nothing exists there. */
export function readPath<Value>(kubectl: KubectlClient, path: string): Promise<Value | undefined> {
  return read(kubectl, path, ["--raw", path]);
}

/** All objects of a kind in a namespace, or of a cluster-scoped kind. */
export async function readAll<Value>(kubectl: KubectlClient, kinds: string, namespace?: string): Promise<Value[]> {
  const within = namespace === undefined ? [] : ["-n", namespace];
  const found = await read<{ items: Value[] }>(kubectl, `the cluster's ${kinds}`, [kinds, ...within, "-o", "json"]);
  return found?.items ?? [];
}

import { writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseJson } from "../../plan/util/index.ts";
import { hasReason, ApiError } from "../../system/kube-api/api-error.ts";
import type { ResourceType } from "../../system/kube-api/resources.ts";
import { KubectlClient } from "../../system/kubectl.ts";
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

/** Provides a client of a stack's cluster. If the kubeconfig is a string, it is written to a temporary file. */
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

/** The result of a request; undefined if the object, its kind or the path does not exist. */
async function read<Value>(subject: string, request: Promise<Value>): Promise<Value | undefined> {
  try {
    return await request;
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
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
  return read(`${kind} ${namespace}/${name}`, kubectl.find<Value>({ apiVersion, kind }, { namespace, name }));
}

/** Kinds of an API, given as `group/version`; empty if the cluster does not serve it. */
export async function readKinds(kubectl: KubectlClient, apiVersion: string): Promise<string[]> {
  const found = await readPath<{ resources: { kind: string }[] }>(kubectl, `/apis/${apiVersion}`);
  return (found?.resources ?? []).map(({ kind }) => kind);
}

/** The API server's response at a path; undefined if nothing exists there. */
export function readPath<Value>(kubectl: KubectlClient, path: string): Promise<Value | undefined> {
  return read(
    path,
    kubectl.read(path).then((text) => parseJson(text, "the API server's response") as Value),
  );
}

type Plural = Extract<ResourceType, string>;

/** All objects of these types. @param namespace @default all */
export async function readAll<Value>(
  kubectl: KubectlClient,
  types: Plural | readonly Plural[],
  namespace?: string,
): Promise<Value[]> {
  return (await read(`the cluster's ${String(types)}`, kubectl.list<Value>(types, { namespace }))) ?? [];
}

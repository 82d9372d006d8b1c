import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { dockerDesktopContext } from "../plan/cluster/index.ts";
import { listOf, parseJson, parseYaml, valueAt } from "../plan/util/index.ts";
import { Interrupted } from "../system/errors.ts";
import { writePrivate } from "../system/files.ts";
import type { KubeObject } from "../system/kube-api/client.ts";
import type { KubectlClient, KubectlTarget } from "../system/kubectl.ts";
import { stateDir } from "../system/paths.ts";
import { lastLines, runProcess } from "../system/process.ts";
import { unreachableReason } from "../oci/reach.ts";
import { registryUrl } from "../oci/reference.ts";
import { findProgram } from "./packages.ts";
import { toolPath } from "./tools.ts";

/** A cluster that a tool runs on this machine. Its nodes get images from the local Docker, without a registry. */
export interface ToolCluster {
  readonly tool: "Colima" | "Docker Desktop" | "k3d" | "kind" | "minikube" | "OrbStack" | "Rancher Desktop";
  /** The kubeconfig context. */
  readonly context: string;
  /** Command that loads an image into the nodes; undefined if they share Docker's images. */
  readonly load: ((image: string) => readonly [string, ...string[]]) | undefined;
}

/** The fields of `kubectl config view` that identify the tool behind a cluster. */
export interface KubeconfigView {
  readonly "current-context"?: string;
  readonly contexts?: readonly { readonly name: string; readonly context: { readonly cluster: string } }[] | null;
  readonly clusters?:
    | readonly {
        readonly name: string;
        readonly cluster: {
          readonly extensions?: readonly { readonly extension?: { readonly provider?: string } | null }[];
        };
      }[]
    | null;
}

/** The contexts of tools whose node runs its pods with the Docker that builds the images. */
const sharingDocker = [
  ["Colima", /^colima(-.+)?$/],
  ["Docker Desktop", dockerDesktopContext],
  ["OrbStack", /^orbstack$/],
  ["Rancher Desktop", /^rancher-desktop$/],
] as const;

/**
 * The tool that runs a context's cluster, detected from its kubeconfig entries; undefined for any other cluster.
 *
 * @see https://kind.sigs.k8s.io/docs/user/quick-start/, https://k3d.io/stable/usage/commands/k3d_image_import and
 * https://minikube.sigs.k8s.io/docs/commands/image/
 */
export function toolCluster(context: string, view: KubeconfigView): ToolCluster | undefined {
  const [, tool, name = ""] = /^(kind|k3d)-(.+)$/.exec(context) ?? [];
  if (tool === "kind")
    return { tool, context, load: (image) => ["kind", "load", "docker-image", image, "--name", name] };
  if (tool === "k3d") return { tool, context, load: (image) => ["k3d", "image", "import", image, "--cluster", name] };
  const [sharing] = sharingDocker.find(([, pattern]) => pattern.test(context)) ?? [];
  if (sharing !== undefined) return { tool: sharing, context, load: undefined };
  const cluster = view.contexts?.find((item) => item.name === context)?.context.cluster;
  const extensions = view.clusters?.find((item) => item.name === cluster)?.cluster.extensions ?? [];
  if (!extensions.some(({ extension }) => extension?.provider === "minikube.sigs.k8s.io")) return undefined;
  // The context is named after the profile.
  const load = (image: string) => ["minikube", "image", "load", image, "--profile", context] as const;
  return { tool: "minikube", context, load };
}

/** Whether a stack file's context is that of such a tool. Only its name counts, as the file is for every developer's machine. */
export const isToolContext = (context: string): boolean =>
  context === "minikube" || toolCluster(context, {}) !== undefined;

/** Uses the user's own kubectl, else quorum's; undefined if neither is available, or if the use fails. */
async function withKubectl<Result>(use: (path: string) => Promise<Result>): Promise<Result | undefined> {
  try {
    return await use(findProgram("kubectl") ?? (await toolPath("kubectl")));
  } catch (error) {
    if (error instanceof Interrupted) throw error;
    return undefined;
  }
}

/** Reads from a cluster that may be off; undefined if it does not respond in a few seconds, or refuses. */
export function probeCluster<Result>(
  access: KubectlTarget,
  read: (kubectl: KubectlClient) => Promise<Result>,
): Promise<Result | undefined> {
  return withKubectl(async (path) => {
    // Commands without a cluster load this module too.
    const { KubectlClient } = await import("../system/kubectl.ts");
    return read(new KubectlClient({ path, access, timeoutSeconds: 5 }));
  });
}

/** The kubeconfig that kubectl reads, without its secrets; empty if kubectl is not available. */
export async function readKubeconfig(file?: string): Promise<KubeconfigView> {
  const flags = file === undefined ? [] : ["--kubeconfig", file];
  const result = await withKubectl((path) => runProcess(path, [...flags, "config", "view", "--output=json"]));
  return result?.code === 0 ? (parseJson(result.stdout, "kubectl's output") as KubeconfigView) : {};
}

/** File with the context that a stack for local hosts is deployed to instead, so that later commands use the same cluster. */
const responseFile = (stack: string) => join(stateDir, `${stack}.context`);

export function lastContext(stack: string): string | undefined {
  const file = responseFile(stack);
  return existsSync(file) ? readFileSync(file, "utf8").trim() : undefined;
}

export function rememberContext(stack: string, context: string): void {
  writePrivate(responseFile(stack), `${context}\n`);
}

export function rememberedContext(stack: string, { contexts }: KubeconfigView): string | undefined {
  const before = lastContext(stack);
  return contexts?.some(({ name }) => name === before) === true ? before : undefined;
}

/** The unambiguous context: the current one if a local tool runs its cluster, else the only such context. */
export function unambiguousContext(view: KubeconfigView): string | undefined {
  const here = (view.contexts ?? []).map(({ name }) => name).filter((name) => toolCluster(name, view) !== undefined);
  const current = view["current-context"] ?? "";
  return here.includes(current) ? current : here.length === 1 ? here[0] : undefined;
}

/** The fields of quorum:images that determine how nodes get built images. */
export interface BuiltImages {
  readonly registry: string;
  readonly builds: Readonly<Record<string, { readonly digest?: string | undefined }>>;
}

/** Whether a stack builds images for a local registry that does not exist or that the cluster's nodes are not configured for. */
export async function needsLoading(cluster: ToolCluster, { registry, builds }: BuiltImages): Promise<boolean> {
  const host = registry.split("/")[0] ?? registry;
  if (Object.values(builds).every(({ digest }) => digest !== undefined)) return false;
  if (!registryUrl(host).startsWith("http:")) return false;
  return (await unreachableReason(host)) !== undefined || !(await pullsFrom(cluster, host));
}

/**
 * Whether the cluster advertises that its nodes pull from a local registry, as the usual setup scripts make it do.
 *
 * @see https://kind.sigs.k8s.io/docs/user/local-registry
 */
export async function pullsFrom({ context }: ToolCluster, registry: string): Promise<boolean> {
  const name = { namespace: "kube-public", name: "local-registry-hosting" };
  const hosting = await probeCluster({ context }, (kubectl) => kubectl.find("configmaps", name));
  const text = valueAt(hosting, ["data", "localRegistryHosting.v1"]);
  if (typeof text !== "string" || text.trim() === "") return false;
  return (parseYaml(text, "the cluster's local-registry-hosting") as { host?: string }).host === registry;
}

/** Empty if the cluster does not respond. */
async function readNodes({ context }: ToolCluster): Promise<KubeObject[]> {
  return (await probeCluster({ context }, (kubectl) => kubectl.list("nodes"))) ?? [];
}

/** Whether every node reports the image; nodes only list their largest images. */
async function nodesHave(cluster: ToolCluster, image: string): Promise<boolean> {
  const nodes = await readNodes(cluster);
  const namesOn = (node: KubeObject) =>
    listOf(valueAt(node, ["status", "images"])).flatMap((each) => listOf(valueAt(each, ["names"])));
  return nodes.length > 0 && nodes.every((node) => namesOn(node).includes(image));
}

/** UIDs of the nodes: a re-created node has a new one, and none of the images that were loaded before. */
export async function nodeIds(cluster: ToolCluster): Promise<string[]> {
  return (await readNodes(cluster)).map(({ metadata }) => String(metadata["uid"])).sort();
}

/**
 * Loads an image from the local Docker into the cluster's nodes.
 *
 * @returns whether any node was missing it
 * @throws with the end of the tool's output
 */
export async function loadImage(cluster: ToolCluster, image: string, dockerHost?: string): Promise<boolean> {
  const { tool, load } = cluster;
  if (tool === "Colima" || tool === "Rancher Desktop") {
    const runtimes = (await readNodes(cluster)).map((node) =>
      String(valueAt(node, ["status", "nodeInfo", "containerRuntimeVersion"])),
    );
    if (runtimes.some((runtime) => runtime.startsWith("containerd:")))
      throw new Error(
        `${tool} runs its pods with containerd, which does not have Docker's image ${image}; select Docker as its runtime, or set quorum:images.registry to one that it can pull from`,
      );
  }
  if (load === undefined || (await nodesHave(cluster, image))) return false;
  const [program, ...args] = load(image);
  const env = dockerHost === undefined ? {} : { DOCKER_HOST: dockerHost };
  const { code, stdout, stderr } = await runProcess(program, args, { env });
  // k3d only logs the failure of a node, and exits with 0.
  const failures = `${stdout}\n${stderr}`.match(/failed to import images in node.*/g);
  if (code === 0 && failures === null) return true;
  const output = (failures ?? lastLines(stderr === "" ? stdout : stderr, 3)).join("\n");
  throw new Error(`${tool} did not accept the image ${image}, so its pods could not start:\n${output}`);
}

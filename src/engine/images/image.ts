import { existsSync } from "node:fs";
import { basename } from "node:path";
import type { Workspace } from "../../system/files.ts";
import { runProcess } from "../../system/process.ts";
import { verboseOnly } from "../../system/progress.ts";
import { RegistryError } from "../../oci/registry-error.ts";
import type { Repository } from "../../oci/repository.ts";
import { loadImage, type ToolCluster } from "../../local/tool-clusters.ts";
import { pageContext, preparePage } from "../../program/dashboards-page.ts";
import type { Outcome } from "../runtime/monitor.ts";
import { hasUnknown, unknown } from "../runtime/registration.ts";
import { refusedMessage } from "./build-messages.ts";
import { buildAndPush, buildLocally, type DockerProgram, buildAndStore } from "./docker-build.ts";
import { contentReference, type ImageJob, type ImageResource, readJob, withoutTag } from "./image-job.ts";
import { imageDirectory, RegistryConnection, registryStartSeconds } from "./cluster-registry.ts";
import { readStoredImage, type StoredImage } from "../../oci/stored-image.ts";
import { kubeCache, kubeconfigFile } from "../kubernetes/cluster-access.ts";
import { Kubectl } from "../kubernetes/kubectl.ts";
import { toolPath } from "../../local/tools.ts";
import { Interrupted } from "../../system/errors.ts";

/** An image that a stack builds, and that its registry has. */
export interface PushedImage {
  /** Its name without tag and digest. */
  readonly name: string;
  readonly digest: string;
  /** The build context directory. */
  readonly context: string;
  readonly repository: Repository;
}

export interface ImageBuildSettings {
  readonly workspace: Workspace;
  /** Neither builds nor pushes; an image that is not in the registry yet is unknown. */
  readonly preview: boolean;
  readonly log: (line: string) => void;
  /** Called at each `up` for each image, before any pod runs it. @default none */
  readonly pushed?: ((image: PushedImage) => Promise<void>) | undefined;
  /** Cluster that loads images from the local Docker. @default images are pushed */
  readonly loadsInto?: ToolCluster | undefined;
  /** Whether the caller pushes the images for the cluster's registry, which may not exist yet. @default false */
  readonly defersPush?: boolean;
  /** Images that are not looked for or built again. @default none */
  readonly made?: MadeImages | undefined;
  /** Only called if something must be built. */
  readonly docker: () => Promise<DockerProgram>;
}

export interface ImageResult {
  readonly name: string;
  /** Reference by digest; undefined in a preview if it is only known during `up`. */
  readonly reference: string | undefined;
  readonly built: boolean;
  /** Why the registry did not respond at preview. */
  readonly fault?: string | undefined;
  /** What the caller has yet to push, and the namespace of the cluster's registry. */
  readonly unpushed?: { readonly image: StoredImage; readonly namespace: string; readonly path: string };
}

/** Images that need no more work, by their name and inputs. */
export type MadeImages = ReadonlyMap<string, ImageResult>;

const keyOf = ({ name, inputs }: ImageResource): string => JSON.stringify([name, inputs]);

/**
 * Implements `docker:index/image:Image` resources with the Docker CLI. Skips the build if the registry has an image of the same context.
 */
export class ImageProvider {
  readonly results: ImageResult[] = [];
  /** Of a preview, only those that the cluster's registry has: an `up` tags, signs or loads the others. */
  readonly made: Map<string, ImageResult> = new Map();
  readonly #settings: ImageBuildSettings;

  constructor(settings: ImageBuildSettings) {
    this.#settings = settings;
  }

  /** Leaves the image's reference unknown, without reading its build context or its registry. */
  unresolved(resource: ImageResource): Outcome {
    return this.#outcome(resource, undefined, false);
  }

  async make(resource: ImageResource): Promise<Outcome> {
    if (hasUnknown(resource.inputs)) return this.unresolved(resource);
    const made = this.#settings.made?.get(keyOf(resource));
    if (made !== undefined) return this.#outcome(resource, made.reference, made.built, made);
    if (contextOf(resource) === pageContext) await preparePage(this.#settings.workspace.root, this.#settings.log);
    if (resource.inputs["skipPush"] === true)
      throw new Error(`image "${resource.name}" has skipPush, but without a push it has no digest; remove skipPush`);
    const job = readJob(resource, this.#settings.workspace);
    const { loadsInto } = this.#settings;
    if (loadsInto !== undefined) return this.#load(resource, job, loadsInto);
    const { registryNamespace } = resource.inputs;
    if (typeof registryNamespace === "string") return this.#keepInCluster(resource, job, registryNamespace);
    if (this.#settings.preview) {
      const known = await job.repository.find(job.contextTag).catch((error: unknown) => error as Error);
      if (known instanceof Error) return this.#outcome(resource, undefined, true, { fault: known.message });
      if (known.state === "found") return this.#outcome(resource, byDigest(job, known.digest), false);
      const fault =
        known.state === "refused"
          ? `${refusedMessage(job, `status ${known.status}`)}, unless the repository does not exist yet: the first push creates it`
          : undefined;
      return this.#outcome(resource, undefined, true, { ...(fault !== undefined && { fault }) });
    }
    const before = await job.repository.find(job.contextTag);
    if (before.state === "found") {
      await moveStackTag(job, before.digest, this.#settings.log);
      // Repeated, as the run that pushed the image may have been interrupted before this step.
      await this.#report(job, before.digest);
      return this.#outcome(resource, byDigest(job, before.digest), false);
    }
    // A refusal may only mean that the repository does not exist yet: the push shows whether access is denied.
    const digest = await buildAndPush(job, this.#settings);
    await this.#report(job, digest);
    return this.#outcome(resource, byDigest(job, digest), true);
  }

  /** Without a registry: nodes load the image from the local Docker, with a hash of its content as the tag. */
  async #load(resource: ImageResource, job: ImageJob, cluster: ToolCluster): Promise<Outcome> {
    const wanted = contentReference(job);
    if (this.#settings.preview) return this.#outcome(resource, wanted, false);
    const { path, host } = await this.#settings.docker();
    const env: Record<string, string> = host === undefined ? {} : { DOCKER_HOST: host };
    const isBuilt = (await runProcess(path, ["image", "inspect", wanted], { env })).code === 0;
    const reference = isBuilt ? wanted : await buildLocally(job, this.#settings);
    if (await loadImage(cluster, reference, host)) this.#settings.log(`${cluster.tool} has taken ${reference}`);
    return this.#outcome(resource, reference, !isBuilt);
  }

  /** Takes the image of these files from the cluster's registry, or else from an earlier build of this clone, or else builds it. */
  async #keepInCluster(resource: ImageResource, job: ImageJob, namespace: string): Promise<Outcome> {
    const { workspace, preview, defersPush = false, log } = this.#settings;
    const { tag: stack, repository: path } = job.reference;
    const access = { kubeconfig: kubeconfigFile(workspace, stack) };
    const connect = async (waitSeconds: number): Promise<RegistryConnection> => {
      const kubectl = new Kubectl({ path: await toolPath("kubectl"), access, cacheDir: kubeCache(workspace) });
      return RegistryConnection.open(kubectl, namespace, waitSeconds);
    };
    try {
      using registry = existsSync(access.kubeconfig) ? await connect(0) : undefined;
      const digest = await registry?.find(path, job.contextTag);
      if (digest !== undefined) return this.#outcome(resource, byDigest(job, digest), false);
    } catch (error) {
      // This run may create or repair the registry. If not, the push reports the cause.
      if (error instanceof Interrupted) throw error;
    }
    const directory = imageDirectory(workspace, stack, basename(path));
    const last = readStoredImage(directory);
    const stored = last?.tag === job.contextTag ? last : undefined;
    if (preview) return this.#outcome(resource, stored && byDigest(job, stored.digest), true);
    const image = stored ?? (await buildAndStore(job, this.#settings, directory));
    if (defersPush)
      return this.#outcome(resource, byDigest(job, image.digest), true, { unpushed: { image, namespace, path } });
    using registry = await connect(registryStartSeconds);
    await registry.push(path, image, log);
    return this.#outcome(resource, byDigest(job, image.digest), true);
  }

  async #report({ imageName, repository, inputs: { context } }: ImageJob, digest: string): Promise<void> {
    await this.#settings.pushed?.({ name: withoutTag(imageName), digest, context, repository });
  }

  #outcome(
    resource: ImageResource,
    reference: string | undefined,
    built: boolean,
    details?: Pick<ImageResult, "fault" | "unpushed">,
  ): Outcome {
    const result = { name: resource.name, reference, built, ...details };
    this.results.push(result);
    const { preview, loadsInto } = this.#settings;
    const isInCluster = !built && loadsInto === undefined && typeof resource.inputs["registryNamespace"] === "string";
    if (reference !== undefined && (!preview || isInCluster)) this.made.set(keyOf(resource), result);
    const imageName = resource.inputs["imageName"];
    const baseImageName = typeof imageName === "string" ? withoutTag(imageName) : unknown;
    // A command returns the reference as its output.
    const repoDigest = reference ?? unknown;
    return { id: String(reference ?? resource.name), outputs: { baseImageName, repoDigest, stdout: repoDigest } };
  }
}

/** The build context of an image, as the program names it. */
export function contextOf({ inputs }: ImageResource): string {
  return (inputs["build"] as { readonly context?: string } | undefined)?.context ?? ".";
}

/** `bundle` and `supply-chain` find an image by the stack's tag, so a reused image must get it like a new one. */
async function moveStackTag(
  { repository, reference, imageName }: ImageJob,
  digest: string,
  log: (line: string) => void,
): Promise<void> {
  try {
    const tagged = await repository.find(reference.tag);
    if (tagged.state === "found" && tagged.digest === digest) return;
    const manifest = await repository.manifest(digest);
    if (manifest !== undefined) await repository.putFound(manifest, reference.tag);
  } catch (error) {
    // Pods use the digest, so immutable tags or an account that may only pull must not stop the deployment.
    if (!(error instanceof RegistryError)) throw error;
    verboseOnly(log)(`${imageName} stays as it is, because ${error.reason}`);
  }
}

function byDigest(job: ImageJob, digest: string): string {
  return `${withoutTag(job.imageName)}@${digest}`;
}

import { basename, join } from "node:path";
import { parallelRequests, pushImage } from "../../oci/push-image.ts";
import { type Descriptor, listRepositories, Repository } from "../../oci/repository.ts";
import type { StoredImage } from "../../oci/stored-image.ts";
import { clusterRegistry, ownRepository } from "../../plan/images/index.ts";
import { registryConfigFile } from "../../plan/platform/index.ts";
import { count } from "../../plan/util/index.ts";
import { mapLimited } from "../../system/concurrency.ts";
import { Interrupted } from "../../system/errors.ts";
import type { Workspace } from "../../system/files.ts";
import type { Forward } from "../../system/kube-api/forward.ts";
import { printToStderr } from "../../system/output.ts";
import { lastLines, pause } from "../../system/process.ts";
import { reportTask } from "../../system/progress.ts";
import { StartDeadline } from "../diagnosis/start-deadline.ts";
import { isFailedRequest, isForbidden, type Kubectl } from "../kubernetes/kubectl.ts";
import { statusOf } from "../kubernetes/live-fields.ts";
import { getOne, getPermitted } from "../kubernetes/read-objects.ts";
import { heldLeases, Lease, leaseName } from "../inventory/lease.ts";

/** Where a clone keeps the image that it has last built for a stack's cluster. The directory has the name of the build. */
export const imageDirectory = ({ stateDir }: Workspace, stack: string, build: string): string =>
  join(stateDir, "built-images", stack, build);

/** Time for a new pod of the registry to get its volume and to start, apart from pulls. */
export const registryStartSeconds = 180;

export const lostRegistryFix =
  "if its host is lost, run npx quorum control-plane replace, or set quorum:images.registry to deploy without it";

/** A registry lists only tags, and a content tag moves if the same files are built again. So each image also has its digest as a tag. */
const digestTag = "digest-";

/** Stands for a stack in the Lease of a garbage collection. */
const collection = "registry.garbage-collection";

/** An image in the cluster's registry. */
export interface ListedImage {
  readonly path: string;
  readonly digest: string;
}

/** A connection to the private registry of a stack's cluster, through the API server. */
export class RegistryConnection implements Disposable {
  readonly #kubectl: Kubectl;
  readonly #namespace: string;
  readonly #forward: Forward;
  readonly #host: string;

  private constructor(kubectl: Kubectl, namespace: string, forward: Forward) {
    this.#kubectl = kubectl;
    this.#namespace = namespace;
    this.#forward = forward;
    this.#host = `127.0.0.1:${forward.port}`;
  }

  /** @throws if the registry does not run within the time */
  static async open(kubectl: Kubectl, namespace: string, waitSeconds = 0): Promise<RegistryConnection> {
    const { name, pod, port } = clusterRegistry;
    // Its volume needs the images of the provisioner, in another namespace.
    const deadline = new StartDeadline(kubectl, {}, { timeoutSeconds: waitSeconds, log: printToStderr });
    for (; ; await pause(1000)) {
      try {
        const live = await getOne(kubectl, "statefulsets", namespace, name, { timeoutSeconds: 10 });
        if (statusOf(live).readyReplicas !== 1) throw new Error("its pod is not ready");
        // A push sends an image's configuration beside its layer.
        const forward = await kubectl.forward({ namespace, name: pod }, port, undefined, 2);
        return new RegistryConnection(kubectl, namespace, forward);
      } catch (error) {
        if (error instanceof Interrupted || isForbidden(error)) throw error;
        if (waitSeconds > 0 && !(await deadline.isOver())) continue;
        throw new Error(
          `the registry in the cluster cannot be reached (${(error as Error).message}); see kubectl describe pod -n ${namespace} ${pod}; ${lostRegistryFix}`,
          { cause: error },
        );
      }
    }
  }

  [Symbol.dispose](): void {
    this.#forward[Symbol.dispose]();
  }

  /** The digest of a repository's image with this tag or digest; undefined if the registry does not have it. */
  async find(path: string, reference: string): Promise<string | undefined> {
    const found = await this.repository(path).find(reference);
    return found.state === "found" ? found.digest : undefined;
  }

  /** Sends the layers that no image of the registry has. */
  async push(path: string, image: StoredImage, log: (line: string) => void): Promise<void> {
    const { directory, manifest, digest, tag } = image;
    const build = basename(directory);
    const task = { name: `push of ${build}` };
    const repository = this.repository(path);
    const report = (left: number): void =>
      reportTask({ ...task, state: "running", text: `${count(left, "layer")} to send` });
    let sent: Descriptor[];
    try {
      const [paths] = await Promise.all([listRepositories(this.#host), this.#awaitCollection()]);
      const others = paths.filter((other) => other !== path).map((other) => this.repository(other));
      sent = await pushImage(image, digest.replace("sha256:", digestTag), { repository, others, report });
      // The content tag comes last, as it tells the next run that nothing is left to do.
      await repository.putManifest(manifest, tag);
    } catch (error) {
      reportTask({ ...task, state: "failed", text: "not pushed" });
      if (error instanceof Interrupted) throw error;
      throw new Error(
        `image ${build} was not pushed to the registry in the cluster; check the connection and the disk of its host, and run the command again, which continues the push: ${(error as Error).message}`,
        { cause: error },
      );
    }
    reportTask({ ...task, state: "done", text: "pushed" });
    const size = `${(sent.reduce((sum, layer) => sum + layer.size, 0) / 2 ** 20).toFixed(1)} MiB`;
    log(`image ${build}: sent ${sent.length} of ${count(manifest.layers.length, "layer")} to the cluster, ${size}`);
    await this.#replaceWaitingPods(digest);
  }

  /** Adds an image of another stack to a repository, where that stack cannot delete it. @returns false if no stack has it */
  async copy(path: string, digest: string): Promise<boolean> {
    await this.#awaitCollection();
    const source = (await this.list()).find((image) => image.digest === digest)?.path;
    const found = source === undefined ? undefined : await this.repository(source).manifest(digest);
    if (source === undefined || found === undefined) return false;
    const { layers = [], config = [] } = found.manifest;
    await mapLimited(layers.concat(config), parallelRequests, (blob) => this.repository(path).mount(blob, source));
    await this.repository(path).putFound(found, digest.replace("sha256:", digestTag));
    return true;
  }

  /** A writer holds the Lease of its stack, so no collection starts after this. */
  async #awaitCollection(): Promise<void> {
    while ((await heldLeases(this.#kubectl)).includes(leaseName(collection))) await pause(1000);
  }

  /** After a failed pull, a kubelet waits up to five minutes before it tries again. */
  async #replaceWaitingPods(digest: string): Promise<void> {
    const pending = await getPermitted(this.#kubectl, "pods", { fields: "status.phase=Pending" });
    for (const pod of pending ?? []) {
      const { containerStatuses = [], initContainerStatuses = [] } = statusOf(pod);
      const waits = [...containerStatuses, ...initContainerStatuses].some(
        ({ image, state }) => image.endsWith(digest) && state?.waiting?.reason?.includes("ImagePull") === true,
      );
      const { name, namespace = "", ownerReferences } = pod.metadata;
      // A Job would count the deletion as a failure, and nothing replaces a pod without an owner.
      const [owner] = (ownerReferences ?? []) as { readonly kind: string }[];
      if (waits && owner !== undefined && owner.kind !== "Job") await this.#kubectl.delete("pods", { namespace, name });
    }
  }

  /** All images, also those of other stacks, and of builds that the stack no longer has. */
  async list(): Promise<ListedImage[]> {
    const lists = await mapLimited(await listRepositories(this.#host), parallelRequests, async (path) =>
      (await this.repository(path).tags())
        .filter((tag) => tag.startsWith(digestTag))
        .map((tag) => ({ path, digest: tag.replace(digestTag, "sha256:") })),
    );
    return lists.flat();
  }

  /** Deletes images, but leaves their layers to the next garbage collection. */
  async unlist(images: readonly ListedImage[]): Promise<void> {
    for (const { path, digest } of images) await this.repository(path).deleteManifest(digest);
  }

  /**
   * Deletes images, and the layers that only they have. The caller must hold the stack's Lease.
   *
   * @returns false, and deletes nothing, while another stack is deployed, whose push would lose its layers
   */
  async delete(images: readonly ListedImage[]): Promise<boolean> {
    if ((await heldLeases(this.#kubectl)).length > 1) return false;
    await using _lease = await Lease.acquire(this.#kubectl, collection);
    if ((await heldLeases(this.#kubectl)).length > 2) return false;
    await this.unlist(images);
    const command = ["registry", "garbage-collect", registryConfigFile];
    await this.#kubectl
      .exec({ namespace: this.#namespace, name: clusterRegistry.pod }, command)
      .catch((error: Error) => {
        if (!isFailedRequest(error)) throw error;
        throw new Error(`the registry's garbage collection failed: ${lastLines(error.message, 1).join("")}`);
      });
    return true;
  }

  /** The registry ignores credentials. Without any, Docker's credential helper would be asked. */
  repository(path: string): Repository {
    return new Repository(this.#host, path, { username: "quorum", password: "" });
  }
}

/** The repository of a stack's build in that registry. */
export const repositoryPath = ({ registry }: { readonly registry: string }, build: string): string =>
  `${ownRepository(registry)}/${build}`.slice(clusterRegistry.host.length + 1);

import { join } from "node:path";
import { RegistryConnection } from "../../engine/images/cluster-registry.ts";
import { getPermitted } from "../../engine/kubernetes/read-objects.ts";
import { runningDocker } from "../../local/tools.ts";
import type { ImageOrigin } from "../../oci/copy.ts";
import { writeImageLayout } from "../../oci/image-layout.ts";
import { type FetchedManifest, Repository } from "../../oci/repository.ts";
import { clusterRegistry, hasContentTag, parseImage } from "../../plan/images/index.ts";
import { list, valueAt } from "../../plan/util/index.ts";
import { lastLines, runProcess } from "../../system/process.ts";
import { credentialsFor } from "../images/mirror-images.ts";
import type { StackCluster } from "../stack/open-cluster.ts";

/** The architectures of the cluster's nodes. For an account that may not list them, these are the two that servers commonly have. */
export async function nodeArchitectures({ kubectl }: StackCluster): Promise<string[]> {
  const nodes = (await getPermitted(kubectl, "nodes")) ?? [];
  const found = new Set(nodes.map((node) => String(valueAt(node, ["status", "nodeInfo", "architecture"]))));
  return found.size > 0 ? [...found] : ["amd64", "arm64"];
}

/**
 * Copies an image into a directory. The scanner then needs neither credentials nor access to the cluster.
 *
 * @param architectures which images of a multi-platform image to copy
 * @returns the copies as sources in Grype's syntax
 * @throws with the reason and the fix, for a line that has already named the image
 */
export async function fetchImage(
  cluster: StackCluster,
  reference: string,
  architectures: readonly string[],
  directory: string,
): Promise<string[]> {
  if (hasContentTag(reference)) return [await saveFromDocker(reference, directory)];
  const parsed = parseImage(reference);
  if (parsed === undefined) throw new Error("this is not a valid image reference; correct it");
  const { registry, repository, tag = "latest", digest = tag } = parsed;
  using connection = registry === clusterRegistry.host ? await connect(cluster) : undefined;
  const origin =
    connection?.repository(repository) ??
    new Repository(registry, repository, credentialsFor(registry, cluster.config));
  const sources: string[] = [];
  for (const [index, image] of (await platformImages(origin, digest, architectures)).entries()) {
    const layout = join(directory, `image-${index}`);
    await writeImageLayout(origin, image, layout);
    sources.push(`oci-dir:${layout}`);
  }
  return sources;
}

async function connect({ kubectl, config }: StackCluster): Promise<RegistryConnection> {
  const namespace = config.namespaces.registry;
  if (await kubectl.denies({ verb: "create", resource: "pods", subresource: "portforward", namespace }))
    throw new Error(
      `this account may not forward a port to the cluster's registry in the namespace ${namespace}; use the role developer, or for a tenant the role deploy`,
    );
  return RegistryConnection.open(kubectl, namespace);
}

async function platformImages(
  origin: ImageOrigin,
  reference: string,
  architectures: readonly string[],
): Promise<FetchedManifest[]> {
  const found = await origin.manifest(reference);
  if (found === undefined)
    throw new Error("its registry does not have it, so a node without a copy cannot start it; deploy the stack again");
  const { manifests } = found.manifest;
  if (manifests === undefined) return [found];
  const wanted = manifests.filter(
    ({ platform }) => platform?.os === "linux" && architectures.includes(platform.architecture),
  );
  // A mirror has only the platforms of its nodes.
  const images = (await Promise.all(wanted.map(({ digest }) => origin.manifest(digest)))).flatMap((each) => each ?? []);
  if (images.length > 0) return images;
  throw new Error(`its registry has no image for Linux on ${list(architectures, "or")}; use one for these nodes`);
}

/** Nodes of kind or Docker Desktop load their images from this machine's Docker, and no registry has them. */
async function saveFromDocker(reference: string, directory: string): Promise<string> {
  const docker = await runningDocker();
  if (docker === undefined) throw new Error("only the Docker that has built it has it, and none runs here; start it");
  const archive = join(directory, "image.tar");
  const env = docker.host === undefined ? {} : { DOCKER_HOST: docker.host };
  const { code, stderr } = await runProcess(docker.path, ["save", "--output", archive, reference], { env });
  if (code === 0) return `docker-archive:${archive}`;
  throw new Error(`docker save failed (${lastLines(stderr, 1).join("")}); deploy the stack again from this machine`);
}

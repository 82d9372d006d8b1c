import { offline } from "../../config/offline.ts";
import {
  imageDirectory,
  type ListedImage,
  RegistryConnection,
  registryStartSeconds,
  repositoryPath,
} from "../../engine/images/cluster-registry.ts";
import type { ResourceProviders } from "../../engine/runtime/monitor.ts";
import { placeholderProviders } from "../../engine/session/render-program.ts";
import { evaluateWith, imageProvider } from "../../engine/session/session.ts";
import { type Stack, workspace } from "../../engine/stack-file/load-stack.ts";
import { readStoredImage } from "../../oci/stored-image.ts";
import { planConnections, planNetworkPolicies } from "../../plan/connections/index.ts";
import { clusterRegistry, runsClusterRegistry, tenantRegistry, usesClusterRegistry } from "../../plan/images/index.ts";
import { count, stringsIn } from "../../plan/util/index.ts";
import { describeFailure, Interrupted } from "../../system/errors.ts";
import { leaseOfStack } from "../backup/stopped-workload.ts";
import { allKinds } from "../pods/live-app.ts";
import { openStackCluster, type StackCluster } from "../stack/open-cluster.ts";
import { openSession } from "../stack/open-engine.ts";
import { readReleases } from "../records/release-store.ts";
import type { Run } from "../stack/run.ts";
import type { StackImage } from "../supply-chain/stack-images.ts";
import { mirrorImages } from "./mirror-images.ts";
import { reachCluster } from "../stack/reach-cluster.ts";
import { stackNamespaces } from "../records/plan-outline.ts";
import { heldLeases } from "../../engine/inventory/lease.ts";

/*
 * What commands do for a stack that keeps its built images in its own cluster. The engines push them.
 */

/** For the Pulumi CLI, which builds while it writes: builds the images for hosts that are not a cluster yet, so that a failed build leaves them untouched. */
export async function buildBeforeHosts(run: Run): Promise<void> {
  // A new clone finds the images of its files in the cluster.
  if (await reachCluster(run)) return;
  const ignore = (): void => undefined;
  // A build may get its base image from there.
  if (run.stack.config().images.mirror !== undefined) await mirrorImages(run);
  const session = await openSession(run, "available");
  const builder = imageProvider(session, false, { defersPush: true });
  const providers: ResourceProviders = {
    ...placeholderProviders,
    // Only the Pulumi CLI may know a secret argument.
    image: (image) =>
      stringsIn(image.inputs).some(({ text }) => text.startsWith("unset:"))
        ? placeholderProviders.image(image)
        : builder.make(image),
  };
  await evaluateWith({ ...session, config: offline(session.config), log: ignore, skip: ignore }, providers, true);
}

/**
 * Whether the stack's registry says that it lacks an image. Nodes may have access to a registry that this machine has not.
 *
 * @param ofAnyStack whether the images of other stacks in the cluster's registry count
 */
export async function lacksImage(
  stack: Stack,
  { key, repository }: StackImage,
  digest: string,
  ofAnyStack = false,
): Promise<boolean> {
  try {
    if (!usesClusterRegistry(stack.config().images)) return (await repository.find(digest)).state === "absent";
    const { config, kubectl } = await openStackCluster(stack);
    using registry = await RegistryConnection.open(kubectl, config.namespaces.registry);
    if (ofAnyStack) return !(await registry.list()).some((image) => image.digest === digest);
    return (await registry.find(repositoryPath(config.images, key), digest)) === undefined;
  } catch (error) {
    if (error instanceof Interrupted) throw error;
    return false;
  }
}

/** Copies promoted images to the stack's own place in the cluster's registry. The caller must hold the stack's Lease. */
export async function copyPromotedImages({ stack }: Run): Promise<void> {
  const { config, kubectl } = await openStackCluster(stack);
  using registry = await RegistryConnection.open(kubectl, config.namespaces.registry);
  for (const [build, { digest }] of Object.entries(config.images.builds))
    if (digest !== undefined && !(await registry.copy(repositoryPath(config.images, build), digest)))
      throw new Error(
        `image ${build}@${digest} is not in the cluster's registry, so nothing was deployed; deploy its stack again, and repeat this`,
      );
}

/** The images that a stack may delete: its own, and for the owner also those of tenants whose namespace no longer exists. */
async function ownImages(
  registry: RegistryConnection,
  { config: { images }, kubectl }: StackCluster,
): Promise<ListedImage[]> {
  const all = await registry.list();
  const isOf = (place: string, { path }: ListedImage): boolean =>
    path.startsWith(repositoryPath({ registry: place }, ""));
  const own = all.filter((image) => isOf(images.registry, image));
  if (!runsClusterRegistry(images) || own.length === all.length) return own;
  // A first deployment pushes before it creates its namespace.
  if ((await heldLeases(kubectl)).length > 0) return own;
  const namespaces = await kubectl.list("namespaces");
  return all.filter((image) => !namespaces.some(({ metadata }) => isOf(tenantRegistry(metadata.name), image)));
}

/** Deletes the images that no kept release and no workload has. If that fails, the next deployment does it. */
export async function deleteOldImages({ stack, log }: Run): Promise<void> {
  try {
    const { config, kubectl } = await openStackCluster(stack);
    using registry = await RegistryConnection.open(kubectl, config.namespaces.registry);
    const released = async (): Promise<string> =>
      JSON.stringify([config.images.builds, await readReleases(kubectl, { stack: stack.name, owner: config.owner })]);
    const [images, known] = await Promise.all([ownImages(registry, { config, kubectl }), released()]);
    if (images.every(({ digest }) => known.includes(digest))) return;
    await using _lease = await leaseOfStack(kubectl, stack.name, config.owner);
    // Another deployment may have ended before the Lease was taken.
    const used = (await released()) + (await workloadSpecs({ config, kubectl }));
    const unused = images.filter(({ digest }) => !used.includes(digest));
    if (unused.length === 0) return;
    if (config.prepared === true) await registry.unlist(unused);
    else if (!(await registry.delete(unused))) return;
    log(`deleted ${count(unused.length, "image")} that no kept release uses from the cluster's registry`);
  } catch (error) {
    if (error instanceof Interrupted) throw error;
    log(`warning: old images are not deleted this time: ${describeFailure(error, false)}`);
  }
}

/** Deletes all images of a stack in a prepared namespace. If that fails, the next stack there does it. */
export async function deletePreviewImages({ stack, log }: Run): Promise<void> {
  const cluster = await openStackCluster(stack);
  if (!usesClusterRegistry(cluster.config.images)) return;
  try {
    using registry = await RegistryConnection.open(cluster.kubectl, cluster.config.namespaces.registry);
    await registry.unlist(await ownImages(registry, cluster));
  } catch (error) {
    if (error instanceof Interrupted) throw error;
    log(`warning: the stack's images are not deleted yet: ${describeFailure(error, false)}`);
  }
}

async function workloadSpecs({ config, kubectl }: StackCluster): Promise<string> {
  const scopes = runsClusterRegistry(config.images)
    ? [{}]
    : stackNamespaces(config).map(({ name }) => ({ namespace: name }));
  const workloads = (await Promise.all(scopes.map((scope) => kubectl.list(allKinds, scope)))).flat();
  return JSON.stringify(workloads.map((workload) => workload["spec"]));
}

/**
 * Lets the pods of a lost host pull their images on others, before an operation deploys anything. A registry that has lost its volume gets
 * the images that this clone has built, as work on hosts builds nothing.
 *
 * @param run with the digests of the app that runs
 */
export async function repairRegistry({ stack, log }: Run): Promise<void> {
  if (!usesClusterRegistry(stack.config().images)) return;
  const { config, kubectl } = await openStackCluster(stack);
  const namespace = config.namespaces.registry;
  const fix = `run npx quorum up --stack ${stack.name} after this command`;
  try {
    // A new host may have another address.
    const name = `part-${clusterRegistry.name}`;
    const policy = planNetworkPolicies(planConnections(config), config.namespaces).find((each) => each.name === name);
    const patch = { spec: { ingress: policy?.spec.ingress } };
    await kubectl.patch("networkpolicies", { name, namespace }, patch, { manager: "quorum-hosts" });
    using registry = await RegistryConnection.open(kubectl, namespace, registryStartSeconds);
    for (const [build, { digest }] of Object.entries(config.images.builds)) {
      const path = repositoryPath(config.images, build);
      if (digest === undefined || (await registry.find(path, digest)) !== undefined) continue;
      const stored = readStoredImage(imageDirectory(workspace, stack.name, build));
      if (stored?.digest === digest) await registry.push(path, stored, log);
      else log(`warning: image ${build} was lost with the registry, so it only starts on hosts that have it; ${fix}`);
    }
  } catch (error) {
    if (error instanceof Interrupted) throw error;
    log(`warning: the cluster's registry may lack the app's images; ${fix}: ${describeFailure(error, false)}`);
  }
}

import { resolve } from "node:path";
import type * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import type { ClusterAccess, ControlPlane, ControlPlaneSummary } from "../../components/control-plane/control-plane.ts";
import type { LocalNodes, RegistryInCluster } from "../../components/image/app-image.ts";
import { AppImages } from "../../components/image/app-images.ts";
import { type ConnectionPlan, planConnections } from "../plan/connections/index.ts";
import { withLayout } from "../plan/control-plane/balancer/index.ts";
import { imageReference, thirdPartyImage, ownRepository, usesClusterRegistry } from "../plan/images/index.ts";
import { pageImage } from "../plan/catalog/index.ts";
import type { DetectedCluster } from "../plan/monitoring/scrape/index.ts";
import type { StackConfig } from "./load-config.ts";
import { formatProblem, mapValues, problemAt, refuse, withoutKeys } from "../plan/util/index.ts";
import { isOffline } from "../config/offline.ts";
import { projectRoot, stateDir } from "../system/paths.ts";
import { buildArgs } from "./build-args.ts";
import { isShippedPage, pageContext, preparePage, reservePageContext } from "./dashboards-page.ts";
import { stateInContext } from "./state-in-context.ts";
import { currentRebuilds } from "../config/rebuilds.ts";
import { commandBuilds } from "./command-builds.ts";
import { isPulumiEngine } from "./supervisor.ts";

/** Shared inputs of all parts of the stack. */
export interface StackContext {
  readonly stack: string;
  readonly config: StackConfig;
  /** Provider of the stack's cluster, used for every object. */
  readonly provider: k8s.Provider;
  readonly controlPlane: ControlPlaneSummary;
  /** Access to the cluster, for requests before anything is created. */
  readonly access: ClusterAccess;
  readonly images: StackImages;
  readonly connections: ConnectionPlan;
  /** Detected properties of a cluster that has no record. */
  readonly detected?: DetectedCluster;
}

/** Resolves image names to references. */
export interface StackImages {
  /** Repository of the first-party images, without their names. */
  readonly repository: string;
  /** References of the user's builds by name, without quorum's own images. */
  readonly builds: Readonly<Record<string, pulumi.Output<string>>>;
  /** Resolves an image of data/images.yaml. */
  readonly thirdParty: (name: string) => string;
  /** Resolves the image of a service or a job: a built image, one of data/images.yaml, or a full reference. */
  readonly of: (name: string) => pulumi.Input<string>;
  /** Declares the builds of a stack that keeps them in its cluster. Their references wait for this call. */
  readonly buildInto: (registry: RegistryInCluster) => void;
}

/**
 * Creates the images, and the context for everything that runs on the cluster.
 *
 * @param nodes nodes that load the stack's images from the local Docker; without them the images are pushed
 */
export function openStack(
  config: StackConfig,
  stack: string,
  cluster: ControlPlane,
  provider: k8s.Provider,
  nodes?: LocalNodes,
): StackContext {
  return {
    stack,
    config,
    provider,
    controlPlane: cluster.summary,
    access: cluster.access,
    images: stackImages(config, stack, nodes),
    connections: planConnections(withLayout(config)),
  };
}

/** Pulumi's Docker provider reads a context as soon as its image is declared. The direct engine prepares one when it gets to it. */
export async function prepareBuildContexts({ images }: StackConfig): Promise<void> {
  const page = Object.values(images.builds).find((build) => build.digest === undefined && isShippedPage(build));
  if (page === undefined) return;
  if (pulumi.runtime.hasEngine()) await preparePage(projectRoot, (line) => void pulumi.log.info(line));
  // An image that a command builds hashes its context when it is declared, for a trigger that only Pulumi's engine uses.
  else if (usesClusterRegistry(images) || images.immutableTags || "platforms" in page) reservePageContext(projectRoot);
}

/** A render only warns: it builds nothing by itself, and `diff` also renders the commit before the fix. */
export function checkBuildContexts({ images }: StackConfig): void {
  const problems = Object.entries(images.builds).flatMap(([name, { context, dockerfile, digest }]) => {
    const paths = {
      context: resolve(projectRoot, context),
      dockerfile: resolve(projectRoot, dockerfile ?? `${context}/Dockerfile`),
    };
    const problem = digest === undefined ? stateInContext(paths, stateDir) : undefined;
    const key = `quorum:images.builds.${name}.context`;
    return problem === undefined ? [] : problemAt(key, { value: `"${context}"`, rule: problem });
  });
  if (!isOffline(pulumi.runtime.allConfig())) refuse("the configuration", problems);
  for (const problem of problems) void pulumi.log.warn(formatProblem(problem));
}

/** The builds that must avoid Pulumi's Docker provider, unless `AppImage` does so for all of them anyway. */
function buildsByCommand(images: StackConfig["images"]): string[] {
  if (!isPulumiEngine() || usesClusterRegistry(images) || images.immutableTags === true) return [];
  return images.dockerProvider === false ? Object.keys(images.builds) : commandBuilds(images.builds);
}

function stackImages({ images }: StackConfig, stack: string, nodes: LocalNodes | undefined): StackImages {
  const thirdParty = (name: string) => imageReference(images.catalog, name, images.mirror);
  const repository = ownRepository(images.registry);
  const builds = Object.keys(images.builds);
  const rebuilds = new Map(Object.entries(currentRebuilds()?.ids ?? {}));
  const byCommand = buildsByCommand(images);
  const declare = (inCluster?: RegistryInCluster): AppImages =>
    new AppImages("images", {
      builds: mapValues(images.builds, (build, name) => ({
        ...build,
        inCluster,
        ...(build.digest === undefined && {
          args: buildArgs(build, images),
          rebuildId: rebuilds.get(name),
          immutableTags: images.immutableTags,
          usesCommand: byCommand.includes(name),
          ...(isShippedPage(build) && { context: pageContext, dockerfile: undefined }),
        }),
      })),
      repository,
      tag: stack,
      nodes,
    });
  const built = usesClusterRegistry(images) ? undefined : declare();
  const deferred = new Map(built === undefined ? builds.map((name) => [name, pulumi.deferredOutput<string>()]) : []);
  const reference = (name: string): pulumi.Output<string> => {
    const found = built?.reference(name) ?? deferred.get(name)?.[0];
    if (found === undefined) throw new Error(`there is no image "${name}"`);
    return found;
  };
  return {
    repository,
    builds: mapValues(withoutKeys(images.builds, pageImage), (_, name) => reference(name)),
    thirdParty,
    of: (name) => thirdPartyImage(name, { ...images, builds }) ?? reference(name),
    buildInto: (registry) => {
      const declared = declare(registry);
      for (const [name, [, settle]] of deferred) settle(declared.reference(name));
    },
  };
}

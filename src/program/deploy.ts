import type * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { makeApplications } from "./applications.ts";
import { loadWithRecord } from "./cluster/cluster-record.ts";
import { withFoundCluster } from "./cluster/detect-cluster.ts";
import { openStack, type StackContext } from "./context.ts";
import { makeCare } from "./etcd-jobs.ts";
import { otherSecrets } from "./load-config.ts";
import { makeAdditions, withAdditions } from "./manifests.ts";
import { hideTexts } from "./mark-secrets.ts";
import { makeMesh } from "./mesh.ts";
import { makeMonitoring } from "./monitoring/monitoring.ts";
import { CreatedServices, type StackOutputs, stackOutputs } from "./outputs.ts";
import { ObjectPatches } from "./patches.ts";
import { prepareByHand } from "./plain-pulumi.ts";
import { makeIngressController, makePlatform, makeRegistry, makeUi, type Platform } from "./platform.ts";
import { keepPodsWithData } from "./preflight/pods-with-data.ts";
import { warnOfRefusedCalls } from "./preflight/refused-calls.ts";
import { checkRootUsers } from "./preflight/root-users.ts";
import { guardVolumesByHand } from "./preflight/volume-guards.ts";
import { makeTraffic } from "./traffic.ts";
import { objectTransformations } from "./transformations.ts";
import { logWarnings } from "./warnings.ts";

export interface DeployOptions {
  /** Creates your own resources. Kubernetes objects get the stack's labels, and `quorum:patches` can match them. */
  readonly extend?: (stack: StackTarget) => unknown;
}

/** Where the stack's objects are created. */
export interface StackTarget {
  readonly provider: k8s.Provider;
  /** The namespace of the services; it resolves once the namespace exists. */
  readonly namespace: pulumi.Output<string>;
}

/** These read the cluster, and can stop the program before any object changes. */
const preflightChecks = [keepPodsWithData, guardVolumesByHand, checkRootUsers, warnOfRefusedCalls];

/**
 * Creates everything that the stack file describes, and returns the stack's outputs.
 *
 * A function and not a component resource, as a parent would be part of every URN.
 */
export async function deploy({ extend }: DeployOptions = {}): Promise<StackOutputs> {
  const stack = pulumi.getStack();
  const localNodes = await prepareByHand(stack);
  const config = await withAdditions(await loadWithRecord(stack));
  logWarnings(config);

  const secrets = otherSecrets();
  // Host steps and images are declared next, before the transformations of objects are known.
  pulumi.runtime.registerStackTransformation(hideTexts(secrets, (type) => !type.startsWith("kubernetes:")));
  const context = await withFoundCluster(openStack(config, stack, localNodes));
  for (const check of preflightChecks) await check(context);

  const services = new CreatedServices();
  const patches = new ObjectPatches(config.patches);
  for (const transformation of objectTransformations(context, { services, patches, secrets }))
    pulumi.runtime.registerStackTransformation(transformation);
  const platform = await createObjects(context);
  await extend?.({ provider: context.provider, namespace: platform.nameOf("apps") });
  await patches.check();

  return stackOutputs(context, services);
}

async function createObjects(context: StackContext): Promise<Platform> {
  const traffic = makeTraffic(context, await makeMesh(context, makePlatform(context)));
  const platform = makeAdditions(context, traffic.platform);
  const controller = makeIngressController(context, platform);
  const workloads = makeApplications(context, platform, controller);
  await makeRegistry(context, platform);
  makeMonitoring(context, platform, controller);
  makeUi(context, platform);
  makeCare(context, platform);
  // Last, as a rejected canary step ends the program.
  await traffic.makeRoutes(workloads);
  return platform;
}

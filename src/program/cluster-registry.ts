import * as pulumi from "@pulumi/pulumi";
import { ClusterRegistry } from "../../components/platform/registry.ts";
import { partPriorityClass } from "../plan/catalog/index.ts";
import { clusterRegistry, clusterRegistryAddress, usesClusterRegistry } from "../plan/images/index.ts";
import { readObject, withCluster } from "./cluster/cluster-reads.ts";
import type { StackContext } from "./context.ts";
import { isPreview, knownCluster } from "./known-value.ts";
import type { Platform } from "./platform.ts";
import { isPulumiEngine } from "./supervisor.ts";

/** Creates the private registry of a stack that names no other and is no tenant, and then the images that are pushed to it. */
export function createClusterRegistry(context: StackContext, platform: Platform): void {
  const { config, provider, images } = context;
  if (!usesClusterRegistry(config.images)) return;
  // The direct engine asks the registry itself in each run. Pulumi's engine only pushes again if an input has changed.
  const buildAfter = (ready: pulumi.Output<string>): void =>
    images.buildInto({
      namespace: config.namespaces.registry,
      volumeId: ready.apply(async () => (isPulumiEngine() ? readClaimId(context) : "")),
    });
  if (config.controlPlane.mode !== "kubeadm") return buildAfter(pulumi.output(""));
  const { statefulSet } = new ClusterRegistry(
    clusterRegistry.name,
    {
      namespace: platform.nameOf("registry"),
      image: images.thirdParty("registry"),
      clusterIP: clusterRegistryAddress(config.controlPlane.network.serviceSubnet),
      storageClassName: platform.storageClassName,
      retainVolume: config.storage.retain,
      priorityClassName: partPriorityClass(config.platform),
    },
    { provider },
  );
  buildAfter(statefulSet.urn);
}

/** @returns an empty string if there is no claim, or if a preview cannot read it */
async function readClaimId({ config, access }: StackContext): Promise<string> {
  const cluster = await knownCluster(access);
  if (cluster === undefined) return "";
  const identity = { apiVersion: "v1", kind: "PersistentVolumeClaim", name: clusterRegistry.claim };
  const claim = await withCluster(cluster, (kubectl) =>
    readObject<{ metadata: { uid: string } }>(kubectl, identity, config.namespaces.registry),
  ).catch((error: unknown): undefined => {
    if (!isPreview()) throw error;
  });
  return claim?.metadata.uid ?? "";
}

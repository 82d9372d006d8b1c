import { type Kubectl, ApiError } from "../../engine/kubernetes/kubectl.ts";
import { annotationsOf, specOf } from "../../engine/kubernetes/live-fields.ts";
import { type NodeVolume, nodeVolumes } from "../../engine/kubernetes/local-volumes.ts";
import { getMany, getOne } from "../../engine/kubernetes/read-objects.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import { mapOf, parseJson, withoutKeys } from "../../plan/util/index.ts";
import { pause } from "../../system/process.ts";
import { namesClaim } from "./stopped-workload.ts";
import { restoreJobName } from "../../plan/platform/index.ts";

/**
 * Annotation of a PersistentVolume that is lost with its host: the manifest of the claim that takes the place of its own. The volume stays
 * until that claim has its data, so an interrupted run can continue from any clone.
 */
const lostAnnotation = "quorum.dev/replacement-claim";

export const isGivenUp = ({ object }: NodeVolume): boolean => lostAnnotation in annotationsOf(object);

export async function readNodeVolumes(kubectl: Kubectl): Promise<NodeVolume[]> {
  const volumes = await kubectl.list("persistentvolumes");
  return nodeVolumes(volumes.filter(({ metadata }) => metadata.deletionTimestamp === undefined));
}

/** The claim of a volume; undefined once that is deleted or replaced. */
export async function boundClaim(kubectl: Kubectl, volume: NodeVolume): Promise<KubeObject | undefined> {
  const claim = await getOne(kubectl, "persistentvolumeclaims", volume.namespace, volume.claim);
  return specOf(claim).volumeName === volume.object.metadata.name ? claim : undefined;
}

/** Records that a volume is lost. It is retained from now on, so no provisioner deletes a directory, should its disk return. */
export async function giveUp(kubectl: Kubectl, volume: NodeVolume, claim: KubeObject): Promise<void> {
  const { name, namespace, labels, ownerReferences } = claim.metadata;
  // These annotations would tie the new claim to the old volume and its node.
  const kept = Object.entries(annotationsOf(claim)).filter(
    ([key]) => !/^(pv|volume)\.(beta\.)?kubernetes\.io\//.test(key),
  );
  const replacement = {
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: { name, namespace, labels, ownerReferences, annotations: Object.fromEntries(kept) },
    spec: withoutKeys(specOf(claim), "volumeName"),
  };
  const patch = {
    metadata: { annotations: { [lostAnnotation]: JSON.stringify(replacement) } },
    spec: { persistentVolumeReclaimPolicy: "Retain" },
  };
  await kubectl.patch("persistentvolumes", volume.object.metadata, patch);
}

/** Replaces the claim of a volume that is given up by an unbound one. A claim that is replaced already stays. */
export async function replaceClaim(kubectl: Kubectl, volume: NodeVolume, timeoutSeconds: number): Promise<void> {
  const { object, namespace, claim, node } = volume;
  const ends = performance.now() + timeoutSeconds * 1000;
  for (let obstacle = "it is still being deleted"; ; await pause(500)) {
    const present = await getOne(kubectl, "persistentvolumeclaims", namespace, claim);
    if (present === undefined) {
      try {
        await kubectl.create(
          mapOf(
            parseJson(
              annotationsOf(object)[lostAnnotation] ?? "",
              `the annotation ${lostAnnotation} of volume ${object.metadata.name}`,
            ),
          ),
        );
        return;
      } catch (error) {
        // The quota counts the old claim for a moment longer, and a StatefulSet may have been faster.
        if (!(error instanceof ApiError)) throw error;
        obstacle = error.message;
      }
    } else if (specOf(present).volumeName === object.metadata.name) {
      // A restore into the old volume must not pass for one into the new.
      await kubectl.delete("jobs", { name: restoreJobName(claim), namespace });
      await kubectl.delete("persistentvolumeclaims", { name: claim, namespace });
      // A claim stays while a pod of a node names it, and a lost node confirms the end of none.
      for (const pod of await getMany(kubectl, "pods", namespace))
        if (specOf(pod).nodeName === node && namesClaim(pod, claim))
          await kubectl.delete("pods", pod.metadata, { gracePeriodSeconds: 0 });
    } else return;
    if (performance.now() > ends)
      throw new Error(`claim ${namespace}/${claim} is not replaced after ${timeoutSeconds} s: ${obstacle}`);
  }
}

/** Deletes a volume that is given up, once its claim has another. */
export async function forgetVolume(kubectl: Kubectl, { object }: NodeVolume): Promise<void> {
  await kubectl.delete("persistentvolumes", object.metadata);
}

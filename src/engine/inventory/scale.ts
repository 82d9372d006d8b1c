import { withoutKeys } from "../../plan/util/index.ts";
import { type LiveSpec, specOf } from "../kubernetes/live-fields.ts";
import { appliedFields } from "./adopt.ts";
import { hasReason, type Kubectl, LiveObjects } from "../kubernetes/kubectl.ts";
import { describe, type DesiredObject, identityOf, type KubeObject } from "../runtime/objects.ts";

/** Field manager that keeps the number of replicas after quorum has given it up, until another one sets it. */
const scaleManager = "quorum-scale";
const scalable = /^apps\/v1 (Deployment|StatefulSet)$/;
const replicasPath = "spec.replicas";

/** Whether the program leaves the number of replicas to another controller, such as a HorizontalPodAutoscaler. */
export function leavesReplicas({ object, ignoreChanges }: Pick<DesiredObject, "object" | "ignoreChanges">): boolean {
  if (!scalable.test(`${object.apiVersion} ${object.kind}`)) return false;
  return ignoreChanges.includes(replicasPath) || specOf(object).replicas === undefined;
}

/** Whether quorum owns an existing object's `replicas`. If so, omitting the field would reset it to 1. */
export function claimsReplicas(live: KubeObject): boolean {
  const spec = appliedFields(live)["f:spec"] as Record<string, unknown> | undefined;
  return spec?.["f:replicas"] !== undefined;
}

export function withoutReplicas(object: KubeObject): KubeObject {
  return { ...object, spec: withoutKeys(specOf(object), "replicas") };
}

/** The result of omitting `replicas` after the field is handed over: the live value is kept. */
export function withLiveReplicas(object: KubeObject, live: KubeObject): KubeObject {
  return { ...object, spec: { ...specOf(object), replicas: specOf(live).replicas } };
}

/**
 * Transfers `spec.replicas` to another field manager, as in Kubernetes' documentation of server-side apply for an
 * autoscaler: the other manager first claims the present number, and only then does quorum omit it.
 *
 * @see kubernetes.io/docs/reference/using-api/server-side-apply, "Transferring ownership"
 */
export async function releaseReplicas(
  kubectl: Kubectl,
  changes: readonly {
    readonly desired: DesiredObject;
    readonly live: KubeObject | undefined;
    readonly action: string;
  }[],
): Promise<void> {
  let requested = changes
    .filter(({ desired, live, action }) => action !== "same" && live !== undefined && leavesReplicas(desired))
    .filter(({ live }) => live !== undefined && claimsReplicas(live))
    .map(({ desired }) => identityOf(desired.object));
  for (let attempt = 1; requested.length > 0; attempt++) {
    const found = new LiveObjects(await kubectl.get(requested));
    const ours = requested.flatMap((identity) => found.find(identity) ?? []).filter(claimsReplicas);
    if (ours.length === 0) return;
    const claims = ours.map(({ apiVersion, kind, metadata: { name, namespace }, spec }): KubeObject => ({
      apiVersion,
      kind,
      metadata: namespace === undefined ? { name } : { name, namespace },
      spec: { replicas: (spec as LiveSpec).replicas },
    }));
    try {
      // Without force: if the number has been set since it was read, it already belongs to another manager.
      await kubectl.apply(claims, { dryRun: false, manager: scaleManager, force: false });
      return;
    } catch (error) {
      if (!hasReason(error, "Conflict")) throw error;
      if (attempt === 5)
        throw new Error(
          `spec.replicas of ${ours.map((each) => describe(identityOf(each))).join(", ")} changed again while its ownership was transferred; run up again`,
          { cause: error },
        );
      requested = ours.map(identityOf);
    }
  }
}

import type { ImageContext, KnownImages } from "../images/index.ts";
import { isMeshed, type MeshMode } from "../catalog/index.ts";
import { type ChartObject, isPostgresCluster, type Patches, setsField } from "../objects/index.ts";
import { type ManifestSource, manifestLabel, withIngressClass, withPods } from "../calls/index.ts";
import { withResolvedImages, withPullSecret } from "./manifest-images.ts";
import { type ContainerLimits, withLimitsAboveRequests, withRaisedLimits } from "./limits.ts";
import { settledPods, withLabels } from "./manifest-pods.ts";
import { userFields, withKnownUsers } from "./users.ts";
import { settledCluster } from "./postgres-clusters.ts";
import { mapOf } from "../util/index.ts";

/** Stack settings that extra manifests and charts are adapted to. */
export interface Setting {
  readonly ingress: { readonly controller: string; readonly className?: string | undefined };
  readonly mesh: MeshMode;
  readonly patches?: Patches;
  readonly security?: { readonly containerLimits?: ContainerLimits | undefined };
  readonly images?: { readonly pull: Readonly<Record<string, unknown>> };
  readonly controlPlane?: { readonly policyEnforcer?: string | undefined };
}

/** Adapts a manifest or chart to the stack. In objects of other namespaces, only the images are resolved. */
export function settled(
  name: string,
  source: ManifestSource,
  { ingress, mesh, patches = {}, controlPlane = {}, images, security }: Setting,
  imageContext: ImageContext,
  known: KnownImages,
): ManifestSource {
  const { objects, namespace } = source;
  // NetworkPolicies select the pods by the first label. Third-party applications rarely expect a sidecar proxy.
  const labels = { [manifestLabel]: name, ...(isMeshed(mesh) && { "sidecar.istio.io/inject": "false" }) };
  const className = ingress.className ?? (ingress.controller === "traefik" ? "traefik" : undefined);
  // Other levels admit pods unchanged.
  const isRestricted = (source.podSecurity ?? "restricted") === "restricted";
  const settle = (given: ChartObject): ChartObject => {
    const object = withPods(given, (pods) => withLimitsAboveRequests(pods, security?.containerLimits));
    if (!isRestricted) return withPods(object, (pods) => withLabels(pods, labels));
    // Such a patch may already have made the pods runnable.
    const isPatched = setsField(patches, { ...object.metadata, kind: object.kind }, ["image", ...userFields]);
    return withPods(object, (pods) => settledPods(isPatched ? pods : withKnownUsers(pods, known), labels));
  };
  // Amazon's plugin allows a Service's address only if its selector has all labels of the rule.
  const selected = controlPlane.policyEnforcer === "vpc-cni" ? { [manifestLabel]: name } : {};
  const change = (object: ChartObject): ChartObject => {
    const isOwn = object.metadata.namespace === namespace;
    if (isPostgresCluster(object)) {
      if (!isOwn) return settledCluster(object, { [manifestLabel]: name });
      return settledCluster(
        { ...object, spec: withRaisedLimits(mapOf(object["spec"]), security?.containerLimits) },
        labels,
      );
    }
    const own = isOwn ? withSelector(withIngressClass(settle(object), className), selected) : object;
    // Last, because known images are looked up by the names that users write.
    return withPods(own, (pods) =>
      withPullSecret(withResolvedImages(pods, imageContext), Object.keys(images?.pull ?? {}), imageContext),
    );
  };
  return { ...source, objects: { first: objects.first, rest: objects.rest.map(change) } };
}

/** Adds labels to a Service's selector. A Service without a selector has no pods of its own. */
function withSelector(object: ChartObject, labels: Readonly<Record<string, string>>): ChartObject {
  const spec = (object["spec"] ?? {}) as { readonly selector?: Readonly<Record<string, string>> | null };
  if (object.kind !== "Service" || !spec.selector || Object.keys(spec.selector).length === 0) return object;
  return { ...object, spec: { ...spec, selector: { ...spec.selector, ...labels } } };
}

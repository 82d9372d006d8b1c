import { withClaimOrder } from "../../plan/workloads/index.ts";
import { specOf } from "../kubernetes/live-fields.ts";
import type { KubeObject } from "../runtime/objects.ts";

/** The names of a StatefulSet's claim templates; empty for any other object. */
export const claimOrderOf = (object: KubeObject): string[] =>
  object.kind === "StatefulSet" ? (specOf(object).volumeClaimTemplates ?? []).map(({ metadata }) => metadata.name) : [];

/** An object with its claim templates in the order of the running StatefulSet, which means nothing, but cannot change. */
export function withLiveClaimOrder(object: KubeObject, live: KubeObject): KubeObject {
  const [spec, order] = [specOf(object), claimOrderOf(live)];
  if (order.length < 2 || spec.volumeClaimTemplates === undefined) return object;
  return { ...object, spec: { ...spec, volumeClaimTemplates: withClaimOrder(spec.volumeClaimTemplates, order) } };
}

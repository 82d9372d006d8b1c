import type * as pulumi from "@pulumi/pulumi";
import { change } from "../../components/platform/managed-labels.ts";
import type { Metadata } from "../plan/cluster/index.ts";
import { parseJson } from "../plan/util/index.ts";

/** An annotation whose new value makes Pulumi apply an object again, although its state shows no change. */
export const reappliedAnnotation = "quorum.dev/reapplied";

/** Annotations that tell Pulumi's provider what quorum has seen in the cluster, by the objects' `KIND/NAME`. */
export type RunAnnotations = Readonly<Record<string, Readonly<Record<string, string>>>>;

/** The variable in which quorum's commands pass these annotations as JSON. Under Pulumi's own commands, the supervisor finds them. */
export const annotationsVariable = "QUORUM_RUN_ANNOTATIONS";

export function annotateForRun(
  all: RunAnnotations = parseJson(process.env[annotationsVariable] ?? "{}", annotationsVariable) as RunAnnotations,
): pulumi.ResourceTransformation {
  const kinds = new Set(Object.keys(all).map((key) => key.split("/")[0]));
  return ({ type, props, opts }) => {
    const { kind = "", metadata } = props as { readonly kind?: string; readonly metadata?: pulumi.Input<Metadata> };
    if (!type.startsWith("kubernetes:") || !kinds.has(kind) || metadata === undefined) return undefined;
    const annotated = change(metadata, (known) => {
      const added = all[`${kind}/${known.name}`];
      if (added === undefined) return known;
      return { ...known, annotations: change(known.annotations ?? {}, (given) => ({ ...given, ...added })) };
    });
    return { props: { ...props, metadata: annotated }, opts };
  };
}

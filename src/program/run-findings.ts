import * as pulumi from "@pulumi/pulumi";
import { change } from "../../components/platform/managed-labels.ts";
import type { Metadata } from "../plan/cluster/index.ts";
import { parseJson, valueAt } from "../plan/util/index.ts";
import { withClaimOrder } from "../plan/workloads/index.ts";

/** An annotation whose new value makes Pulumi apply an object again, although its state shows no change. */
export const reappliedAnnotation = "quorum.dev/reapplied";

/** What quorum has seen in the cluster, and Pulumi's run must respect. Objects are named as `KIND/NAME`. */
export interface RunFindings {
  /** They tell the provider to write an object, or not to wait for it. */
  readonly annotations?: Readonly<Record<string, Readonly<Record<string, string>>>>;
  /** The fields of `spec` that `scale` or `job suspend` has set, by `KIND/NAMESPACE/NAME`. */
  readonly overrides?: Readonly<Record<string, object>>;
  /** The names of the claim templates of running StatefulSets, if the program has them in another order. */
  readonly claimOrders?: Readonly<Record<string, readonly string[]>>;
  /** Whether objects of the stack exist that Pulumi's state lacks, which the provider would refuse to create. @default false */
  readonly adopts?: boolean;
}

/** The variable in which quorum's commands pass the findings as JSON. Under Pulumi's own commands, the supervisor has them. */
export const findingsVariable = "QUORUM_RUN_FINDINGS";

export const givenFindings = (): RunFindings =>
  parseJson(process.env[findingsVariable] ?? "{}", findingsVariable) as RunFindings;

interface ObjectProps {
  readonly kind?: string;
  readonly metadata?: pulumi.Input<Metadata>;
  readonly spec?: pulumi.Input<{ readonly volumeClaimTemplates?: { readonly metadata?: Metadata }[] }>;
}

export function annotateForRun({ annotations: all = {} }: RunFindings): pulumi.ResourceTransformation {
  const kinds = new Set(Object.keys(all).map((key) => key.split("/")[0]));
  return ({ type, props, opts }) => {
    const { kind = "", metadata } = props as ObjectProps;
    if (!type.startsWith("kubernetes:") || !kinds.has(kind) || metadata === undefined) return undefined;
    const annotated = change(metadata, (known) => {
      const annotationsFor = (name: unknown): pulumi.Input<object> | undefined => {
        const added = all[`${kind}/${String(name)}`];
        return added ? change(known.annotations ?? {}, (given) => ({ ...given, ...added })) : known.annotations;
      };
      // The name of a one-off Job depends on its image.
      const name: unknown = known.name;
      const annotations = pulumi.Output.isInstance(name) ? name.apply(annotationsFor) : annotationsFor(name);
      return annotations === undefined ? known : { ...known, annotations };
    });
    return { props: { ...props, metadata: annotated }, opts };
  };
}

export function keepOverrides({ overrides = {} }: RunFindings): pulumi.ResourceTransformation {
  const kinds = new Set(Object.keys(overrides).map((key) => key.split("/")[0]));
  return ({ type, props, opts }) => {
    const { kind = "", metadata, spec } = props as ObjectProps;
    if (!type.startsWith("kubernetes:") || !kinds.has(kind) || spec === undefined) return undefined;
    const given = pulumi.output(metadata);
    const fields = pulumi.all([given.apply((known) => known?.name), given.apply((known) => known?.namespace)]);
    const names = Object.entries(overrides).flatMap(([key, own]) =>
      key.startsWith(`${kind}/`) ? Object.keys(own) : [],
    );
    // Each field is an output of its own, so that an unknown image does not hide the others from a preview.
    const kept = change(spec as pulumi.Input<Record<string, unknown>>, (known) => {
      const valueOf = (field: string) =>
        fields.apply(
          ([name, namespace]) => valueAt(overrides, [`${kind}/${namespace}/${name}`, field]) ?? known[field],
        );
      return { ...known, ...Object.fromEntries(names.map((field) => [field, valueOf(field)])) };
    });
    return { props: { ...props, spec: kept }, opts };
  };
}

export function keepClaimOrders({ claimOrders = {} }: RunFindings): pulumi.ResourceTransformation {
  return ({ type, props, opts }) => {
    const { metadata, spec } = props as ObjectProps;
    if (type !== "kubernetes:apps/v1:StatefulSet" || Object.keys(claimOrders).length === 0 || spec === undefined)
      return undefined;
    const name = pulumi.output(metadata).apply((known) => `StatefulSet/${known?.name ?? ""}`);
    const ordered = change(spec, ({ volumeClaimTemplates: templates, ...rest }) => ({
      ...rest,
      ...(templates && {
        volumeClaimTemplates: pulumi
          .all([templates, name])
          .apply(([known, key]) => withClaimOrder(known, claimOrders[key] ?? [])),
      }),
    }));
    return { props: { ...props, spec: ordered }, opts };
  };
}

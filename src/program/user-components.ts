import type * as pulumi from "@pulumi/pulumi";
import { change } from "../../components/platform/managed-labels.ts";

/** The input that marks a component of quorum's library which the user's own code has declared. Pulumi's state keeps it. */
export const userMark = "declaredByUser";

/** The same mark for an object of the user's that is named like one of `withoutComponent`. */
export const userAnnotation = "quorum.dev/declared-by-user";

/** The types and names of the objects that `deploy()` declares outside of any component. Give new ones a component as their parent. */
export const withoutComponent: readonly RegExp[] = [
  /:ConfigMap::existing-grafana-dashboards-/,
  /\.istio\.io\/\w+:\w+::(mesh-egress|edge-tokens)-/,
  /cert-manager\.io\/v1:Certificate::(certificate-.+-(monitoring-authority|server-tls)$|monitoring-)/,
];

interface Metadata {
  readonly annotations?: pulumi.Input<object>;
}

/** For all that is declared after the stack file's objects. It marks the resources whose type and name do not show who has declared them. */
export const markUserComponents: pulumi.ResourceTransformation = ({ type, name, props, opts }) => {
  if (type.startsWith("quorum:")) return { props: { ...props, [userMark]: true }, opts };
  if (opts.parent !== undefined || !withoutComponent.some((pattern) => pattern.test(`${type}::${name}`)))
    return undefined;
  const metadata = change((props["metadata"] ?? {}) as pulumi.Input<Metadata>, (given) => ({
    ...given,
    annotations: change(given.annotations ?? {}, (others) => ({ ...others, [userAnnotation]: "true" })),
  }));
  return { props: { ...props, metadata }, opts };
};

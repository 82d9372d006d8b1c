import type * as pulumi from "@pulumi/pulumi";

/** The input that marks a component of quorum's library which the user's own code has declared. Pulumi's state keeps it. */
export const userMark = "declaredByUser";

/** For all that is declared after the stack file's objects. The type of such a component does not show who has declared it. */
export const markUserComponents: pulumi.ResourceTransformation = ({ type, props, opts }) =>
  type.startsWith("quorum:") ? { props: { ...props, [userMark]: true }, opts } : undefined;

import type * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";

/** Directive of `kubectl patch`: `delete` removes generated fields or an item of a list, `replace` drops all generated ones. */
type Directive = { readonly $patch?: "delete" | "replace" | undefined };

/** A Kubernetes type whose fields are merged over generated ones: all are optional, and `null` removes a field. */
export type Merged<Type> = Type extends
  string | number | boolean | undefined | Promise<unknown> | pulumi.OutputInstance<unknown>
  ? Type
  : Type extends readonly (infer Item)[]
    ? readonly Merged<Item>[]
    : { readonly [Key in keyof Type]?: Merged<Type[Key]> | null } & Directive;

/**
 * Fields of Kubernetes' PodSpec, which are merged over the generated ones. All are optional at any depth, `null` removes a field, and
 * `$patch` is the directive `delete` or `replace` of `kubectl patch`.
 *
 * @opaque
 */
export type PodFields = Merged<k8s.types.input.core.v1.PodSpec>;
/**
 * Fields of Kubernetes' Container, which are merged over the generated ones. All are optional at any depth, `null` removes a field, and
 * `$patch` is the directive `delete` or `replace` of `kubectl patch`.
 *
 * @opaque
 */
export type ContainerFields = Merged<k8s.types.input.core.v1.Container>;

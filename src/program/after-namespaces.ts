import * as pulumi from "@pulumi/pulumi";
import { isPlainMapping } from "../plan/objects/index.ts";

/**
 * Makes an object wait for a namespace of the stack that it only names, as a Role for scrapes does. The direct engine orders them anyway,
 * but Pulumi's provider gives up after half a minute.
 */
export function afterNamespaces(): pulumi.ResourceTransformation {
  const declared = new Map<unknown, pulumi.Resource>();
  return ({ type, props, opts, resource }) => {
    const metadata: unknown = props["metadata"];
    if (!type.startsWith("kubernetes:") || !isPlainMapping(metadata)) return undefined;
    const { name, namespace } = metadata;
    if (type === "kubernetes:core/v1:Namespace" && typeof name === "string") declared.set(name, resource);
    const own = declared.get(namespace);
    return own && { props, opts: pulumi.mergeOptions(opts, { dependsOn: [own] }) };
  };
}

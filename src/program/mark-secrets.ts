import * as pulumi from "@pulumi/pulumi";
import { isPlainMapping, type Mapping } from "../plan/objects/index.ts";
import { mapValues, secretForms } from "../plan/util/index.ts";

/** Fields that identify an object: everyone who can list objects can read them. */
const identityFields = ["apiVersion", "kind", "metadata.name", "metadata.namespace"];

/**
 * Marks every string that contains one of these secrets as secret, in the resources of any component or chart.
 *
 * @param secrets encrypted strings that components treat as plain ones
 * @param appliesTo whether to search resources of a type
 */
export function markSecrets(
  secrets: readonly string[],
  appliesTo: (type: string) => boolean,
): pulumi.ResourceTransformation {
  if (secrets.length === 0) return () => undefined;
  const forms = secrets.flatMap(secretForms);
  const mark = (value: unknown, path: string): unknown => {
    if (identityFields.includes(path)) return value;
    if (typeof value === "string") return forms.some((form) => value.includes(form)) ? pulumi.secret(value) : value;
    if (pulumi.Output.isInstance(value) || value instanceof Promise)
      return pulumi.output(value as pulumi.Input<object>).apply((known: unknown) => mark(known, path));
    if (Array.isArray(value)) return value.map((item: unknown) => mark(item, `${path}[]`));
    if (!isPlainMapping(value)) return value;
    return mapValues(value, (item, key) => mark(item, path === "" ? key : `${path}.${key}`));
  };
  return ({ type, props, opts }) => (appliesTo(type) ? { props: mark(props, "") as Mapping, opts } : undefined);
}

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
  const mark = (text: string): pulumi.Input<string> =>
    forms.some((form) => text.includes(form)) ? pulumi.secret(text) : text;
  return ({ type, props, opts }) => (appliesTo(type) ? { props: mapInputStrings(props, mark), opts } : undefined);
}

/** Changes each string of a resource's inputs but those that identify it, also in outputs. A path looks like `spec.containers[].name`. */
export function mapInputStrings(props: object, change: (text: string, path: string) => pulumi.Input<string>): Mapping {
  const visit = (value: unknown, path: string): unknown => {
    if (identityFields.includes(path)) return value;
    if (typeof value === "string") return change(value, path);
    if (pulumi.Output.isInstance(value) || value instanceof Promise)
      return pulumi.output(value as pulumi.Input<object>).apply((known: unknown) => visit(known, path));
    if (Array.isArray(value)) return value.map((item: unknown) => visit(item, `${path}[]`));
    if (!isPlainMapping(value)) return value;
    return mapValues(value, (item, key) => visit(item, path === "" ? key : `${path}.${key}`));
  };
  return visit(props, "") as Mapping;
}

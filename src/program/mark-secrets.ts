import * as pulumi from "@pulumi/pulumi";
import { isPlainMapping, type Mapping } from "../plan/objects/index.ts";
import { mapValues, secretForms } from "../plan/util/index.ts";

/** Fields that identify an object: everyone who can list objects can read them. */
const names = ["apiVersion", "kind", "metadata.name", "metadata.namespace"];

/**
 * Marks every string that contains one of these secrets as secret, in all resources that are created later, from any component or chart.
 *
 * @param secrets encrypted strings that components treat as plain ones
 * @param isMeant whether to search resources of a type
 */
export function hideTexts(secrets: readonly string[], isMeant: (type: string) => boolean): void {
  if (secrets.length === 0) return;
  const forms = secrets.flatMap(secretForms);
  const hide = (value: unknown, path: string): unknown => {
    if (names.includes(path)) return value;
    if (typeof value === "string") return forms.some((text) => value.includes(text)) ? pulumi.secret(value) : value;
    if (pulumi.Output.isInstance(value) || value instanceof Promise)
      return pulumi.output(value as pulumi.Input<object>).apply((known: unknown) => hide(known, path));
    if (Array.isArray(value)) return value.map((one: unknown) => hide(one, `${path}[]`));
    if (!isPlainMapping(value)) return value;
    return mapValues(value, (one, key) => hide(one, path === "" ? key : `${path}.${key}`));
  };
  pulumi.runtime.registerStackTransformation(({ type, props, opts }) =>
    isMeant(type) ? { props: hide(props, "") as Mapping, opts } : undefined,
  );
}

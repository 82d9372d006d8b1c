import type * as pulumi from "@pulumi/pulumi";
import { secretForms, withoutExpansion } from "../plan/util/index.ts";
import { mapInputStrings } from "./mark-secrets.ts";

/** The fields in which the kubelet expands variables. */
const expandedFields = /\.(containers|initContainers)\[\]\.(env\[\]\.value|args\[\]|(\w+Probe\.exec\.)?command\[\])$/;
/** A shorter secret, such as `$$`, can also be a part of a string that is meant to be expanded. */
const minEmbedded = 6;

/** Escapes these secrets in the variables and arguments of every container, so that its process gets them unchanged. */
export function literalSecrets(secrets: readonly string[]): pulumi.ResourceTransformation {
  const changed = secrets.flatMap(secretForms).filter((form) => withoutExpansion(form) !== form);
  if (changed.length === 0) return () => undefined;
  const embedded = changed.filter(({ length }) => length >= minEmbedded).sort((a, b) => b.length - a.length);
  const escape = (text: string): string => {
    if (changed.includes(text)) return withoutExpansion(text);
    const secret = embedded.find((form) => text.includes(form));
    return secret === undefined ? text : text.split(secret).map(escape).join(withoutExpansion(secret));
  };
  return ({ type, props, opts }) =>
    type.startsWith("kubernetes:")
      ? { props: mapInputStrings(props, (text, path) => (expandedFields.test(path) ? escape(text) : text)), opts }
      : undefined;
}

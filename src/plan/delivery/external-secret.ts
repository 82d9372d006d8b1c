import type { DeliveredObject } from "./layout.ts";
import { isSecretPart, type StringPart, type Placeholders, secretEntries } from "./placeholders.ts";

/** The store of the External Secrets Operator that has the values. */
export interface SecretStore {
  readonly store: string;
  readonly storeKind: string;
  /** Its entry with the secrets of the stack as properties, named as in the stack file. */
  readonly key: string;
}

/** An ExternalSecret from which the External Secrets Operator creates the same Secret, or updates it in place. */
export function externalSecret(
  secret: DeliveredObject,
  placeholders: Placeholders,
  store: SecretStore,
): DeliveredObject {
  const entries = secretEntries(secret, placeholders);
  const variables = variablesOf(entries.flatMap(([, parts]) => parts.filter(isSecretPart)).map(({ key }) => key));
  const { name, namespace, labels, annotations } = secret.metadata;
  const data = entries.map(([key, parts]) => [key, template(parts, variables, /\.ya?ml$/.test(key))]);
  return {
    apiVersion: "external-secrets.io/v1",
    kind: "ExternalSecret",
    metadata: { name, namespace, labels },
    spec: {
      refreshInterval: "1h",
      secretStoreRef: { kind: store.storeKind, name: store.store },
      target: {
        name,
        // The Secret stays when this object is deleted.
        creationPolicy: "Orphan",
        template: {
          engineVersion: "v2",
          type: secret["type"] ?? "Opaque",
          metadata: { labels, ...(annotations !== undefined && { annotations }) },
          data: Object.fromEntries(data) as object,
        },
      },
      data: [...variables].map(([key, variable]) => ({
        secretKey: variable,
        remoteRef: { key: store.key, property: key },
      })),
    },
  };
}

/** Unique variable names that Go templates accept. */
function variablesOf(keys: readonly string[]): Map<string, string> {
  const names = new Map<string, string>();
  for (const key of keys) {
    if (names.has(key)) continue;
    const name = key.replace(/[^A-Za-z0-9]+/g, "_").replace(/^(?=\d)|_$/g, "");
    const taken = [...names.values()].filter((other) => other === name || other.startsWith(`${name}__`)).length;
    names.set(key, taken === 0 ? name : `${name}__${taken + 1}`);
  }
  return names;
}

/** A Go template that renders the string. A value in YAML is written as JSON, as it can contain `: ` or ` #`. */
function template(parts: readonly StringPart[], variables: ReadonlyMap<string, string>, isYaml: boolean): string {
  const strings = parts.map((part) => (isSecretPart(part) ? "" : escaped(part)));
  for (const [index, part] of parts.entries()) {
    if (!isSecretPart(part)) continue;
    const [before = "", after = ""] = [strings[index - 1], strings[index + 1]];
    const isQuoted = isYaml && before.endsWith('"') && after.startsWith('"');
    if (isQuoted) {
      strings[index - 1] = before.slice(0, -1);
      strings[index + 1] = after.slice(1);
    }
    const isScalar = isQuoted || (isYaml && /(: |- )$/.test(before) && /^(\n|$)/.test(after));
    strings[index] = `{{ .${variables.get(part.key) ?? ""}${isScalar ? " | toJson" : ""} }}`;
  }
  return strings.join("");
}

const escaped = (text: string) => text.replace(/\{\{|\}\}/g, (braces) => `{{ "${braces}" }}`);

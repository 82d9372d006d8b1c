import type { DeliveredObject } from "./layout.ts";
import { isSecretPart, type StringPart, type Placeholders, secretEntries } from "./placeholders.ts";

/** A Secret that must exist in the cluster. */
export interface ExpectedSecret {
  readonly namespace: string;
  readonly name: string;
  readonly type: string;
  /** The content of each of its keys, with the keys of the stack file in angle brackets. */
  readonly entries: readonly (readonly [name: string, value: string])[];
}

/** A Secret that someone else creates; undefined if it has generated content, which can only be copied from a stack. */
export function expectedSecret(secret: DeliveredObject, placeholders: Placeholders): ExpectedSecret | undefined {
  const entries = secretEntries(secret, placeholders);
  if (entries.some(([, parts]) => parts.length > 1 && parts.some((part) => !isSecretPart(part) && part.includes("\n"))))
    return undefined;
  const shown = (part: StringPart) => (isSecretPart(part) ? `<quorum:${part.key}>` : part);
  const { name, namespace = "default" } = secret.metadata;
  return {
    namespace,
    name,
    type: typeof secret["type"] === "string" ? secret["type"] : "Opaque",
    entries: entries.map(([key, parts]) => [key, parts.map(shown).join("")]),
  };
}

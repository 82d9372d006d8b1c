import type { Config } from "../../config/parse.ts";
import {
  type DeliveredObject,
  type ExpectedSecret,
  expectedSecret,
  externalSecret,
  type Placeholders,
  secretEntries,
} from "../../plan/delivery/index.ts";

/** The replacement of an object in the manifests. */
interface Delivered {
  readonly objects: readonly DeliveredObject[];
  /** Secrets that must exist in the cluster. */
  readonly expected?: readonly ExpectedSecret[];
  readonly problems?: readonly string[];
}

/** Replaces a Secret as `quorum:delivery.secrets` specifies. Other objects, and Secrets without secret values, are unchanged. */
export function deliverSecret(
  object: DeliveredObject,
  placeholders: Placeholders,
  secrets: Config["delivery"]["secrets"],
  stack: string,
): Delivered {
  if (object.kind !== "Secret" || object.apiVersion !== "v1") return { objects: [object] };
  const parts = secretEntries(object, placeholders).flatMap(([, all]) => all);
  if (parts.every((part) => typeof part === "string")) return { objects: [object] };
  if (secrets.kind === "external")
    return { objects: [externalSecret(object, placeholders, { ...secrets, key: secrets.key ?? stack })] };
  const expected = expectedSecret(object, placeholders);
  if (expected !== undefined) return { objects: [], expected: [expected] };
  const { namespace = "default", name } = object.metadata;
  const problem = `Secret ${namespace}/${name} has secrets within generated text, so it cannot be created by hand; set quorum:delivery.secrets.kind to external, sops or sealed`;
  return { objects: [], problems: [problem] };
}

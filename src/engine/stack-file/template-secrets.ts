import { InputError, problemAt } from "../../plan/util/index.ts";
import { encryptedPaths } from "../../config/encrypted.ts";

/** Environment variables in raw Kubernetes fields, for which the stack file has a better key. */
const variables = /^[^:]+:(?:services|jobs)\.[^.]+\.(?:pod|container)\.(?:.+\.)?env\.\d+\.value$/;

/**
 * Rejects secret variables in raw Kubernetes fields, before any secret is looked up.
 *
 * @param values a stack file's values by key
 * @throws InputError with each such variable
 */
export function refuseTemplateSecrets(values: Readonly<Record<string, unknown>>): void {
  const found = encryptedPaths(values)
    .map((path) => path.join("."))
    .filter((path) => variables.test(path));
  if (found.length === 0) return;
  const details = {
    value: "{ secure: … }",
    rule: "would be visible in the object",
    fix: "move it to secrets of the service, or reference a Secret with valueFrom.secretKeyRef",
  };
  throw new InputError(
    "the configuration of this stack",
    found.map((key) => problemAt(key, details)),
  );
}

import { isSecretName } from "./private-values.ts";

const asSecret = "write only { secure: unset } in secrets.env, and run npx quorum secret set";

/**
 * Tells the user how to set variables that have no value. Any of them may be a secret, whose value must not get into the stack file.
 *
 * @param name the variable, if the advice is for a known one
 * @param place where a plain value belongs
 */
export function variableAdvice(name = "", place = "in env"): string {
  return isSecretName(name)
    ? `to set it, ${asSecret}`
    : `write a plain setting ${place}; for a password or a key, ${asSecret}`;
}

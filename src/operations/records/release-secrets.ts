import { isSecure } from "../../config/encrypted.ts";
import { isSecretText } from "../../config/plain-secrets.ts";
import { sectionPrefix } from "../../config/stack-keys.ts";
import { isMapping, listOf, mapOf, mapValues, secretIn, secretName, valueAt } from "../../plan/util/index.ts";
import type { Sections } from "./release.ts";

const placeholder = { secure: "unset" };

/** quorum's sections of a stack file, with a placeholder for each secret: encrypted, or recognized in plain text. */
export function withoutSecrets(values: Sections): Sections {
  const own = Object.entries(values).filter(([key]) => key.startsWith(`${sectionPrefix}:`));
  return Object.fromEntries(own.map(([key, value]) => [key, redact(value, [key.slice(sectionPrefix.length + 1)])]));
}

/** @param name of the variable that this is the value of, in Kubernetes' list of `name` and `value` */
function redact(value: unknown, path: readonly string[], name?: unknown): unknown {
  if (isSecure(value)) return placeholder;
  if (Array.isArray(value)) return value.map((item, index) => redact(item, [...path, String(index)]));
  if (isMapping(value))
    return mapValues(value, (item, key) => redact(item, [...path, key], key === "value" ? value["name"] : undefined));
  if (typeof value !== "string" && typeof value !== "number") return value;
  const text = String(value);
  const listed = /^\d+$/.test(path.at(-1) ?? "") ? assignmentOf(text) : undefined;
  // The name stays, so that a rollback finds today's value.
  if (listed !== undefined && path.at(-2) === "env")
    return isSecret(path, listed.value, listed.name) ? { name: listed.name, value: placeholder } : value;
  // An argument such as --password=… may also name a file or a variable.
  if (listed !== undefined && secretName.test(listed.name) && /^(?!\.?\/|\$\(\w+\)$)./s.test(listed.value))
    return placeholder;
  return isSecret(path, text, path.at(-2) === "env" ? path.at(-1) : name) ? placeholder : value;
}

/** The parts of `NAME=value`. */
function assignmentOf(text: string): { readonly name: string; readonly value: string } | undefined {
  const [, name, value = ""] = /^([^=\s]+)=(.*)$/s.exec(text) ?? [];
  return name === undefined ? undefined : { name, value };
}

/** A URL whose password is more than a reference to a variable. It may have any character, unlike those that the policy reports. */
const urlWithPassword = /:\/\/[^\s/:@]*:(?!(\$\([\w.-]+\)|\$\{\w+\}|\$[A-Z_][A-Z0-9_]*)@)[^\s/@]+@/;

/** Errs towards a secret, as a release is readable for more people than a Secret. */
function isSecret(path: readonly string[], text: string, variable: unknown): boolean {
  if (text === "") return false;
  const isNamed = typeof variable === "string" && secretName.test(variable);
  // What looks like a reference to a variable may be a password.
  const isSecretKey = isSecretText(path, text.replaceAll("$(", "("));
  return isNamed || isSecretKey || secretIn(text) !== undefined || urlWithPassword.test(text);
}

/** The plain value of a variable in any form of `env`. */
function plainVariable(env: unknown, name: unknown): unknown {
  const listed = listOf(env).map((item) => (typeof item === "string" ? mapOf(assignmentOf(item)) : mapOf(item)));
  const value = listed.find((item) => item["name"] === name)?.["value"] ?? mapOf(env)[String(name)];
  return typeof value === "object" ? undefined : value;
}

/** A release's sections with the secrets that the stack file has now. Those that it no longer has stay unset. */
export function withSecretsOf(values: Sections, stored: Sections): Sections {
  const redacted = withoutSecrets(values);
  // Earlier releases have the placeholder for the whole of a variable `NAME=value`.
  const isSecretAt = (path: readonly string[]) =>
    [path, [...path, "value"]].some((at) => isSecure(valueAt(redacted, at)));
  const fill = (value: unknown, path: readonly string[], isInList: boolean): unknown => {
    const isListedSecret = path.at(-2) === "env" && isMapping(value) && isSecure(value["value"]);
    const today = isListedSecret ? plainVariable(valueAt(values, path.slice(0, -1)), value["name"]) : undefined;
    if (today !== undefined) return { ...mapOf(value), value: today };
    // A value that has become a secret since may have been replaced for that reason.
    if (!isInList && isSecure(valueAt(values, path))) return valueAt(values, path);
    // A position in a list may have another meaning now.
    if (isSecure(value)) return isInList && !isSecretAt(path) ? value : (valueAt(values, path) ?? value);
    if (Array.isArray(value)) return value.map((item, index) => fill(item, [...path, String(index)], true));
    return isMapping(value) ? mapValues(value, (item, key) => fill(item, [...path, key], isInList)) : value;
  };
  return fill(stored, [], false) as Sections;
}

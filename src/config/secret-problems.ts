import { isMapping, type Problem, problemAt, type ProblemDetails, valueAt } from "../plan/util/index.ts";
import { encryptedStrings, type StoredConfig } from "./encrypted.ts";
import { hiddenValue } from "./schema-problems.ts";

/**
 * Whether the value at a key, as the stack file writes it, may be a secret or contain one. Where Pulumi only tells which sections have a
 * secret, that is every key of such a section.
 */
export function mayBeSecret(stored: StoredConfig, key: string): boolean {
  const [section = ""] = key.replace(/^quorum:/, "").split(".");
  const secrets = encryptedStrings(stored, section);
  if (secrets === undefined) return true;
  if (secrets.length === 0) return false;
  const overlaps = (other: string) => `${key}.`.startsWith(`${other}.`) || other.startsWith(`${key}.`);
  // A value that is not written at its key is inherited or converted, possibly from a secret.
  return valueAtKey(stored.raw, key) === undefined || secrets.some(({ path }) => overlaps(keyAt(path)));
}

const keyAt = (path: readonly string[]): string => `quorum:${path.join(".")}`;

/** @param key names that are joined with dots, and may have dots themselves */
function valueAtKey(value: unknown, key: string): unknown {
  if (!isMapping(value) && !Array.isArray(value)) return undefined;
  const path = key.replace(/^quorum:/, "");
  return Object.entries(value)
    .map(([name, item]: [string, unknown]) =>
      path === name ? item : path.startsWith(`${name}.`) ? valueAtKey(item, path.slice(name.length + 1)) : undefined,
    )
    .find((item) => item !== undefined);
}

/** Shorter strings also occur in words and numbers of a message. */
const minMaskedLength = 6;

/** A problem without its value, if that may be secret, and without secrets that its rule or fix quote. */
export function withoutSecret(problem: Problem, stored: StoredConfig): Problem {
  const { key, value, rule = "", fix } = problem;
  const secrets = stored.secretSections
    .flatMap((section) => encryptedStrings(stored, section) ?? [])
    .map(({ text }) => text);
  const hasValue = value !== undefined && value !== null;
  // A check may show the value of another key.
  const isHidden =
    hasValue && (mayBeSecret(stored, key) || secrets.some((text) => text !== "" && String(value).includes(text)));
  const own = isHidden ? valueAtKey(stored.raw, key) : undefined;
  // A fix may quote the value as a list of its words.
  const words = typeof own === "string" && !own.includes("\n") ? [own, ...own.split(" ")] : [];
  const masked = [...secrets, ...words].filter((text) => text.length >= minMaskedLength && !text.startsWith("unset:"));
  const mask = (sentence: string) => masked.reduce((before, text) => before.replaceAll(text, "…"), sentence);
  return problemAt(key, { value: isHidden ? hiddenValue : value, rule: mask(rule), fix: fix && mask(fix) });
}

/** The problem of an encrypted value that cannot be secret. */
export const notSecret: ProblemDetails = {
  value: "{ secure: … }",
  rule: "names, addresses, numbers and enumerated values cannot be secret",
  fix: "write it in plain text",
};

/** Replaces a problem that only the placeholder of an encrypted value has: the value cannot be secret. */
export function explainEncrypted(problem: Problem, { raw, encrypted = [] }: StoredConfig): Problem {
  const path = encrypted.find((candidate) => keyAt(candidate) === problem.key);
  const placeholder = path === undefined ? "" : String(valueAt(raw, path));
  if (!placeholder.startsWith("unset:")) return problem;
  // A key that must not be set at all has that problem with any value.
  const isAboutValue = problem.value !== undefined && problem.value !== null && problem.value !== "set";
  return isAboutValue ? problemAt(problem.key, notSecret) : problem;
}

export const isEncryptedProblem = ({ rule }: Problem): boolean => rule === notSecret.rule;

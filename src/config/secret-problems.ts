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
  return !isWritten(stored.raw, key.replace(/^quorum:/, "")) || secrets.some(({ path }) => overlaps(keyAt(path)));
}

const keyAt = (path: readonly string[]): string => `quorum:${path.join(".")}`;

/** @param path names that are joined with dots, and may have dots themselves */
function isWritten(value: unknown, path: string): boolean {
  if (!isMapping(value) && !Array.isArray(value)) return false;
  return Object.entries(value).some(
    ([name, item]) => path === name || (path.startsWith(`${name}.`) && isWritten(item, path.slice(name.length + 1))),
  );
}

/** A problem without its value, if that may be secret. */
export function withoutSecret(problem: Problem, stored: StoredConfig): Problem {
  const { key, value, rule = "", fix } = problem;
  if (value === undefined || value === null) return problem;
  // A check may show the value of another key.
  const quotesSecret = stored.secretSections
    .flatMap((section) => encryptedStrings(stored, section) ?? [])
    .some(({ text }) => text !== "" && String(value).includes(text));
  return quotesSecret || mayBeSecret(stored, key) ? problemAt(key, { value: hiddenValue, rule, fix }) : problem;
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
  const isAboutValue = problem.value === hiddenValue || String(problem.value).includes("unset:");
  return isAboutValue ? problemAt(problem.key, notSecret) : problem;
}

export const isEncryptedProblem = ({ rule }: Problem): boolean => rule === notSecret.rule;

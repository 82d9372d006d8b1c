import type { z } from "zod";
import { suggestedFieldPath } from "../plan/objects/index.ts";
import { type Problem, suggestion, valueAt } from "../plan/util/index.ts";
import { otherKey, otherValue } from "./other-names.ts";

/** Path segments below which a value may be secret. Messages never show one. */
const secretParts = /^(credentials|env|config|privateKey|basicAuth|url|apiUrl|routingKey)$|pass|secret|token/i;
const shownLength = 60;
const hidden = "a value not shown here";

/** Context of a value's validation, including whether it is known to contain a secret. */
export interface Inspection {
  /** Such as `quorum:images`. */
  readonly key: string;
  readonly value: unknown;
  readonly secret: boolean;
}

/** The problems that a schema finds in a value, as messages for users. */
export function schemaProblems(issues: readonly z.core.$ZodIssue[], inspection: Inspection): Problem[] {
  const problems = issues.flatMap((issue) => problemsOf(issue, inspection));
  // A key that is set under another name is not missing.
  const renamed = problems.flatMap(({ key, text }) => {
    const [, own] = /; write (\w+)\b/.exec(text) ?? [];
    return own === undefined ? [] : [key.replace(/[^.]+$/, own)];
  });
  return problems.filter(({ key, text }) => !(text.startsWith("is missing") && renamed.includes(key)));
}

function problemsOf(issue: z.core.$ZodIssue, { key, value, secret }: Inspection): Problem[] {
  const path = issue.path.map(String);
  const at = [key, ...path].join(".");
  if (issue.code === "unrecognized_keys") {
    const known = issue.message.split(", ");
    const mapping = valueAt(value, path);
    return issue.keys.map((name) =>
      unknownKey(`${at}.${name}`, name, known, secret ? undefined : valueAt(mapping, [name])),
    );
  }
  if (issue.code === "invalid_key") {
    const [reason] = issue.issues;
    return [{ key: at, text: `is a name that is not allowed; it must be ${reason?.message ?? "another"}` }];
  }
  const actual = valueAt(value, path);
  if (actual === undefined) return [{ key: at, text: `is missing, but it must be ${issue.message}` }];
  const shown = secret || path.some((part) => secretParts.test(part)) ? hidden : show(actual);
  const intended = typeof actual === "string" && shown !== hidden ? otherValue(at, actual) : undefined;
  const fix = isQuotedNumber(issue, actual) ? "remove its quotes" : intended;
  const allowed = fix === undefined ? issue.message : issue.message.replace(/;.*/s, `; ${fix}`);
  return [{ key: at, text: `is ${shown}, but it must be ${allowed}` }];
}

const isQuotedNumber = (issue: z.core.$ZodIssue, actual: unknown): boolean =>
  issue.code === "invalid_type" &&
  issue.expected === "number" &&
  typeof actual === "string" &&
  /^-?\d+(\.\d+)?$/.test(actual);

/** Longer lists of keys are in the reference only. */
const shownKeys = 12;

/**
 * The problem for an unknown key. Its value is only shown with the correct key, as it may be a secret under a misspelt key.
 *
 * @param removal the fix if no known key is similar
 */
export function unknownKey(
  at: string,
  name: string,
  known: readonly string[],
  value?: unknown,
  removal = "remove it",
): Problem {
  const places = known.length > shownKeys ? "see docs/configuration.md for all keys" : `use one of ${known.join(", ")}`;
  const fix =
    otherKey(at, typeof value === "string" || typeof value === "number" ? String(value) : "…") ??
    kubernetesFix(at, name, known) ??
    suggestion(name, known, `${removal}, or ${places}`);
  return { key: at, text: `is not a known key; ${fix}` };
}

/** The fix for a Kubernetes field that is written among the keys of a service or a job. */
function kubernetesFix(at: string, name: string, known: readonly string[]): string | undefined {
  const part = /^quorum:(?:services|jobs)\.[^.]+\.resources\.(requests|limits)$/.exec(at)?.[1];
  if (part !== undefined) return `set resources other than cpu and memory in container: { resources: { ${part}: … } }`;
  const [, of] = /^quorum:(?:services|jobs)\.([^.]+)\.[^.]+$/.exec(at) ?? [];
  if (of === undefined) return undefined;
  const place = suggestedFieldPath(name, known);
  if (place === undefined) return undefined;
  return `write it as ${place}${name.endsWith("Probe") ? ", or write probes: /healthz" : ""}`;
}

/** A problem without its value, if the section contains a secret: Pulumi does not tell which value is the secret. */
export function withoutSecret(problem: Problem, secretSections: readonly string[]): Problem {
  if (!secretSections.some((section) => problem.key.startsWith(`quorum:${section}.`))) return problem;
  return { ...problem, text: problem.text.replace(/^is (?!missing,).*?, but/, `is ${hidden}, but`) };
}

/** Message for an encrypted value that cannot be secret. */
export const notSecret =
  "is { secure: … }, but names, addresses, numbers and enumerated values cannot be secret; write it in plain text";

/** Replaces a problem that only the placeholder of an encrypted value has: the value cannot be secret. */
export function encryptedProblem(problem: Problem): Problem {
  if (!/^is (a value not shown here|"unset:[^"]*"), but .*\bmust\b/.test(problem.text)) return problem;
  return { ...problem, text: notSecret };
}

export const isEncryptedProblem = ({ text }: Problem): boolean => text === notSecret;

function show(value: unknown): string {
  if (Array.isArray(value)) return "a list";
  if (typeof value === "object" && value !== null) return "a mapping";
  const shown = JSON.stringify(value);
  return shown.length > shownLength ? `${shown.slice(0, shownLength)}…"` : shown;
}

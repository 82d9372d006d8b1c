import type { z } from "zod";
import { suggestedFieldPath } from "../plan/objects/index.ts";
import { type Problem, problemAt, suggestion, valueAt } from "../plan/util/index.ts";
import { otherKey, otherValue, replacementKey } from "./other-names.ts";

/** Path segments below which a value may be secret. Messages never show one. */
const secretParts = /^(credentials|env|config|privateKey|basicAuth|url|apiUrl|routingKey)$|pass|secret|token/i;
const shownLength = 60;
export const hiddenValue = "a value not shown here";

/** Context of a value's validation. */
export interface Inspection {
  /** Such as `quorum:images`. */
  readonly key: string;
  readonly value: unknown;
  /** Whether the value at a key may be a secret, or contain one. */
  readonly isSecret: (key: string) => boolean;
}

/** The problems that a schema finds in a value, as messages for users. */
export function schemaProblems(issues: readonly z.core.$ZodIssue[], inspection: Inspection): Problem[] {
  // A key that is set under another name is not missing.
  const renamed = issues.flatMap((issue) => {
    if (issue.code !== "unrecognized_keys") return [];
    const parent = keyOf(issue, inspection);
    return issue.keys.flatMap((name) => replacementKey(`${parent}.${name}`) ?? []).map((name) => `${parent}.${name}`);
  });
  return issues
    .flatMap((issue) => problemsOf(issue, inspection))
    .filter(({ key, value }) => !(value === null && renamed.includes(key)));
}

const keyOf = ({ path }: z.core.$ZodIssue, { key }: Inspection): string => [key, ...path.map(String)].join(".");

function problemsOf(issue: z.core.$ZodIssue, inspection: Inspection): Problem[] {
  const { isSecret } = inspection;
  const path = issue.path.map(String);
  const key = keyOf(issue, inspection);
  const actual = valueAt(inspection.value, path);
  if (issue.code === "unrecognized_keys") {
    const known = issue.message.split(", ");
    return issue.keys.map((name) =>
      unknownKey(`${key}.${name}`, name, known, isSecret(`${key}.${name}`) ? undefined : valueAt(actual, [name])),
    );
  }
  if (issue.code === "invalid_key") {
    const fix = `it must be ${issue.issues[0]?.message ?? "another"}`;
    return [problemAt(key, { rule: "is a name that is not allowed", fix })];
  }
  const { rule, fix } = detailsOf(issue);
  if (actual === undefined) return [problemAt(key, { value: null, rule, fix })];
  const isConfigPath = path.at(-3) === "config" && path.at(-1) === "file" && issue.code === "custom";
  const isHidden = isSecret(key) || (!isConfigPath && path.some((part) => secretParts.test(part)));
  const intended = typeof actual === "string" && !isHidden ? otherValue(key, actual) : undefined;
  const betterFix = isQuotedNumber(issue, actual) ? "remove its quotes" : intended;
  return [problemAt(key, { value: isHidden ? hiddenValue : show(actual), rule, fix: betterFix ?? fix })];
}

/** An issue of zod carries one string, in which the schemas separate what is allowed from the fix with a semicolon. */
function detailsOf({ message }: z.core.$ZodIssue): { readonly rule: string; readonly fix: string | undefined } {
  const [allowed = "", fix] = message.split(/; (.*)/s);
  return { rule: `it must be ${allowed}`, fix };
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
  const allKeys =
    known.length > shownKeys ? "see docs/reference/configuration.md for all keys" : `use one of ${known.join(", ")}`;
  const fix =
    otherKey(at, typeof value === "string" || typeof value === "number" ? String(value) : "…") ??
    kubernetesFix(at, name, known) ??
    suggestion(name, known, `${removal}, or ${allKeys}`);
  return problemAt(at, { rule: "is not a known key", fix });
}

/** The fix for a Kubernetes field that is written among the keys of a service or a job. */
function kubernetesFix(at: string, name: string, known: readonly string[]): string | undefined {
  const part = /^quorum:(?:services|jobs)\.[^.]+\.resources\.(requests|limits)$/.exec(at)?.[1];
  if (part !== undefined) return `set resources other than cpu and memory in container: { resources: { ${part}: … } }`;
  const [, of] = /^quorum:(?:services|jobs)\.([^.]+)\.[^.]+$/.exec(at) ?? [];
  if (of === undefined) return undefined;
  const path = suggestedFieldPath(name, known);
  if (path === undefined) return undefined;
  return `write it as ${path}${name.endsWith("Probe") ? ", or write probes: /healthz" : ""}`;
}

function show(value: unknown): string {
  if (Array.isArray(value)) return "a list";
  if (typeof value === "object" && value !== null) return "a mapping";
  const shown = JSON.stringify(value);
  return shown.length > shownLength ? `${shown.slice(0, shownLength)}…"` : shown;
}

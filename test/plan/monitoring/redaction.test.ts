import { describe, expect, test } from "vitest";
import { redactionProblems } from "../../../src/plan/monitoring/logs/redaction-checks.ts";
import {
  literal,
  redacted,
  redactionStatements,
  secretKeys,
  secretStrings,
} from "../../../src/plan/monitoring/logs/redaction.ts";
import { redactedLines } from "./redacted-lines.ts";

const own = "cust-[0-9]{8}";

/** Converts an RE2 pattern, whose inline flags JavaScript takes separately. */
function expression(pattern: string): RegExp {
  const [, flags = "", rest = ""] = /^(?:\(\?([is]+)\))?(.*)$/.exec(pattern) ?? [];
  return new RegExp(rest, `g${flags}`);
}

function kept(line: string): string {
  return [...secretStrings, { pattern: own, replacement: redacted }].reduce(
    (text, { pattern, replacement }) => text.replace(expression(pattern), replacement.replace("${1}", "$1")),
    line,
  );
}

describe("redaction of a string", () => {
  test.each(redactedLines)("%s", (_what, line, expected) => {
    expect(kept(line)).toBe(expected);
  });

  test("is idempotent", () => {
    for (const [, , expected] of redactedLines) expect(kept(expected)).toBe(expected);
  });

  test.each([
    ["password", true],
    ["db.password", true],
    ["http.request.header.authorization", true],
    ["X-API-Key", true],
    ["url.path", false],
    ["messaging.tokens_used", false],
  ])("the attribute %s is redacted: %s", (name, goes) => {
    expect(secretKeys.some((pattern) => expression(pattern).test(name))).toBe(goes);
  });
});

describe("the collectors' statements", () => {
  test("a line's body and its attributes are redacted alike", () => {
    const statements = redactionStatements("log", [own]);
    const bodies = statements.filter((statement) => statement.startsWith("replace_pattern(log.body, "));
    const attributes = statements.filter((statement) => statement.startsWith("replace_all_patterns(log.attributes, "));
    expect(bodies).toHaveLength(secretStrings.length + 1);
    expect(attributes).toHaveLength(secretStrings.length + 1);
    expect(bodies.at(-1)).toBe('replace_pattern(log.body, "cust-[0-9]{8}", "[redacted]")');
  });

  test("a span has a name and a status instead of a body", () => {
    const statements = redactionStatements("span", ["cust-[0-9]{8}"]);
    expect(statements.join("\n")).not.toContain("body");
    for (const field of ["span.name", "span.status.message"])
      expect(statements).toContain(`replace_pattern(${field}, "cust-[0-9]{8}", "[redacted]")`);
    expect(statements).toContain("flatten(span.attributes)");
  });

  test("dollar signs are escaped, so that they are not read as variables", () => {
    expect(literal("^a$|${1}")).toBe("^a$$|$${1}");
    expect(redactionStatements("log", ["^a$"]).join("\n")).not.toMatch(/(?<!\$)(?:\$\$)*\$(?!\$)/);
  });
});

describe("configured patterns", () => {
  test.each([
    "cust-[0-9]{8}",
    "(?i)iban:\\s*[A-Z]{2}[0-9]{20}",
    "(?P<name>a+)\\z",
    "[[:alpha:]]{3}-x",
    "a\\(b",
    "\\{1,2000\\}x",
    "a{1000}",
  ])("%s is accepted", (pattern) => {
    expect(redactionProblems([pattern])).toEqual([]);
  });

  test.each([
    "[*+?]+x",
    String.raw`\(?=x`,
    "(?i)a",
    "a(?i:b)",
    "(?P<name>a)",
    "[[:alpha:]_]+",
    String.raw`\Aa\z`,
    "a{1000}",
  ])("patterns that RE2 and JavaScript read differently are accepted: %s", (pattern) => {
    expect(redactionProblems([pattern])).toEqual([]);
  });

  test("patterns that the Collector cannot parse, or that match everywhere, are rejected by key", () => {
    const problems = redactionProblems(["ok", "(?<=a)b", "(a)\\1", "a++", "a{2000}", "x*", "(a"]);
    expect(problems.map(({ key, text }) => `${key} ${text}`)).toEqual([
      'quorum:monitoring.collector.redact[1] is "(?<=a)b", but it has a lookaround, which RE2 does not support; match the surrounding text too',
      'quorum:monitoring.collector.redact[2] is "(a)\\\\1", but it has a backreference, which RE2 does not support; repeat the group',
      'quorum:monitoring.collector.redact[3] is "a++", but it has an atomic group or a possessive quantifier, which RE2 does not support; remove it',
      'quorum:monitoring.collector.redact[4] is "a{2000}", but it repeats more than 1000 times, the maximum of RE2; reduce the repetitions',
      'quorum:monitoring.collector.redact[5] is "x*", but it matches the empty string, and so everything; it must match at least one character',
      'quorum:monitoring.collector.redact[6] is "(a", but it is not a valid regular expression (unterminated group); fix it',
    ]);
  });
});

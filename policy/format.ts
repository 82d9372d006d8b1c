import { count } from "../src/plan/util/index.ts";
import { refusals, type PolicyReport, type Violation } from "./check-policy.ts";

/** A one-line summary of a stack's report. */
export function policySummary(report: PolicyReport): string {
  const { rules, objects, violations, exceptions } = report;
  const mandatory = refusals(report).length;
  const used = exceptions.filter(({ passed }) => passed.length > 0);
  const passed = used.reduce((sum, exception) => sum + exception.passed.length, 0);
  const counts = [
    count(mandatory, "violation"),
    ...(violations.length > mandatory ? [`${violations.length - mandatory} advisory`] : []),
    `${count(used.length, "exception")} with a reason (${count(passed, "finding")})`,
  ];
  const subject = report.isPartial === true ? "policy of the stack file alone" : "policy";
  return `${subject}: ${count(rules.length, "rule")}, ${count(objects, "object")}: ${counts.join(", ")}`;
}

/** A finding in one line: `probes: Deployment apps/web: spec.… is missing, but …; add one`. */
export function violationLine({ rule, object, field, key = field, text }: Violation): string {
  return `${rule}: ${object}: ${key === "" ? "" : `${key} `}${text}`;
}

/** The report for a terminal. */
export function policyText(report: PolicyReport): string {
  const lines = report.violations.map((violation) => `  ${violation.level.padEnd(9)}  ${violationLine(violation)}`);
  const warnings = (report.warnings ?? []).map((warning) => `  warning    ${warning}`);
  const exceptions = report.exceptions.map(
    (exception) =>
      `  exception  ${exception.rule}: ${aboutException(exception)}: ${stateOf(exception, report)}: ${exception.reason}`,
  );
  return [policySummary(report), ...lines, ...warnings, ...exceptions].join("\n");
}

/** The report for a pull request. */
export function policyMarkdown(report: PolicyReport): string {
  const { violations, warnings = [], exceptions, stack } = report;
  const row = (...cells: string[]) => `| ${cells.map(cell).join(" | ")} |`;
  const found = violations.map(({ rule, level, object, field, key = field, text }) =>
    row(level, rule, object, `${key === "" ? "" : `\`${key}\` `}${text}`),
  );
  const passed = exceptions.map((exception) =>
    row(exception.rule, aboutException(exception), stateOf(exception, report), exception.reason),
  );
  return [
    `### Policy of stack ${stack}`,
    "",
    policySummary(report),
    ...(report.note === undefined ? [] : ["", `> ${report.note}`]),
    ...(found.length === 0 ? [] : ["", "| level | rule | object | finding |", "| --- | --- | --- | --- |", ...found]),
    ...(warnings.length === 0 ? [] : ["", ...warnings.map((warning) => `- warning: ${warning}`)]),
    ...(passed.length === 0
      ? []
      : ["", "| exception from | object | findings | reason |", "| --- | --- | --- | --- |", ...passed]),
  ].join("\n");
}

type Exception = PolicyReport["exceptions"][number];

function aboutException({ object, field }: Exception): string {
  return field === undefined ? object : `${object} ${field}`;
}

function stateOf({ own, ended, until, passed }: Exception, { isPartial }: PolicyReport): string {
  if (own) return `${count(passed.length, "finding")}, its part's own`;
  if (ended) return `ended on ${until?.slice(0, 10) ?? ""}; fix it, or set a later date with a reason`;
  return passed.length === 0 && isPartial !== true ? "no violations, so remove it" : count(passed.length, "finding");
}

/** Escapes characters that would end a cell or a line. */
function cell(text: string): string {
  return text.replaceAll("\\", "\\\\").replaceAll("|", "\\|").replaceAll("\n", " ");
}

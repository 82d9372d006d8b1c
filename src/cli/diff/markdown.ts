import { showChange } from "../../engine/runtime/object-diff.ts";
import type { DataChange } from "../../plan/workloads/index.ts";
import { count, formatProblem } from "../../plan/util/index.ts";
import { type RenderedChange, type Risk, risks } from "./compare.ts";
import type { Fact } from "./topics.ts";

/** The content of the Markdown report. */
export interface DiffReport {
  readonly stack: string;
  /** Label of the base, such as `main (1a2b3c4)`. */
  readonly base: string;
  readonly head: string;
  readonly changes: readonly RenderedChange[];
  /** Changes after which a workload does not have its data. @default none */
  readonly data?: readonly DataChange[];
  readonly images: readonly Fact[];
  readonly routes: readonly Fact[];
  readonly policies: readonly Fact[];
  readonly alerts: readonly Fact[];
  readonly controlPlane: ControlPlaneReport;
  readonly notes: readonly string[];
}

export interface ControlPlaneReport {
  /** One line; undefined if the control plane does not change. */
  readonly summary: string | undefined;
  /** Markdown for the whole change, generated from validated settings. */
  readonly details?: string | undefined;
  readonly problems: readonly string[];
}

/** Maximum length of a GitHub comment. @see the message "body is too long (maximum is 65536 characters)" of its API */
export const commentLimit = 65_536;
const fieldsShown = 20;
const factsShown = 15;
/** Minimum number of objects with identical changes that are grouped into one entry. */
const groupFrom = 3;

const titles: Readonly<Record<Risk, string>> = {
  data: "Data loss",
  replace: "Replaced",
  remove: "Removed",
  widen: "Security: additional permissions or access",
  change: "Changed",
  add: "Added",
};
/** Risks whose sections are not collapsed. */
const open: readonly Risk[] = ["data", "replace", "remove", "widen"];

/** A heading for a risk with its entries, which can be omitted individually. */
interface Section {
  readonly risk: Risk;
  readonly entries: readonly string[];
  readonly size: number;
}

/**
 * The difference as a comment for a pull request. Values and names may come from an untrusted author, so they are only shown in code spans.
 *
 * @param limit maximum number of characters; the entries with the lowest risk are omitted first, with a note
 */
export function diffMarkdown(report: DiffReport, limit: number = commentLimit): string {
  const head = headOf(report);
  const sections = risks.flatMap((risk): Section[] => {
    const changes = report.changes.filter((change) => change.risk === risk);
    return changes.length === 0 ? [] : [{ risk, entries: entriesOf(changes), size: changes.length }];
  });
  const topics = topicsOf(report);
  const build = (kept: readonly number[]) =>
    `${[head, ...topics, ...sections.map((section, index) => sectionText(section, kept[index] ?? 0))].join("\n\n")}\n`;
  const kept = sections.map(({ entries }) => entries.length);
  let text = build(kept);
  for (let index = sections.length - 1; index >= 0 && text.length > limit; index--) {
    // Find how many entries of this section fit; all lower risks have already been dropped.
    let [fits, tooMany] = [0, kept[index] ?? 0];
    while (fits < tooMany - 1) {
      const middle = Math.floor((fits + tooMany) / 2);
      kept[index] = middle;
      if (build(kept).length <= limit) fits = middle;
      else tooMany = middle;
    }
    kept[index] = fits;
    text = build(kept);
  }
  return text.length <= limit ? text : `${text.slice(0, limit - cutLine.length)}${cutLine}`;
}

const cutLine = "\n\n*Truncated: the rest exceeds the size limit.*\n";

function headOf({ stack, base, head, changes, notes }: DiffReport): string {
  const number = (action: RenderedChange["action"], word: string) => {
    const found = changes.filter((change) => change.action === action).length;
    return found === 0 ? [] : [`${found} ${word}`];
  };
  const counts = [
    ...number("replace", "replaced"),
    ...number("remove", "removed"),
    ...number("change", "changed"),
    ...number("add", "added"),
  ];
  const data = changes.filter(({ risk }) => risk === "data").length;
  const lines = [
    `<!-- quorum diff: ${stack} -->\n## Stack ${code(stack)}: ${counts.length === 0 ? "no object changes" : counts.join(", ")}`,
    `${code(base)} → ${code(head)}`,
    ...(data > 0 ? [`**Data may be lost: ${count(data, "object")}.**`] : []),
    ...notes.map((note) => `> ${plain(note)}`),
  ];
  return lines.join("\n\n");
}

/** A summary of the changes across all objects, in a few lines. */
function topicsOf(report: DiffReport): string[] {
  const { summary, details, problems } = report.controlPlane;
  const controlPlane = [
    ...(summary === undefined ? [] : [`**Control plane**: ${plain(summary)}`]),
    ...problems.map((problem) => `- refused by \`up\`: ${plain(problem)}`),
    ...(details === undefined ? [] : ["", fold("the control plane, step by step", details)]),
  ].join("\n");
  const data = (title: string, allowed: boolean) => {
    const changes = (report.data ?? []).filter(({ isAllowed = false }) => isAllowed === allowed);
    const lines = changes.map((change) => `- ${plain(formatProblem(change))}`);
    return lines.length === 0 ? [] : [[`**Data: ${title}**`, ...lines].join("\n")];
  };
  return [
    ...data("refused by `up`", false),
    ...data("given up in the stack file", true),
    ...(controlPlane === "" ? [] : [controlPlane]),
    ...facts("Images", report.images),
    ...facts("Routes and their weights", report.routes),
    ...facts("Policies", report.policies),
    ...facts("Alerts", report.alerts),
  ];
}

function facts(title: string, all: readonly Fact[]): string[] {
  if (all.length === 0) return [];
  const lines = all.map(({ what, from, to, text }) => {
    const moved =
      from === undefined && to === undefined
        ? []
        : [`${from === undefined ? "(none)" : code(from)} → ${to === undefined ? "(none)" : code(to)}`];
    return `- ${code(what)}: ${[...moved, ...(text === undefined ? [] : [plain(text)])].join(", ")}`;
  });
  const rest = lines.slice(factsShown);
  const more = rest.length === 0 ? [] : ["", fold(`${rest.length} more`, rest.slice(0, 200).join("\n"))];
  return [[`**${title}**`, ...lines.slice(0, factsShown), ...more].join("\n")];
}

/** One entry per object, or per group of objects with identical changes. */
function entriesOf(changes: readonly RenderedChange[]): string[] {
  const groups = Map.groupBy(changes, ({ action, reasons, fields }) =>
    JSON.stringify([action, reasons, fields.map(showChange)]),
  );
  return [...groups.values()].flatMap((group) =>
    group.length >= groupFrom ? groupEntries(group) : group.map(entryOf),
  );
}

/** An entry with the sign and the reasons of a change. */
function entryLine({ action, reasons }: RenderedChange, subject: string): string {
  const sign = { add: "+", change: "~", remove: "-", replace: "±" }[action];
  return `- ${sign} ${subject}${reasons.length === 0 ? "" : `: ${reasons.map(plain).join("; ")}`}`;
}

function entryOf(change: RenderedChange): string {
  return [entryLine(change, code(`${change.identity.kind} ${nameOf(change)}`)), ...fieldLines(change)].join("\n");
}

/** Objects that only differ in their names. Added and removed objects have no fields to show: their kinds are enough. */
function groupEntries(group: readonly RenderedChange[]): string[] {
  const first = group[0] as RenderedChange;
  const kinds = Map.groupBy(group, ({ identity }) => identity.kind);
  const names = [...kinds].map(([kind, all]) => `${code(kind)} ${enumerate(all.map(nameOf).map(code))}`);
  if (first.fields.length === 0) return names.map((name) => entryLine(first, name));
  const head = entryLine(first, `${count(group.length, "object")} alike`);
  return [[head, ...fieldLines(first), `  - in ${names.join("; ")}`].join("\n")];
}

const namesShown = 30;

function enumerate(names: readonly string[]): string {
  const more = names.length - namesShown;
  return `${names.slice(0, namesShown).join(", ")}${more > 0 ? ` and ${more} more` : ""}`;
}

function fieldLines({ fields }: RenderedChange): string[] {
  const lines = fields.slice(0, fieldsShown).map((field) => `  - ${code(showChange(field))}`);
  const more = fields.length - lines.length;
  return more > 0 ? [...lines, `  - and ${more} more fields`] : lines;
}

function sectionText({ risk, entries, size }: Section, kept: number): string {
  const remaining = entries.length - kept;
  const lines = [
    ...entries.slice(0, kept),
    ...(remaining > 0
      ? [
          `- *${remaining} of ${entries.length} entries are omitted because of the size limit of comments: see \`npx quorum diff\`*`,
        ]
      : []),
  ];
  const title = `${titles[risk]} (${size})`;
  return open.includes(risk) ? `### ${title}\n\n${lines.join("\n")}` : fold(title, lines.join("\n"), true);
}

function fold(title: string, body: string, strong = false): string {
  return `<details><summary>${strong ? `<b>${title}</b>` : title}</summary>\n\n${body.trim()}\n\n</details>`;
}

function nameOf({ identity: { namespace, name } }: RenderedChange): string {
  return namespace === undefined ? name : `${namespace}/${name}`;
}

/** A code span that Markdown, HTML or mentions in the string cannot break out of. */
export function code(text: string): string {
  const flat = text.replace(/[\s\p{Cc}\p{Cf}]+/gu, " ").trim();
  const longest = Math.max(0, ...[...flat.matchAll(/`+/g)].map(([ticks]) => ticks.length));
  const fence = "`".repeat(longest + 1);
  const pad = flat === "" || flat.startsWith("`") || flat.endsWith("`") ? " " : "";
  return `${fence}${pad}${flat}${pad}${fence}`;
}

/** Escapes text that contains values, so that Markdown shows it literally. */
export function plain(text: string): string {
  const flat = text.replace(/[\s\p{Cc}\p{Cf}]+/gu, " ").trim();
  return flat
    .replace(/[&<>]/g, (sign) => ({ "&": "&amp;", "<": "&lt;", ">": "&gt;" })[sign] ?? sign)
    .replace(/[\\`*_[\]|~#!]/g, "\\$&")
    .replace(/@/g, "@\u200b")
    .replace(/:\/\//g, ":\u200b//");
}

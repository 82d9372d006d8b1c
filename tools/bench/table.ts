import { median, type Medians } from "./measure.ts";

/** A row of the table. Missing results are omitted. */
export interface Row {
  readonly measurement: string;
  readonly seconds?: number | undefined;
  /** Fastest and slowest round. */
  readonly range?: readonly [number, number] | undefined;
  /** Time as a multiple of quorum's. */
  readonly ratio?: number | undefined;
  readonly inProcessSeconds?: number | undefined;
  readonly cpuSeconds?: number | undefined;
  readonly peakMiB?: number | undefined;
  readonly remark?: string | undefined;
  /** Footnote for details that are too long for the table. */
  readonly note?: string | undefined;
}

/** The median and the range of several durations. */
export function spread(measurement: string, taken: readonly number[]): Row {
  return { measurement, seconds: median(taken), range: [Math.min(...taken), Math.max(...taken)] };
}

/**
 * A row for each compared tool, with its time as a multiple of quorum's.
 *
 * @param about additional fields of quorum's row
 */
export function comparedRows(
  what: string,
  results: ReadonlyMap<string, Medians>,
  ours: string,
  about: Pick<Row, "remark" | "note">,
): Row[] {
  return [...results].map(([name, taken]) => ({
    measurement: `${what}: ${name}`,
    ...taken,
    ratio: taken.seconds / (results.get(ours)?.seconds ?? NaN),
    ...(name === ours && about),
  }));
}

const columns: readonly { readonly title: string; readonly right: boolean; readonly cell: (row: Row) => string }[] = [
  { title: "measurement", right: false, cell: (row) => row.measurement },
  { title: "seconds", right: true, cell: (row) => time(row.seconds) },
  { title: "range", right: true, cell: (row) => (row.range ? `${time(row.range[0])}–${time(row.range[1])}` : "") },
  { title: "× ours", right: true, cell: (row) => row.ratio?.toFixed(2) ?? "" },
  { title: "in process", right: true, cell: (row) => time(row.inProcessSeconds) },
  { title: "of CPU", right: true, cell: (row) => time(row.cpuSeconds) },
  { title: "peak MiB", right: true, cell: (row) => row.peakMiB?.toFixed(0) ?? "" },
  { title: "remark", right: false, cell: (row) => row.remark ?? "" },
];

/** Formats a duration with three significant digits, from milliseconds to hours. */
export function time(seconds: number | undefined): string {
  if (seconds === undefined) return "";
  return seconds >= 100
    ? seconds.toFixed(0)
    : seconds >= 10
      ? seconds.toFixed(1)
      : seconds >= 0.1
        ? seconds.toFixed(2)
        : seconds.toFixed(4);
}

/** The rows as a Markdown table that reads well in a terminal too, with the notes under it. */
export function formatReport(rows: readonly Row[]): string {
  const notes = rows
    .filter(({ note }) => note !== undefined)
    .map(({ measurement, note }) => `- ${measurement}: ${note}`);
  return [formatTable(rows), ...(notes.length === 0 ? [] : ["", ...notes])].join("\n");
}

function formatTable(rows: readonly Row[]): string {
  const cells = [columns.map(({ title }) => title), ...rows.map((row) => columns.map(({ cell }) => cell(row)))];
  const widths = columns.map((_, index) => Math.max(3, ...cells.map((line) => [...(line[index] ?? "")].length)));
  const lines = cells.map((line) => {
    const padded = line.map((cell, index) => {
      const space = " ".repeat((widths[index] ?? 0) - [...cell].length);
      return columns[index]?.right ? space + cell : cell + space;
    });
    return `| ${padded.join(" | ")} |`;
  });
  const rule = widths.map((width, index) => (columns[index]?.right ? `${"-".repeat(width - 1)}:` : "-".repeat(width)));
  lines.splice(1, 0, `| ${rule.join(" | ")} |`);
  return lines.join("\n");
}

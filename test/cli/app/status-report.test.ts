import { stripVTControlCharacters } from "node:util";
import { expect, test } from "vitest";
import { linesAfter, type StatusReport, statusLines } from "../../../src/cli/app/status-report.ts";

const fix = "add store to services.web.calls";
const problems = [
  `web ${"exited with a long message ".repeat(4)}`.trim(),
  `  | ${"x".repeat(100)}`,
  `  it is blocked; ${fix}`,
];
const report: StatusReport = {
  stack: "shop",
  workloads: [
    { name: "web", kind: "service", ready: 0, desired: 1, restarts: 2, ageSeconds: 7200, state: "crashing", problems },
  ],
  warnings: ["quorum:services.web.env.URL refers to store; add store to quorum:services.web.calls"],
};
const linesAt = (columns: number) => statusLines(report, columns).map(stripVTControlCharacters);

test("fits a terminal, and keeps the bar before a wrapped line of a log", () => {
  expect(Math.max(...linesAt(80).map(({ length }) => length))).toBeLessThanOrEqual(80);
  expect(linesAt(80).filter((line) => line.startsWith("  | x"))).toHaveLength(2);
});

test("has whole lines in a pipe, and no warning that repeats a problem", () => {
  expect(linesAt(Infinity).slice(-5)).toEqual(["  web   0/1    2         2 h  crashing", "", ...problems]);
});

test("says what is due only once: above a whole report, or after a table that lacked it", () => {
  const [disk, alert] = ["a disk is full", "an alert fires"];
  const whole = { ...report, due: [disk, alert] };
  const isDue = (line: string): boolean => line.startsWith("due: ");
  expect(statusLines(whole, Infinity).findLastIndex(isDue)).toBe(1);
  expect(linesAfter({ ...report, due: [disk] }, whole, Infinity).filter(isDue)).toEqual([`due: ${alert}`]);
});

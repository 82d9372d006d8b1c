import { expect, test } from "vitest";
import { kindOf } from "../../../tools/wording/occurrences.ts";

const kindAt = (file: string, line: string) => kindOf(file, line, line.indexOf("anew"));

test.each([
  ["a comment", "stack/a.ts", "// starts anew", "comments"],
  ["a comment after code", "stack/a.ts", "run(); // anew", "comments"],
  ["a message", "stack/a.ts", 'throw new Error("start it anew");', "messages"],
  ["a message with an expression", "stack/a.ts", "`run ${name} anew`", "messages"],
  ["an expression in a message", "stack/a.ts", "`run ${anew} again`", undefined],
  ["a name", "stack/a.ts", 'const anew = "anew";', undefined],
  ["the title of a test", "test/a.test.ts", 'test("starts anew", () => {', "titles"],
  ["a string of a test", "test/a.test.ts", 'expect(text).toBe("starts anew");', "tests"],
  ["the summary of a command", "src/cli/command-table.ts", '  summary: "starts anew",', "titles"],
  ["a heading", "docs/a.md", "## Start anew", "titles"],
  ["prose", "docs/a.md", "Start it anew.", "docs"],
  ["the title of a panel", "data/dashboards/a.json", '  "title": "Pods anew"', "titles"],
  ["the summary of an alert", "data/rules/a.yaml", "  summary: It starts anew", "titles"],
  ["the expression of an alert", "data/rules/a.yaml", "  expr: anew > 1", undefined],
])("%s", (_, file, line, kind) => {
  expect(kindAt(file, line)).toBe(kind);
});

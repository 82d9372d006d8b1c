import { afterEach, expect, test, vi } from "vitest";
import { selectOutput } from "../../../src/cli/commands/output.ts";
import { printJson, printLine } from "../../../src/system/output.ts";
import { paintChange, reserveStdout } from "../../../src/system/terminal.ts";

afterEach(() => void vi.unstubAllEnvs().restoreAllMocks());

const outputs = { urls: { web: "http://web" }, image: null, "a.b": [1] };

test("an output is selected by the path that up prints", () => {
  const names = ["urls.web", "urls", "image", "a.b.0"];
  expect(names.map((name) => selectOutput(outputs, name))).toEqual(["http://web", outputs.urls, null, 1]);
  expect(() => selectOutput(outputs, "urls.wbe")).toThrow("did you mean urls.web?");
  expect(() => selectOutput(outputs, "constructor")).toThrow("there are urls, image and a.b");
});

test("with --json, standard output has only the document", () => {
  const streams = [process.stdout, process.stderr].map((stream) => vi.spyOn(stream, "write").mockReturnValue(true));
  {
    using _stdout = reserveStdout();
    printLine("a message");
    printJson([]);
  }
  expect(streams.map(({ mock }) => mock.calls.join(""))).toEqual(["[]\n", "a message\n"]);
});

test("changes are coloured by their sign, unless NO_COLOR is set", () => {
  vi.stubEnv("NO_COLOR", undefined).stubEnv("FORCE_COLOR", "1");
  expect(["+ a", "- a", "a"].map(paintChange)).toEqual(["\u001b[32m+ a\u001b[39m", "\u001b[31m- a\u001b[39m", "a"]);
  vi.stubEnv("FORCE_COLOR", undefined).stubEnv("NO_COLOR", "1");
  expect(paintChange("+ a")).toBe("+ a");
});

import { describe, expect, it, test } from "vitest";
import { didYouMean, InputError, list, refuse } from "../../../src/plan/util/problems.ts";

describe("refuse", () => {
  it("does not throw without problems", () => {
    expect(() => refuse("the input", [])).not.toThrow();
  });

  it("lists every problem in one error, one per line", () => {
    const problems = [
      { key: "a.b", text: "is 1, but it must be 2; set it to 2" },
      { key: "c", text: "is missing, but it must be text; set it" },
    ];
    expect(() => refuse("the input", problems)).toThrow(new InputError("the input", problems).message);
    expect(new InputError("the input", problems).message).toBe(
      "the input has 2 problems:\n  a.b is 1, but it must be 2; set it to 2\n  c is missing, but it must be text; set it",
    );
    expect(new InputError("the input", problems.slice(0, 1)).message).toMatch(/^the input has 1 problem:\n/);
  });
});

describe.each([
  ["replicaz", "replicas"],
  ["Replicas", "replicas"],
  ["repilcas", "replicas"],
  ["port", "port"],
  ["colour", undefined],
  ["x", undefined],
  ["prot", "port"],
])("didYouMean(%s)", (name, meant) => {
  it(`is ${meant}`, () => {
    expect(didYouMean(name, ["image", "replicas", "port"])).toBe(meant);
  });
});

it("formats lists in natural language", () => {
  expect([list([]), list(["a"]), list(["a", "b"]), list(["a", "b", "c"], "or")]).toEqual([
    "",
    "a",
    "a and b",
    "a, b or c",
  ]);
});

test("among equally close names, prefers the one that starts with the input", () =>
  expect(didYouMean("rat", ["rad", "rate"])).toBe("rate"));

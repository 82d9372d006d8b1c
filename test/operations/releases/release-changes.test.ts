import { expect, it } from "vitest";
import { otherChanges } from "../../../src/operations/releases/release-changes.ts";

it("the quotes that Pulumi adds to a stack file are no change, but another value is", () => {
  const written = { "quorum:edition": 4, "quorum:ephemeral": false };
  expect(otherChanges(written, { "quorum:edition": "4", "quorum:ephemeral": "false" })).toEqual([]);
  expect(otherChanges(written, { ...written, "quorum:edition": "3" })).toEqual(["edition"]);
});

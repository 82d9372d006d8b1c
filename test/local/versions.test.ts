import { expect, test } from "vitest";
import { newestOf } from "../../src/local/part-ages.ts";

test("the latest release is found numerically, without release candidates, optionally within a minor version", () => {
  const versions = ["v1.9.0", "v1.36.3", "v1.36.10", "v1.37.2", "v1.38.0-rc.1"];
  expect(newestOf(versions)).toBe("v1.37.2");
  expect(newestOf(versions, "v1.36.1")).toBe("v1.36.10");
  expect(newestOf([])).toBeUndefined();
});

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { parseConfig } from "../../src/config/parse.ts";
import { defaultsOf } from "../../src/config/schema/editions.ts";

/** Each file after the first has only what its edition adds. */
function frozenIn(edition: number): Record<"stack" | "filled" | "behavior", Record<string, object>> {
  const added = parse(readFileSync(join(import.meta.dirname, `edition-${edition}.yaml`), "utf8"));
  if (edition === 4) return added;
  const { stack, filled, behavior } = frozenIn(edition - 1);
  return {
    stack: { ...stack, ...added.stack, services: { ...stack["services"], ...added.stack.services } },
    filled: { ...filled, ...added.filled },
    behavior: { ...behavior, ...added.behavior },
  };
}

describe.each([4, 5, 6])("edition %i", (edition) => {
  const frozen = frozenIn(edition);

  it("fills in the defaults that it was released with", () => {
    expect(parseConfig(frozen.stack)).toMatchObject(frozen.filled);
  });

  it("keeps its behavior, and gets none that a later edition introduces", () => {
    expect(defaultsOf(edition)).toEqual({ ...defaultsOf(1), ...frozen.behavior });
  });
});

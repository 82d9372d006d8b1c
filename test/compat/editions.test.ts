import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { parseConfig } from "../../src/config/parse.ts";
import { defaultsOf } from "../../src/config/schema/editions.ts";

const read = (edition: number) => parse(readFileSync(join(import.meta.dirname, `edition-${edition}.yaml`), "utf8"));
const [fourth, added] = [read(4), read(5)];
const fifth = {
  stack: { ...fourth.stack, ...added.stack, services: { ...fourth.stack.services, ...added.stack.services } },
  filled: { ...fourth.filled, ...added.filled },
  behavior: { ...fourth.behavior, ...added.behavior },
};

describe.each([
  [4, fourth],
  [5, fifth],
])("edition %i", (edition, frozen) => {
  it("fills in the defaults that it was released with", () => {
    expect(parseConfig(frozen.stack)).toMatchObject(frozen.filled);
  });

  it("keeps its behavior, and gets none that a later edition introduces", () => {
    expect(defaultsOf(edition)).toEqual({ ...defaultsOf(1), ...frozen.behavior });
  });
});

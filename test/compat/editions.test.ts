import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { parse } from "yaml";
import { parseConfig } from "../../src/config/parse.ts";
import { defaultsOf } from "../../src/config/schema/editions.ts";

const frozen = parse(readFileSync(join(import.meta.dirname, "edition-4.yaml"), "utf8")) as Record<
  "stack" | "filled" | "behavior",
  Record<string, unknown>
>;

it("edition 4 fills in the defaults that it was released with", () => {
  expect(parseConfig(frozen.stack)).toMatchObject(frozen.filled);
});

it("edition 4 keeps its behavior, and gets none that a later edition introduces", () => {
  expect(defaultsOf(4)).toEqual({ ...defaultsOf(1), ...frozen.behavior });
});

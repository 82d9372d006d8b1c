import fc from "fast-check";
import { expect, it } from "vitest";
import { parse } from "yaml";
import { stackText } from "../../../src/cli/new/stack-file-text.ts";

it("a multi-line string round-trips, by itself and in a list", () => {
  const text = fc.string({ unit: fc.constantFrom("a", " ", "\n", "\t", "#", ":", "-", '"', "|", "$") });
  fc.assert(
    fc.property(text, (one) => {
      const services = { web: { args: ["sh", "-c", one], env: { A: one }, tasks: [{ run: one, words: [one] }] } };
      expect(parse(stackText([], { services }))).toEqual({ config: { "quorum:services": services } });
    }),
  );
});

import { expect, it } from "vitest";
import { parse } from "yaml";
import { stackText } from "../../src/import/stack/stack-file-text.ts";
import * as fc from "fast-check";

it("a multi-line string round-trips, by itself and in a list", async () => {
  const text = fc.string({ unit: fc.constantFrom("a", " ", "\n", "\t", "#", ":", "-", '"', "|", "$") });
  await fc.assert(
    fc.property(text, (one) => {
      const services = { web: { args: ["sh", "-c", one], env: { A: one }, tasks: [{ run: one, words: [one] }] } };
      expect(parse(stackText([], { services }))).toEqual({ config: { "quorum:services": services } });
    }),
  );
});

it.each([
  [":9001", '":9001"'],
  ["postgres://db/shop?schema=public", '"postgres://db/shop?schema=public"'],
  ["0X1f", '"0X1f"'],
  ["a\u00a0", '"a\\u00a0"'],
  ["a\n\u2028", '"a\\n\\u2028"'],
  ["db:5432", "db:5432"],
])("%j is written as %s, which the Pulumi CLI reads too", (value, written) => {
  expect(stackText([], { services: { web: { env: { A: value } } } })).toContain(` ${written}`);
});

it("a decision is a comment at its service, whatever characters it has", () => {
  const services = { web: { image: "web" }, db: { image: "db" } };
  const todos = [{ service: "db", text: "a\nevil: yes\r\u2028\x85more" }, { text: "of all" }];
  const text = stackText([], { services }, todos);
  expect(parse(text)).toEqual({ config: { "quorum:services": services } });
  expect(text).toMatch(/^# TODO: of all\nconfig:\n[^#]*\n {4}# TODO: a evil: yes +more\n {4}db:/);
});

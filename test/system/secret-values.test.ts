import { inspect } from "node:util";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { secretMask } from "../../src/system/secret-values.ts";

const hex = (code: number, digits: number): string => code.toString(16).padStart(digits, "0");
const entities: Record<string, string> = { "&": "&amp;", "<": "&lt;", ">": "&gt;", '"': "&quot;", "'": "&#39;" };

const printers: Record<string, (secret: string) => string> = {
  "as it is": (secret) => secret,
  "by console.log, in an object": (secret) => inspect({ key: secret }, { breakLength: Infinity }),
  "as JSON": (secret) => JSON.stringify(secret),
  "as JSON in JSON": (secret) => JSON.stringify({ message: JSON.stringify({ key: secret }) }),
  "as JSON in ASCII, with escaped slashes": (secret) =>
    JSON.stringify(secret)
      .replaceAll("/", "\\/")
      .replace(/[^ -~]|[<>&']/g, (unit) => `\\u${hex(unit.charCodeAt(0), 4).toUpperCase()}`),
  "as bytes of Python": (secret) =>
    Buffer.from(secret)
      .toString("latin1")
      .replace(/[\\']/g, "\\$&")
      .replace(/[^ -~]/g, (byte) => `\\x${hex(byte.charCodeAt(0), 2)}`),
  "in a URL": (secret) => encodeURI(secret),
  "in a form": (secret) => new URLSearchParams({ key: secret }).toString(),
  "in a URL in a URL": (secret) => encodeURIComponent(encodeURIComponent(secret)),
  "in HTML": (secret) => secret.replace(/[&<>"']/g, (character) => entities[character] ?? ""),
  "in SQL": (secret) => `'${secret.replaceAll("'", "''")}'`,
  "for a shell": (secret) => `'${secret.replaceAll("'", "'\\''")}'`,
  "for Kubernetes": (secret) => secret.replaceAll("$", "$$$$"),
};

describe("a secret is masked", () => {
  const middle = fc.string({ unit: fc.constantFrom(..."\\\"'`$%&<>+/ \t(é😀nu5"), maxLength: 12 });

  it.each(Object.entries(printers))("if it is printed %s", async (_, print) => {
    await fc.assert(
      fc.property(middle, (text) => {
        const secret = `first${text}last`;
        expect(secretMask([secret])(`before ${print(secret)} after`)).toMatch(/^before [^f]*\[secret\][^l]* after$/);
      }),
    );
  });

  it("line by line, as console.log prints a long string", () => {
    const secret = `${"a".repeat(60)}\\'"\`b\n${"c".repeat(60)}\\d`;
    expect(secretMask([secret])(inspect({ key: secret }))).not.toMatch(/aaa|ccc/);
  });

  it.each([1024, 100_000])("if it has %i special characters", (length) => {
    const secret = "<".repeat(length);
    expect(secretMask([secret])(`${secret} ${"\\u003c".repeat(length)}`)).toBe("[secret] [secret]");
  });

  it("but not a string that only resembles it", () => {
    const line = `pass-word pass\\\\word ${'\\\\\\"'.repeat(40)}`;
    expect(secretMask(["pass.word", `${'\\"'.repeat(40)}!`])(line)).toBe(line);
  });
});

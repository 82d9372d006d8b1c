import { expect, test } from "vitest";
import { decodeText } from "../../../src/plan/util/bytes.ts";

const text = "a: 1\nb: Grüezi\n";

test.each([
  ["UTF-8", Buffer.from(text)],
  ["UTF-8 with a byte-order mark", Buffer.from(`\uFEFF${text}`)],
  ["UTF-16, as PowerShell writes it", Buffer.from(`\uFEFF${text}`, "utf16le")],
  ["big-endian UTF-16", Buffer.from(`\uFEFF${text}`, "utf16le").swap16()],
])("%s is decoded without loss", (_title, bytes) => {
  expect(decodeText(bytes, "a.yaml")).toBe(text);
});

test.each([
  ["Windows-1252", Buffer.from(text, "latin1"), "a.yaml is not valid UTF-8 from line 2 on; save it as UTF-8"],
  [
    "UTF-16 without a byte-order mark",
    Buffer.from("a: 1\n", "utf16le"),
    "a.yaml contains null bytes, as in UTF-16 or binary files; save it as UTF-8",
  ],
])("%s is rejected", (_title, bytes, message) => {
  expect(() => decodeText(bytes, "a.yaml")).toThrow(message);
});

import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { openSshKey } from "../../src/config/private-key.ts";
import { temporaryDirectory } from "../support/temporary-files.ts";

function keyPair(passphrase: string, ...more: string[]): { readonly own: string; readonly shown: string } {
  const file = join(temporaryDirectory(), "id");
  execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", passphrase, ...more, "-f", file]);
  return { own: readFileSync(file, "utf8"), shown: readFileSync(`${file}.pub`, "utf8") };
}

test("a private key is accepted with Windows line endings, and without a final newline", () => {
  const { own } = keyPair("");
  expect(openSshKey(own, "key")).toBe(own);
  expect(openSshKey(own.replaceAll("\n", "\r\n"), "key")).toBe(own);
  expect(openSshKey(own.trimEnd(), "key")).toBe(own);
});

test("files that are commonly mistaken for a usable key are reported", () => {
  const { own, shown } = keyPair("hush hush");
  expect(() => openSshKey(own, "key")).toThrow("key has a passphrase, but there is no prompt for it here");
  expect(() => openSshKey(shown, "key")).toThrow("key is a public key");
  expect(() => openSshKey("PuTTY-User-Key-File-3: ssh-ed25519\n", "key")).toThrow("key is a key in PuTTY's format");
  const { own: older } = keyPair("hush hush", "-t", "rsa", "-m", "PEM");
  expect(() => openSshKey(older, "key")).toThrow("key has a passphrase");
});

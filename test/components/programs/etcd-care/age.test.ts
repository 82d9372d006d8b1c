import { randomBytes } from "node:crypto";
import { Readable } from "node:stream";
import { describe, expect, it } from "vitest";
import {
  decryption,
  type DecryptionKeys,
  isRecipient,
  looksPrivate,
  makeIdentity,
  readIdentities,
} from "../../../../components/programs/etcd-care/age.mjs";
import { bytes, chunk, encrypted, mine, sizes } from "./age-samples.ts";

/** Decrypts from pieces whose size aligns with nothing. */
function decrypted(file: Buffer, keys: DecryptionKeys): Promise<Buffer> {
  const pieces = Array.from({ length: Math.ceil(file.length / 1000) }, (_, at) =>
    file.subarray(at * 1000, at * 1000 + 1000),
  );
  return bytes(Readable.from(pieces).compose(decryption(keys)));
}
const identities = readIdentities(`# a comment\n\n${mine.identity}\n`);

describe("a file encrypted for several recipients", () => {
  it.each(sizes)("of %i bytes is decrypted by each of them, and by its file key", async (size) => {
    const plain = randomBytes(size);
    const { file, fileKey } = await encrypted(plain, [makeIdentity().recipient, mine.recipient]);
    expect(file.includes(plain) && size > 1).toBe(false);
    expect((await decrypted(file, { identities })).equals(plain)).toBe(true);
    expect((await decrypted(file, { fileKey })).equals(plain)).toBe(true);
  });

  it("cannot be decrypted with another key", async () => {
    const { file } = await encrypted(Buffer.from("text"), [mine.recipient]);
    const others = readIdentities(makeIdentity().identity);
    await expect(decrypted(file, { identities: others })).rejects.toThrow("none of the given keys decrypts this file");
    const { fileKey } = await encrypted(Buffer.from("text"), [mine.recipient]);
    await expect(decrypted(file, { fileKey })).rejects.toThrow("the key belongs to another file");
  });

  it("is rejected if any bit is changed", async () => {
    const { file, fileKey } = await encrypted(randomBytes(2 * chunk + 10), [mine.recipient]);
    const payload = file.indexOf("\n--- ") + 50;
    for (const at of [3, 40, 70, payload - 45, payload, payload + chunk, file.length - 1]) {
      const changed = Buffer.from(file);
      changed[at] = (changed[at] ?? 0) ^ 1;
      await expect(decrypted(changed, { fileKey }), String(at)).rejects.toThrow();
      await expect(decrypted(changed, { identities }), String(at)).rejects.toThrow();
    }
  });

  it("is rejected if truncated at any point", async () => {
    const { file, fileKey } = await encrypted(randomBytes(2 * chunk), [mine.recipient]);
    const header = file.indexOf("\n--- ") + 50;
    const whole = header + 16 + chunk + 16;
    for (const length of [0, 10, header - 5, header + 3, whole, whole + 5, file.length - 1])
      await expect(decrypted(file.subarray(0, length), { fileKey }), String(length)).rejects.toThrow();
  });

  it("is rejected with trailing data", async () => {
    const { file, fileKey } = await encrypted(randomBytes(10), [mine.recipient]);
    await expect(decrypted(Buffer.concat([file, Buffer.from("x")]), { fileKey })).rejects.toThrow();
  });
});

describe("keys", () => {
  it("are recognized as recipients or identities", () => {
    expect(isRecipient(mine.recipient)).toBe(true);
    expect(isRecipient(mine.identity)).toBe(false);
    expect(looksPrivate(mine.identity)).toBe(true);
    expect(looksPrivate(mine.identity.toLowerCase().slice(0, 30))).toBe(true);
    expect(looksPrivate(mine.recipient)).toBe(false);
  });

  it("with a typo are invalid", () => {
    for (let at = 4; at < mine.recipient.length; at += 7) {
      const slip = mine.recipient[at] === "q" ? "p" : "q";
      expect(isRecipient(mine.recipient.slice(0, at) + slip + mine.recipient.slice(at + 1)), String(at)).toBe(false);
    }
    for (const text of ["", "age1", "ssh-ed25519 AAAA", mine.recipient.slice(0, -1), `${mine.recipient}q`])
      expect(isRecipient(text), text).toBe(false);
  });

  it("are not printed in the error about an invalid key file", () => {
    const wrong = mine.identity.slice(0, -1);
    expect(() => readIdentities(`${wrong}\n`)).toThrow(/no AGE-SECRET-KEY-1… line, or a line that is not a key/);
    expect(() => readIdentities("# nothing\n")).toThrow();
  });
});

describe("interoperability with age", () => {
  // In two parts, so that secret scanners do not report a key in this repository: it only decrypts the file below.
  const known = ["AGE-SECRET", "KEY-1LQ4WL3UE8SDVDKUE58DR5EC3K5N4ESU37MYKC078ZGD7N2WTF4MS2ZVLY5"].join("-");
  const madeByAge =
    "YWdlLWVuY3J5cHRpb24ub3JnL3YxCi0+IFgyNTUxOSBLalNpM0VDUzBZWFFkYmlKcm54aC93dlNCZS8zL0p1UUkxV00zSlM2MWdJCmNMb1NFUlpnY0FsdzY4R0NXNjZxR0FwOTk0Y2JQYURxc0MyczZFWnpzc2MKLS0tIDdnczJ0b29HMjF5T29QSFRXQWFWNzJRdVd0c3hKY3pIejhJQ3AwMm1XaFkKuRFYvnjj6L0jjOnDRBtXdUPd9M0AKoiXQCYPi9im4KPUDcajpTktoLSLA6A8TGgmsN66";

  it("decrypts a file that age encrypted", async () => {
    const plain = await decrypted(Buffer.from(madeByAge, "base64"), { identities: readIdentities(known) });
    expect(plain.toString()).toBe("the fixture of age\n");
  });
});

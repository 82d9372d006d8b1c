import crypto, { type ScryptOptions } from "node:crypto";

const keys = new Map<string, Buffer>();

function scryptSync(...args: [password: string, salt: string, bytes: number, options: ScryptOptions]): Buffer {
  const id = JSON.stringify(args);
  const key = keys.get(id) ?? crypto.scryptSync(...args);
  keys.set(id, key);
  return Buffer.from(key);
}

function scrypt(
  password: string,
  salt: string,
  bytes: number,
  options: ScryptOptions,
  done: (error: null, key: Buffer) => void,
): void {
  setImmediate(done, null, scryptSync(password, salt, bytes, options));
}

/** `node:crypto` that derives each key only once: that takes a tenth of a second by design, and depends only on the arguments. */
export const cryptoWithKnownKeys: object = { ...crypto, scrypt, scryptSync };

import { createHash, scrypt, scryptSync } from "node:crypto";
import { byKey } from "./collections.ts";

/** Short, stable digest of a mapping of strings, regardless of the order of its keys. */
export function contentHash(content: Readonly<Record<string, string>>): string {
  return createHash("sha256").update(sorted(content)).digest("hex").slice(0, digits);
}

/**
 * The same for secrets, to be shown where the secrets are not: an attacker who sees it can only guess, and each guess
 * costs a tenth of a second and 32 MiB, not a nanosecond.
 *
 * The hash covers the whole content, so a guess must match all of it. A secret that a person could guess in a few
 * million attempts is weak wherever it is used; a generated one cannot be found at all.
 *
 * @param scope what the content belongs to, so that equal secrets of two places do not show as equal
 */
export function secretHash(content: Readonly<Record<string, string>>, scope: string): string {
  const { salt, text, key } = inputOf(content, scope);
  const hash = known.get(key) ?? scryptSync(text, salt, digits / 2, cost).toString("hex");
  known.set(key, hash);
  return hash;
}

/** Computes `secretHash` in another thread, so that the hashes of a stack do not wait for each other. */
export async function secretHashAsync(content: Readonly<Record<string, string>>, scope: string): Promise<string> {
  const { salt, text, key } = inputOf(content, scope);
  const hash =
    known.get(key) ??
    (await new Promise<string>((resolve, reject) => {
      scrypt(text, salt, digits / 2, cost, (error, bytes) => (error ? reject(error) : resolve(bytes.toString("hex"))));
    }));
  known.set(key, hash);
  return hash;
}

function inputOf(content: Readonly<Record<string, string>>, scope: string): Record<"salt" | "text" | "key", string> {
  const [salt, text] = [`quorum/${scope}`, sorted(content)];
  return { salt, text, key: JSON.stringify([salt, text]) };
}

const cost = { N: 2 ** 15, r: 8, p: 1, maxmem: 2 ** 26 };
/**
 * Cache, so that each hash is computed once per process: tests run the program with the same secrets thousands of
 * times.
 */
const known = new Map<string, string>();

const digits = 16;

function sorted(content: Readonly<Record<string, string>>): string {
  return JSON.stringify(Object.entries(content).sort(byKey));
}

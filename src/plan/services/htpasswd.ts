import { createHash } from "node:crypto";
import { encodeBase64, hashSync } from "bcryptjs";
import { byKey } from "../util/index.ts";

/** 2^8 rounds, some ten milliseconds: the controller computes them for each request. */
const cost = 8;
const saltBytes = 16;
/** bcrypt ignores the rest. */
export const maxPasswordBytes = 72;
/** Prefix of a password that is given as its bcrypt hash, which is all that a cluster knows of it. */
export const hashedMark = "hashed:";

/**
 * The lines of an htpasswd file, hashed with bcrypt, and deterministic.
 *
 * The salt is derived from the place and the user name, so that an unchanged password does not change the Secret. It is
 * unique for each user and place, which is all that a salt needs to be. It must not be derived from the password, as
 * that would allow fast guessing.
 *
 * @param scope distinguishes these users from those with the same name elsewhere
 */
export function htpasswd(scope: string, users: Readonly<Record<string, string>>): string {
  const lines = Object.entries(users)
    .sort(byKey)
    .map(([user, password]) => `${user}:${passwordHash(scope, user, password)}\n`);
  return lines.join("");
}

/** The hash in a user's line of `htpasswd`. */
export function passwordHash(scope: string, user: string, password: string): string {
  const given = password.startsWith(hashedMark) ? password.slice(hashedMark.length) : "";
  return /^\$2b\$\d\d\$[./\w]{53}$/.test(given) ? given : hashSync(password, saltOf(`${scope}/${user}`));
}

function saltOf(text: string): string {
  const bytes = createHash("sha256").update(text).digest().subarray(0, saltBytes);
  return `$2b$${String(cost).padStart(2, "0")}$${encodeBase64([...bytes], saltBytes)}`;
}

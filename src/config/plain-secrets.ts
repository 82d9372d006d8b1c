import { type Problem, problemAt, secretIn, secretName, stringsIn } from "../plan/util/index.ts";
import type { StoredConfig, ValuePath } from "./encrypted.ts";
import { isSecretItself } from "./secret-keys.ts";

/** Other keys that accept secrets, which are recognized by their name or format. */
const others =
  /^(backup\.(environment\.|repository$)|charts\.[^.]+\.values\.|images\.builds\.[^.]+\.args\.|monitoring\.(alertmanager|prometheus\.remoteWrite)\.)/;

/** The secrets that a stack file has in plain text, without their values. */
export function plainSecrets({ raw, secretSections, encrypted }: StoredConfig): Problem[] {
  const isEncrypted = (location: ValuePath) =>
    secretSections.includes(location[0] ?? "") &&
    (encrypted === undefined || encrypted.some((path) => path.every((key, index) => key === location[index])));
  return stringsIn(raw)
    .filter(({ path, text }) => isSecret(path, text) && !isEncrypted(path))
    .map(({ path }) =>
      problemAt(`quorum:${path.join(".")}`, {
        rule: "is a secret in plain text, visible to everyone who can read the stack file",
        fix: "write { secure: unset }, and set the value as described in docs/environments.md",
      }),
    );
}

function isSecret(location: ValuePath, text: string): boolean {
  // A reference to another variable discloses nothing.
  if (text === "" || text.includes("$(")) return false;
  if (isSecretItself(location)) return true;
  return others.test(location.join(".")) && (secretIn(text) !== undefined || secretName.test(location.at(-1) ?? ""));
}

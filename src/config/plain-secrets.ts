import { isPublicVariable } from "../plan/images/index.ts";
import { type Problem, problemAt, secretIn, secretName, stringsIn } from "../plan/util/index.ts";
import type { StoredConfig, ValuePath } from "./encrypted.ts";
import { isSecretItself } from "./secret-keys.ts";

/** Other keys that accept secrets, which are recognized by their name or format. */
const others =
  /^(backup\.(environment\.|repository$)|charts\.[^.]+\.values\.|images\.builds\.[^.]+\.args\.|monitoring\.(alertmanager|prometheus\.remoteWrite)\.)/;

/** The secrets that a stack file has in plain text, without their values. */
export function plainSecrets({ raw, secretSections, encrypted }: StoredConfig): Problem[] {
  const isEncrypted = (valuePath: ValuePath) =>
    secretSections.includes(valuePath[0] ?? "") &&
    (encrypted === undefined || encrypted.some((path) => path.every((key, index) => key === valuePath[index])));
  return stringsIn(raw)
    .filter(({ path, text }) => isSecretText(path, text) && !isEncrypted(path) && !isForPages(path))
    .map(({ path }) =>
      problemAt(`quorum:${path.join(".")}`, {
        rule: "is a secret in plain text, visible to everyone who can read the stack file",
        fix: "write { secure: unset }, and set the value as described in docs/apps/secrets.md",
      }),
    );
}

/** A key that a build writes into its pages is meant for every visitor. */
const isForPages = (path: ValuePath): boolean => path[0] === "images" && isPublicVariable(path.at(-1) ?? "");

/** Whether a string at a path in the sections is a secret, by its key or its format. */
export function isSecretText(path: ValuePath, text: string): boolean {
  // A reference to another variable discloses nothing.
  if (text === "" || text.includes("$(")) return false;
  if (isSecretItself(path)) return true;
  return others.test(path.join(".")) && (secretIn(text) !== undefined || secretName.test(path.at(-1) ?? ""));
}

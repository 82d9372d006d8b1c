import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { packageRoot } from "../roots/index.ts";

/** The key in Pulumi.yaml, where both engines find it and it applies to every stack. */
export const ownerKey = "quorum:owner";

/** The file in which a checkout records the ID that it created, and its own directory: a copy of the checkout is another repository. */
export const ownerNote = join(".quorum", "owner");
export const noteText = (root: string, owner: string): string => `${owner} ${root}\n`;

/** The ID that the checkout in this directory has created, if any. */
export function notedOwner(root: string): string | undefined {
  const file = join(root, ownerNote);
  const text = existsSync(file) ? readFileSync(file, "utf8") : "";
  const [owner = ""] = text.split(" ");
  return owner !== "" && text === noteText(root, owner) ? owner : undefined;
}

/** The ID of a clone of quorum itself, which applies while its Pulumi.yaml has none. */
export const cloneOwner = (root: string): string | undefined => (root === packageRoot ? notedOwner(root) : undefined);

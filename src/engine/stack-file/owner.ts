import { randomBytes } from "node:crypto";
import { writeFileSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { isMap } from "yaml";
import { parseYamlDocument, valueAt } from "../../plan/util/index.ts";
import { type Workspace, writePrivate } from "../../system/files.ts";
import { readTextFile } from "../../config/text-file.ts";
import { notedOwner, noteText, ownerKey, ownerNote } from "../../config/owner-note.ts";
import { packageRoot } from "../../system/paths.ts";
import type { StackSource } from "./read-stack.ts";

/**
 * The ID for a Pulumi.yaml without an owner: the one that this checkout wrote before, as `git checkout` may have removed it, or else a
 * unique one that includes a recognizable name.
 */
export function newOwner({ root }: Workspace): string {
  const noted = notedOwner(root);
  if (noted !== undefined) return noted;
  const name = basename(root)
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, "-")
    .replace(/^[^a-z]+|-+$/g, "")
    .slice(0, 24);
  return `${name === "" ? "quorum" : name}-${randomBytes(3).toString("hex")}`;
}

/**
 * Gives a stack an owner. A clone of quorum stays unchanged until it deploys a stack that other clones may deploy too: one whose file is
 * beside Pulumi.yaml, and that is not meant for this machine.
 *
 * @param owner the stack's owner so far
 * @returns whether a file was written
 */
export function ensureStackOwner(
  workspace: Workspace,
  { project, file, values }: StackSource,
  owner: string | undefined,
  log: (line: string) => void,
): boolean {
  if (owner !== project.notedOwner) return false;
  const isLocal = valueAt(values, ["quorum:controlPlane", "local"]) === true;
  const isShared = !isLocal && dirname(resolve(file)) === workspace.root;
  if (workspace.root !== packageRoot || isShared) log(writeOwner(workspace, newOwner(workspace)));
  else if (owner === undefined) noteOwner(workspace, newOwner(workspace));
  else return false;
  return true;
}

/** Records an owner ID for this checkout alone, outside Git. */
function noteOwner({ root }: Workspace, owner: string): void {
  writePrivate(join(root, ownerNote), noteText(root, owner));
}

/**
 * Writes an owner ID to Pulumi.yaml, preserving its other content.
 *
 * @returns a message for the user
 */
export function writeOwner(workspace: Workspace, owner: string): string {
  const file = join(workspace.root, "Pulumi.yaml");
  const document = parseYamlDocument(readTextFile(file), "Pulumi.yaml");
  if (!isMap(document.get("config"))) document.set("config", document.createNode({}));
  document.setIn(["config", ownerKey], owner);
  noteOwner(workspace, owner);
  try {
    writeFileSync(file, document.toString({ lineWidth: 0 }));
    return `added ${ownerKey}: ${owner} to Pulumi.yaml, which identifies this repository's stacks in clusters; commit it`;
  } catch (error) {
    const reason = (error as Error).message;
    return `Pulumi.yaml cannot be written (${reason}); add ${ownerKey}: ${owner} under config, otherwise other checkouts count as another repository`;
  }
}

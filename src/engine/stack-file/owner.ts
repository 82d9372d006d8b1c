import { randomBytes } from "node:crypto";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { isMap } from "yaml";
import { parseYamlDocument } from "../../plan/util/index.ts";
import { type Workspace, writePrivate } from "../../system/files.ts";
import { readTextFile } from "../../config/text-file.ts";

/** The key in Pulumi.yaml, where both engines find it and it applies to every stack. */
const ownerKey = "quorum:owner";

/** File in which a checkout records the ID that it wrote, and its own directory: a copy of the checkout is another repository. */
const noteOf = ({ stateDir }: Workspace) => join(stateDir, "owner");
const noteText = ({ root }: Workspace, owner: string) => `${owner} ${root}\n`;

/**
 * The ID for a Pulumi.yaml without an owner: the one that this checkout wrote before, as `git checkout` may have removed it, or else a
 * unique one that includes a recognizable name.
 */
export function newOwner(workspace: Workspace): string {
  const note = noteOf(workspace);
  const noted = existsSync(note) ? readFileSync(note, "utf8") : "";
  const [written = ""] = noted.split(" ");
  if (written !== "" && noted === noteText(workspace, written)) return written;
  const { root } = workspace;
  const name = basename(root)
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, "-")
    .replace(/^[^a-z]+|-+$/g, "")
    .slice(0, 24);
  return `${name === "" ? "quorum" : name}-${randomBytes(3).toString("hex")}`;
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
  writePrivate(noteOf(workspace), noteText(workspace, owner));
  try {
    writeFileSync(file, document.toString({ lineWidth: 0 }));
    return `added ${ownerKey}: ${owner} to Pulumi.yaml, which identifies this repository's stacks in clusters; commit it`;
  } catch (error) {
    const reason = (error as Error).message;
    return `Pulumi.yaml cannot be written (${reason}); add ${ownerKey}: ${owner} under config, otherwise other checkouts count as another repository`;
  }
}

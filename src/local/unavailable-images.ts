import { join } from "node:path";
import { readJsonFile, type Workspace, writePrivate } from "../system/files.ts";

/**
 * Third-party images that this machine could not get for a stack on local hosts. `start` finds out, and every later command
 * must omit the same features, or a preview would show them as new.
 */
export function readUnavailable(workspace: Workspace, stack: string): string[] {
  return readJsonFile<string[]>(fileOf(workspace, stack)) ?? [];
}

export function writeUnavailable(workspace: Workspace, stack: string, images: readonly string[]): void {
  writePrivate(fileOf(workspace, stack), `${JSON.stringify([...images].sort())}\n`);
}

function fileOf(workspace: Workspace, stack: string): string {
  return join(workspace.stateDir, `${stack}.unavailable.json`);
}

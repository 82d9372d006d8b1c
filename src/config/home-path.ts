import { homedir } from "node:os";

/** Expands `~` at the start of a path to the home directory. */
export function fromHome(path: string): string {
  return path.replace(/^~(?=$|[/\\])/, homedir());
}

import { readFileSync, statSync } from "node:fs";
import { basename } from "node:path";
import { decodeText } from "../plan/util/index.ts";

/**
 * Reads a UTF-8 file that users write.
 *
 * @throws UnreadableBytes with the file and the line that is not UTF-8
 */
export function readTextFile(file: string): string {
  // Node's own error does not name the file.
  if (statSync(file).isDirectory()) throw new Error(`${file} is a directory, but must be a file; use a file`);
  return decodeText(readFileSync(file), basename(file));
}

import { existsSync } from "node:fs";
import { basename, isAbsolute } from "node:path";
import { findProgram } from "../../src/local/packages.ts";

/** For `skipIf`: whether a program, by its path or name, is missing. Prints that as the reason of the skip. */
export function isMissing(program: string): boolean {
  if (isAbsolute(program) ? existsSync(program) : findProgram(program) !== undefined) return false;
  console.log(`tests that need ${basename(program)} are skipped, as it is missing; npm run test:e2e provides it`);
  return true;
}

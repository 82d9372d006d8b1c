import { writeFileSync } from "node:fs";

/** The runner watches for the file that this variable names. */
export const waitVariable = "QUORUM_TEST_WAIT_FILE";

/** Lets other files run from now on, as `overlap` in tools/soak/groups.ts allows. The rest of the caller must tolerate a busy machine. */
export function beginWait(): void {
  const file = process.env[waitVariable];
  if (file !== undefined) writeFileSync(file, "");
}

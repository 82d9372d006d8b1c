import { existsSync, readFileSync } from "node:fs";
import { resolveUserPath } from "../../system/user-path.ts";

/** Environment variable for the signing key's file, which keeps it off a pipeline's command lines. */
export const signingKeyVariable = "QUORUM_SIGNING_KEY_FILE";

/** The signing key, if one is configured. @throws if the specified file does not exist */
export function signingKey(option: string | undefined): string | undefined {
  const path = option ?? process.env[signingKeyVariable];
  // CI systems pass a secret itself, and an empty variable for one that is unset.
  if (path === undefined || path === "") return process.env["QUORUM_SIGNING_KEY"] || undefined;
  const file = resolveUserPath(path);
  if (existsSync(file)) return readFileSync(file, "utf8");
  throw new Error(
    `the signing key is ${file}, but that file does not exist; set another with --key or ${signingKeyVariable}`,
  );
}

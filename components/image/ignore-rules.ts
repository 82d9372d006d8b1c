import { existsSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { decodeText, type IgnoreRules, parseDockerIgnore } from "../../src/plan/util/index.ts";

/**
 * Files of a build context that are not sent to the builder. As in BuildKit, `Dockerfile.dockerignore` next to the
 * Dockerfile overrides the context's `.dockerignore`.
 *
 * @param context absolute path of the directory
 * @param dockerfile absolute path
 */
export function ignoreRules(context: string, dockerfile: string): IgnoreRules {
  const file = [`${dockerfile}.dockerignore`, join(context, ".dockerignore")].find((path) => existsSync(path));
  return parseDockerIgnore(file === undefined ? "" : decodeText(readFileSync(file), basename(file)));
}
